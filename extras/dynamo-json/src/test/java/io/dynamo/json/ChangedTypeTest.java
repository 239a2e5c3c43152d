package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.dynamo.api.ValueException;
import io.dynamo.api.document.Document;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.JacksonException;

/** Checks that a stored value is never read as another value after its field has changed its type. */
class ChangedTypeTest {
    record AsByte(byte value) {}

    record AsShort(short value) {}

    record AsInt(int value) {}

    record AsLong(Long value) {}

    record AsFloat(float value) {}

    record AsDouble(double value) {}

    record AsDecimal(BigDecimal value) {}

    record AsBig(BigInteger value) {}

    record AsChar(char value) {}

    record AsOptional(OptionalInt value) {}

    record AsOptionalDouble(OptionalDouble value) {}

    record AsList(List<Byte> value) {}

    record AsBytes(byte[] value) {}

    record AsInts(int[] value) {}

    record AsFloats(float[] value) {}

    record AsKeys(Map<Integer, Integer> value) {}

    record AsByteKeys(Map<Byte, Integer> value) {}

    record AsFlag(Boolean value) {}

    record AsDay(LocalDate value) {}

    record AsLocal(LocalDateTime value) {}

    record AsInstant(Instant value) {}

    record AsZoned(ZonedDateTime value) {}

    record AsDate(Date value) {}

    record AsUuid(UUID value) {}

    static Stream<Arguments> lossyNumbers() {
        return Stream.of(
                arguments(new AsByte((byte) 0), "200"),
                arguments(new AsShort((short) 0), "40000"),
                arguments(new AsInt(0), "'007'"),
                arguments(new AsInt(0), "''"),
                arguments(new AsInt(0), "1.5"),
                arguments(new AsLong(null), "'+4917'"),
                arguments(new AsLong(null), "' 7'"),
                arguments(new AsLong(null), "''"),
                arguments(new AsLong(null), "'null'"),
                arguments(new AsFloat(0), "16777217"),
                arguments(new AsFloat(0), "0.123456789012"),
                arguments(new AsFloat(0), "1.0E300"),
                arguments(new AsFloat(0), "1.0E-300"),
                arguments(new AsDouble(0), "9007199254740993"),
                arguments(new AsDouble(0), "0.12345678901234567890123"),
                arguments(new AsDouble(0), "'1.10'"),
                arguments(new AsDecimal(null), "'007'"),
                arguments(new AsBig(null), "'007'"),
                arguments(new AsChar('a'), "65"),
                arguments(new AsOptional(OptionalInt.empty()), "'007'"),
                arguments(new AsOptional(OptionalInt.empty()), "''"),
                arguments(new AsOptionalDouble(OptionalDouble.empty()), "9007199254740993"),
                arguments(new AsList(null), "[1,200]"),
                arguments(new AsBytes(null), "[1,200]"),
                arguments(new AsInts(null), "['007']"),
                arguments(new AsFloats(null), "[16777217]"),
                arguments(new AsKeys(null), "{'007':1,'7':2}"),
                arguments(new AsByteKeys(null), "{'200':1}"));
    }

    static Stream<Arguments> lossyTexts() {
        return Stream.of(
                arguments(new AsFlag(null), "'TRUE'"),
                arguments(new AsDay(null), "'2026-01-01T10:30:00'"),
                arguments(new AsDay(null), "''"),
                arguments(new AsLocal(null), "'2026-01-01T10:30:00Z'"),
                arguments(new AsInstant(null), "'2026-01-01T10:30:00+02:00'"),
                arguments(new AsZoned(null), "1790000000"),
                arguments(new AsDate(null), "'2026-01-01T10:30:00.000000001Z'"),
                arguments(new AsUuid(null), "'AAAAAAAAAAAAAAAAAAAAAA=='"));
    }

    @ParameterizedTest
    @MethodSource({"lossyNumbers", "lossyTexts"})
    void records_valueThatWouldChange_isUnreadable(Record newer, String stored) {
        assertThatThrownBy(() -> read(newer, stored))
                .isInstanceOf(ValueException.class)
                .hasMessageContaining("/value does not match its type");
    }

    @ParameterizedTest
    @MethodSource("lossyNumbers")
    void codec_numberThatWouldChange_isUnreadable(Record newer, String stored) {
        assertThatThrownBy(() -> decode(newer, stored)).isInstanceOf(JacksonException.class);
    }

    static Stream<Arguments> exact() {
        return Stream.of(
                arguments(new AsByte((byte) 0), "-128", new AsByte((byte) -128)),
                arguments(new AsInt(0), "'7'", new AsInt(7)),
                arguments(new AsDouble(0), "7", new AsDouble(7)),
                arguments(new AsDouble(0), "'Infinity'", new AsDouble(Double.POSITIVE_INFINITY)),
                // Other versions of Java, and other languages, print the same number with other digits.
                arguments(new AsDouble(0), "1.0E23", new AsDouble(1e23)),
                arguments(new AsDouble(0), "9.999999999999999E22", new AsDouble(1e23)),
                arguments(new AsDouble(0), "0.10000000000000001", new AsDouble(0.1)),
                arguments(new AsFloat(0), "0.10", new AsFloat(0.1f)),
                arguments(new AsDecimal(null), "1e3", new AsDecimal(new BigDecimal("1e3"))),
                arguments(new AsOptional(OptionalInt.empty()), "7", new AsOptional(OptionalInt.of(7))),
                arguments(new AsBytes(null), "[1,-1]", new AsBytes(new byte[] {1, -1})),
                arguments(new AsKeys(null), "{'-7':1}", new AsKeys(Map.of(-7, 1))),
                // The rules of a time zone can change after a value was stored.
                arguments(
                        new AsZoned(null),
                        "'2026-01-01T12:00:00+02:00[Europe/Rome]'",
                        new AsZoned(ZonedDateTime.parse("2026-01-01T11:00:00+01:00[Europe/Rome]"))));
    }

    @ParameterizedTest
    @MethodSource("exact")
    void valueThatFitsTheNewType_isRead(Record newer, String stored, Record expected) {
        assertThat(read(newer, stored)).usingRecursiveComparison().isEqualTo(expected);
        assertThat(decode(newer, stored)).usingRecursiveComparison().isEqualTo(expected);
    }

    @Test
    void codec_timeInTheFormOfAnotherLanguage_isRead() {
        assertThat(decode(new AsInstant(null), "'1970-01-01T00:00:00.000Z'")).isEqualTo(new AsInstant(Instant.EPOCH));
    }

    @Test
    void anyDouble_printedWithSeventeenDigits_isRead() {
        new Random(1)
                .longs(2_000)
                .mapToDouble(Double::longBitsToDouble)
                .filter(Double::isFinite)
                .forEach(number -> assertThat(decode(
                                new AsDouble(0),
                                new BigDecimal(number)
                                        .round(new MathContext(17))
                                        .toString()))
                        .isEqualTo(new AsDouble(number)));
    }

    private static Record read(Record initial, String stored) {
        Writers writers = new Writers();
        return writers.read(writers.stamp(Document.EMPTY.set("/value", stored.replace('\'', '"'))), initial);
    }

    private static Record decode(Record sample, String stored) {
        String json = "{\"value\":" + stored.replace('\'', '"') + "}";
        return Json.codec(sample.getClass()).decode(json.getBytes(StandardCharsets.UTF_8));
    }
}
