package io.dynamo.spi;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses durations and sizes in the configuration, and suggests names for unknown settings.
 *
 * <p><b>Internal:</b> only the modules of this library use it, and any release may change it.
 *
 * @hidden
 */
public final class ConfigUnits {

    private static final Pattern NUMBER_AND_UNIT = Pattern.compile("\\s*(\\d+)\\s*([a-zA-Z]*)\\s*");
    private static final Map<String, Duration> TIMES = Map.of(
            "us", Duration.ofNanos(1_000),
            "ms", Duration.ofMillis(1),
            "s", Duration.ofSeconds(1),
            "m", Duration.ofMinutes(1),
            "h", Duration.ofHours(1),
            "d", Duration.ofDays(1));
    private static final Map<String, Long> SIZES = Map.of(
            "", 1L, "b", 1L, "k", 1L << 10, "kib", 1L << 10, "m", 1L << 20, "mib", 1L << 20, "g", 1L << 30, "gib",
            1L << 30);

    private ConfigUnits() {}

    /**
     * Parses a duration. The unit is required.
     *
     * @param text the text, for example {@code 500ms}, or {@code PT0.5S} (ISO 8601)
     * @return the duration; null if the text is invalid
     */
    public static @Nullable Duration duration(String text) {
        Matcher matcher = NUMBER_AND_UNIT.matcher(text);
        Duration unit = matcher.matches() && !matcher.group(2).equals("M") ? TIMES.get(matcher.group(2).toLowerCase(Locale.ROOT)) : null;
        try {
            return unit == null ? Duration.parse(text.strip()) : unit.multipliedBy(Long.parseLong(matcher.group(1)));
        } catch (ArithmeticException | NumberFormatException | DateTimeParseException e) {
            return null;
        }
    }

    /**
     * Parses a size. A number without a unit means bytes.
     *
     * @param text the text, for example {@code 64MiB}
     * @return the size in bytes; null if the text is invalid
     */
    public static @Nullable Long bytes(String text) {
        Matcher matcher = NUMBER_AND_UNIT.matcher(text);
        Long unit = matcher.matches() ? SIZES.get(matcher.group(2).toLowerCase(Locale.ROOT)) : null;
        try {
            return unit == null ? null : Math.multiplyExact(unit, Long.parseLong(matcher.group(1)));
        } catch (ArithmeticException | NumberFormatException e) {
            return null;
        }
    }

    /** Formats a size in the largest unit that divides it. */
    static String text(long bytes) {
        if (bytes < 0) {
            throw new IllegalArgumentException("size = " + bytes + "; allowed: at least 0");
        }
        // Each unit is 2^10 times the previous one, so every 10 trailing zero bits allow the next unit.
        int unit = bytes == 0 ? 0 : Math.min(3, Long.numberOfTrailingZeros(bytes) / 10);
        return (bytes >> (10 * unit)) + List.of("B", "KiB", "MiB", "GiB").get(unit);
    }

    /** Formats a duration in seconds or milliseconds, and in ISO 8601 if neither is exact. */
    static String text(Duration duration) {
        String text = duration.toNanosPart() == 0
                ? duration.toSeconds() + "s"
                : TimeUnit.MILLISECONDS.convert(duration) + "ms";
        return duration.equals(duration(text)) ? text : duration.toString();
    }

    /**
     * Returns the known name with the smallest edit distance to an unknown one.
     *
     * @return the nearest name; {@code (none)} if there are no known names
     */
    public static String nearest(String name, Collection<String> known) {
        String best = "(none)";
        int bestDistance = Integer.MAX_VALUE;
        for (String candidate : known) {
            int distance = distance(name.toLowerCase(Locale.ROOT), candidate.toLowerCase(Locale.ROOT));
            if (distance < bestDistance) {
                best = candidate;
                bestDistance = distance;
            }
        }
        return best;
    }

    /** Returns the Levenshtein distance, keeping only one row of the table at a time. */
    private static int distance(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.length()];
    }
}
