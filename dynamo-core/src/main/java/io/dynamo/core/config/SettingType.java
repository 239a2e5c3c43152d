package io.dynamo.core.config;

import io.dynamo.spi.ConfigUnits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Parses and checks the value of a setting.
 *
 * @param allowed the allowed type and range with units, for messages
 * @param parser returns null for a value that is not allowed
 */
record SettingType<T>(String allowed, Function<String, @Nullable T> parser) {

    static SettingType<Integer> number(int min, int max) {
        return new SettingType<>("a whole number from " + min + " to " + max, text -> {
            int number = Integer.parseInt(text.trim());
            return number < min || number > max ? null : number;
        });
    }

    /** Returns an empty value for {@code off}. */
    static SettingType<Optional<Integer>> numberOrOff(int min, int max) {
        SettingType<Integer> number = number(min, max);
        return new SettingType<>("off, or " + number.allowed(), text -> {
            if (text.equals("off")) {
                return Optional.empty();
            }
            Integer given = number.parse(text);
            return given == null ? null : Optional.of(given);
        });
    }

    /** {@code min} and {@code max} as a user would write them. */
    static SettingType<Long> bytes(String min, String max) {
        long least = size(min);
        long most = size(max);
        return new SettingType<>("a size from " + min + " to " + max, text -> {
            Long size = ConfigUnits.bytes(text);
            return size == null || size < least || size > most ? null : size;
        });
    }

    /** {@code min} and {@code max} as a user would write them. */
    static SettingType<Duration> duration(String min, String max) {
        Duration least = time(min);
        Duration most = time(max);
        return new SettingType<>("a duration from " + min + " to " + max, text -> {
            Duration duration = ConfigUnits.duration(text);
            return duration == null || duration.compareTo(least) < 0 || duration.compareTo(most) > 0 ? null : duration;
        });
    }

    static SettingType<Optional<Duration>> durationOrOff(String min, String max) {
        SettingType<Duration> duration = duration(min, max);
        return new SettingType<>("off, or " + duration.allowed(), text -> {
            Duration parsed = text.equals("off") ? null : duration.parse(text);
            return parsed == null && !text.equals("off") ? null : Optional.ofNullable(parsed);
        });
    }

    static SettingType<Double> share() {
        return new SettingType<>("a number from 0 to 1", text -> {
            double share = Double.parseDouble(text.trim());
            return share >= 0 && share <= 1 ? share : null;
        });
    }

    static SettingType<String> choice(String... values) {
        List<String> choices = List.of(values);
        return new SettingType<>("one of " + String.join(", ", choices), text -> choices.contains(text) ? text : null);
    }

    static SettingType<String> text(int lengthMax) {
        String allowed = "text of 1 to " + lengthMax + " characters";
        return new SettingType<>(allowed, text -> text.isBlank() || text.length() > lengthMax ? null : text);
    }

    static SettingType<String> textOrEmpty(int lengthMax) {
        return new SettingType<>(
                "text of at most " + lengthMax + " characters", text -> text.length() > lengthMax ? null : text);
    }

    static SettingType<String> name() {
        String allowed = "1 to 64 letters, digits, dots, hyphens or underscores";
        return new SettingType<>(allowed, text -> text.matches("[A-Za-z0-9._-]{1,64}") ? text : null);
    }

    /** Returns the value, or null if it is not allowed. */
    @Nullable
    T parse(String text) {
        try {
            return parser.apply(text);
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static long size(String text) {
        Long size = ConfigUnits.bytes(text);
        if (size == null) {
            throw new IllegalArgumentException(text);
        }
        return size;
    }

    private static Duration time(String text) {
        Duration duration = ConfigUnits.duration(text);
        if (duration == null) {
            throw new IllegalArgumentException(text);
        }
        return duration;
    }
}
