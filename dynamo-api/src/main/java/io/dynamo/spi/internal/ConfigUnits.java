package io.dynamo.spi.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Parses durations and sizes in the configuration, and suggests names for unknown settings.
 */
public final class ConfigUnits {

    private static final String NUMBER_AND_UNIT = "\\d+(\\.\\d+)?\\s*[a-z]+";

    private ConfigUnits() {}

    /**
     * Parses a duration. The unit is required. {@code M} is invalid, because it may mean months.
     *
     * @param text the text, for example {@code 500ms}, or {@code PT0.5S} (ISO 8601)
     * @return the duration; null if the text is invalid
     */
    public static @Nullable Duration duration(String text) {
        String lower = text.strip().toLowerCase(Locale.ROOT);
        try {
            Duration parsed = lower.matches(NUMBER_AND_UNIT) && !text.strip().endsWith("M")
                    ? hocon(lower).getDuration("value")
                    : Duration.parse(lower);
            // HOCON saturates instead of failing.
            return parsed.equals(Duration.ofNanos(Long.MAX_VALUE)) ? null : parsed;
        } catch (ConfigException | DateTimeParseException e) {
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
        String lower = text.strip().toLowerCase(Locale.ROOT);
        // HOCON knows "m" for MiB, but wants its own spelling of the decimal units.
        String spelled = lower.replaceFirst("(?<=[kmgt])ib?$", "").replace("kb", "kB");
        try {
            return lower.matches("\\d+|" + NUMBER_AND_UNIT)
                    ? hocon(spelled.matches(".*[mgt]b") ? spelled.toUpperCase(Locale.ROOT) : spelled)
                            .getBytes("value")
                    : null;
        } catch (ConfigException | IllegalArgumentException e) {
            return null;
        }
    }

    private static Config hocon(String text) {
        return ConfigValueFactory.fromAnyRef(text).atKey("value");
    }

    /** Formats a size in the largest unit that divides it. */
    public static String text(long bytes) {
        if (bytes < 0) {
            throw new IllegalArgumentException("size = " + bytes + "; allowed: at least 0");
        }
        // Each unit is 2^10 times the previous one, so every 10 trailing zero bits allow the next unit.
        int unit = bytes == 0 ? 0 : Math.min(3, Long.numberOfTrailingZeros(bytes) / 10);
        return (bytes >> (10 * unit)) + List.of("B", "KiB", "MiB", "GiB").get(unit);
    }

    /** Formats a duration in seconds or milliseconds, and in ISO 8601 if neither is exact. */
    public static String text(Duration duration) {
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
