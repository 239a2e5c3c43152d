package io.dynamo.json.internal.jackson;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationContext;

/** Reads a point in time in the forms of other languages: with any offset, however it is spelled, or with a blank for T. */
final class ForeignTimes {
    private static final Set<Class<?>> TYPES =
            Set.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class, Date.class, Calendar.class);

    /** A date, a time, and an offset such as Z, +01, +0100 or +01:00. */
    private static final Pattern TIME =
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)[Tt ]([\\d:.]+) ?(?:[Zz]|([+-]\\d\\d)(?::?(\\d\\d))?)");

    private static final int DATE_LENGTH = "2026-01-01".length();

    private ForeignTimes() {}

    /** Returns null if the text is in Jackson's own form, is no such time, or is more precise than the type. */
    static @Nullable Object read(Class<?> type, String text, DeserializationContext context) {
        if (!TYPES.contains(type) || isOwnForm(type, text)) {
            return null;
        }
        OffsetDateTime time = parse(text);
        if (time == null) {
            return null;
        } else if (type == Instant.class) {
            return time.toInstant();
        } else if (type == OffsetDateTime.class) {
            return time;
        } else if (type == ZonedDateTime.class) {
            return time.toZonedDateTime();
        } else if (time.getNano() % 1_000_000 != 0) {
            return null;
        }
        Date date = Date.from(time.toInstant());
        return type == Date.class ? date : context.constructCalendar(date);
    }

    private static boolean isOwnForm(Class<?> type, String text) {
        boolean keepsOffset = type == OffsetDateTime.class || type == ZonedDateTime.class;
        return text.startsWith("T", DATE_LENGTH)
                && (text.endsWith("Z")
                        || (keepsOffset && (text.endsWith("]") || text.startsWith(":", text.length() - 3))));
    }

    private static @Nullable OffsetDateTime parse(String text) {
        Matcher parts = TIME.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        String minutes = parts.group(4) == null ? "00" : parts.group(4);
        String offset = parts.group(3) == null ? "Z" : parts.group(3) + ":" + minutes;
        try {
            return OffsetDateTime.parse(parts.group(1) + "T" + parts.group(2) + offset);
        } catch (DateTimeException invalid) {
            return null; // Jackson reports it.
        }
    }
}
