package io.dynamo.json.internal.mapping;

import java.net.URI;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Describes the strings that one Java type is stored as. A stored string of such a form may belong to a field that
 * cannot read any other.
 *
 * @param name what the stored string looks like
 * @param allowed what may replace it
 */
record TextForm(String name, String allowed, Predicate<String> matches, Predicate<String> accepts) {
    private static final Pattern CONSTANT = Pattern.compile("[A-Z][A-Z0-9_]*|NaN|-?Infinity");
    private static final Pattern TRAILING_ZEROS = Pattern.compile("(?:\\.0+|(\\.\\d*[1-9])0+)(?!\\d)");
    private static final Pattern BELOW_MILLIS = Pattern.compile(":\\d\\d\\.\\d{4}");

    // The first match counts, so a form precedes those that include it.
    private static final List<TextForm> ALL = List.of(
            printed(
                    "a UUID",
                    "123e4567-e89b-12d3-a456-426614174000",
                    text -> UUID.fromString(text).toString()),
            printed(
                    "an instant",
                    "2027-01-31T09:30:00Z",
                    text -> Instant.parse(text).toString()),
            printed(
                    "a time with an offset",
                    "2027-01-31T09:30:00+01:00",
                    text -> OffsetDateTime.parse(text).format(DateTimeFormatter.ISO_OFFSET_DATE_TIME)),
            printed(
                    "a time with a zone",
                    "2027-01-31T09:30:00+01:00[Europe/Paris]",
                    text -> ZonedDateTime.parse(text).format(DateTimeFormatter.ISO_ZONED_DATE_TIME)),
            printed(
                    "a local time",
                    "2027-01-31T09:30:00",
                    text -> LocalDateTime.parse(text).format(DateTimeFormatter.ISO_LOCAL_DATE_TIME)),
            printed("a date", "2027-01-31", text -> LocalDate.parse(text).toString()),
            printed(
                    "a time of day",
                    "09:30:00",
                    text -> LocalTime.parse(text).format(DateTimeFormatter.ISO_LOCAL_TIME)),
            printed(
                    "a time of day with an offset",
                    "09:30+01:00",
                    text -> OffsetTime.parse(text).toString()),
            printed(
                    "a time of day with an offset",
                    "09:30:00+01:00",
                    text -> OffsetTime.parse(text).format(DateTimeFormatter.ISO_OFFSET_TIME)),
            printed("a month", "2027-01", text -> YearMonth.parse(text).toString()),
            printed("a day of the year", "--01-31", text -> MonthDay.parse(text).toString()),
            printed("a duration", "PT1H30M", text -> Duration.parse(text).toString()),
            printed("a period", "P1M15D", text -> Period.parse(text).toString()),
            of(
                    "a time zone",
                    "one such as Europe/Paris",
                    text -> ZoneId.of(text).getId().equals(text)),
            of(
                    "a URL",
                    "one such as https://example.com/a",
                    text -> URI.create(text).isAbsolute() && text.contains("://")),
            new TextForm("an enum constant", "no other value", CONSTANT.asMatchPredicate(), _ -> false),
            new TextForm("bytes in Base64", "Base64", text -> text.endsWith("=") && isBase64(text), TextForm::isBase64),
            of("a char", "one character", text -> text.length() == 1));

    /** Returns a reason why a field that holds {@code stored} may be unable to read {@code wanted}. */
    static Optional<String> doubt(String stored, String wanted) {
        Optional<TextForm> form =
                ALL.stream().filter(each -> each.matches.test(stored)).findFirst();
        if (form.isPresent()
                && BELOW_MILLIS.matcher(wanted).find()
                && !BELOW_MILLIS.matcher(stored).find()) {
            return Optional.of("may be a Date, which has only milliseconds");
        }
        return form.filter(found -> !found.accepts.test(wanted))
                .map(found -> "looks like " + found.name + ", which allows " + found.allowed);
    }

    /** A field reads a text only if it would print the same. */
    private static TextForm printed(String name, String example, UnaryOperator<String> reprint) {
        return of(
                name,
                "the form " + example,
                text -> unpadded(reprint.apply(text)).equals(unpadded(text)));
    }

    private static String unpadded(String time) {
        return TRAILING_ZEROS.matcher(time).replaceFirst("$1");
    }

    private static TextForm of(String name, String allowed, Predicate<String> parses) {
        Predicate<String> matches = text -> {
            try {
                return parses.test(text);
            } catch (DateTimeException | IllegalArgumentException | ArithmeticException _) {
                return false;
            }
        };
        return new TextForm(name, allowed, matches, matches);
    }

    private static boolean isBase64(String text) {
        try {
            return Base64.getEncoder()
                    .encodeToString(Base64.getDecoder().decode(text))
                    .equals(text);
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
