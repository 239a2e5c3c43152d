package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.dynamo.api.Codec;
import io.dynamo.api.ValueException;
import io.dynamo.api.document.Document;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.databind.json.JsonMapper;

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

    record AsShorts(short[] value) {}

    record AsKeys(Map<Integer, Integer> value) {}

    record AsByteKeys(Map<Byte, Integer> value) {}

    record AsDoubleKeys(Map<Double, Integer> value) {}

    record AsDecimalKeys(Map<BigDecimal, Integer> value) {}

    record AsOffset(OffsetDateTime value) {}

    record AsFlag(Boolean value) {}

    record AsDay(LocalDate value) {}

    record AsLocal(LocalDateTime value) {}

    record AsInstant(Instant value) {}

    record AsZoned(ZonedDateTime value) {}

    record AsDate(Date value) {}

    record AsUuid(UUID value) {}

    record AsInts(int[] value) {}

    record AsFloats(float[] value) {}

    record AsDoubles(double[] value) {}

    record AsState(Thread.State value) {}

    record AsDuration(Duration value) {}

    record AsLocaleKeys(Map<Locale, Integer> value) {}

    record AsUuidKeys(Map<UUID, Integer> value) {}

    record AsSet(Set<Integer> value) {}

    static Stream<Arguments> lossy() {
        return Stream.of(
                arguments(new AsByte((byte) 0), "200"),
                arguments(new AsShort((short) 0), "40000"),
                arguments(new AsInt(0), "'007'"),
                arguments(new AsInt(0), "''"),
                arguments(new AsInt(0), "1.5"),
                arguments(new AsInt(0), "2147483648"),
                arguments(new AsLong(null), "9223372036854775808"),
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
                arguments(new AsShorts(null), "['007']"),
                arguments(new AsKeys(null), "{'007':1,'7':2}"),
                arguments(new AsDoubleKeys(null), "{'007':1,'7':2}"),
                arguments(new AsDoubleKeys(null), "{'1.10':1,'1.1':2}"),
                arguments(new AsByteKeys(null), "{'200':1}"),
                arguments(new AsInt(0), "null"),
                arguments(new AsDouble(0), "null"),
                arguments(new AsInts(null), "[1,null]"),
                arguments(new AsInts(null), "['007']"),
                arguments(new AsFloats(null), "[0.123456789012]"),
                arguments(new AsDoubles(null), "[9007199254740993]"),
                arguments(new AsFlag(null), "5"),
                arguments(new AsUuid(null), "'AAAAAAAAAAAAAAAAAAAAAA=='"),
                arguments(new AsState(null), "1"),
                arguments(new AsState(null), "'1'"));
    }

    static Stream<Arguments> lossyTimesAndKeys() {
        return Stream.of(
                arguments(new AsInstant(null), "1767225600000"),
                arguments(new AsInstant(null), "1.7672256E12"),
                arguments(new AsDuration(null), "30000"),
                arguments(new AsDay(null), "20454"),
                arguments(new AsDay(null), "'2026-01-01T10:30:00'"),
                arguments(new AsDay(null), "''"),
                arguments(new AsLocal(null), "'2026-01-01T10:30:00Z'"),
                arguments(new AsInstant(null), "'2026-01-01T10:30:00'"),
                arguments(new AsInstant(null), "'2026-02-30T10:30:00+02:00'"),
                arguments(new AsLocal(null), "'2026-01-01T10:30:00+02:00'"),
                arguments(new AsDate(null), "'2026-01-01T10:30:00.000001+02:00'"),
                arguments(new AsZoned(null), "1790000000"),
                arguments(new AsDate(null), "'2026-01-01T10:30:00.000000001Z'"),
                arguments(new AsLocaleKeys(null), "{'sr@latin':1}"),
                arguments(new AsLocaleKeys(null), "{'en_GB':1,'en-GB':2}"),
                arguments(new AsUuidKeys(null), "{'1-1-1-1-1':1}"),
                arguments(
                        new AsUuidKeys(null),
                        "{'0000000a-0000-0000-0000-000000000000':1,'0000000A-0000-0000-0000-000000000000':2}"));
    }

    static Stream<Arguments> lossyInRecords() {
        return Stream.of(arguments(new AsFlag(null), "'TRUE'"), arguments(new AsDate(null), "1790000000"));
    }

    @ParameterizedTest
    @MethodSource({"lossy", "lossyTimesAndKeys", "lossyInRecords"})
    void records_valueThatWouldChange_isUnreadable(Record newer, String stored) {
        assertThatThrownBy(() -> read(newer, stored))
                .isInstanceOf(ValueException.class)
                .hasMessageContainingAll("/value does not match its type", "undo")
                .hasMessageNotContaining("delete");
    }

    @ParameterizedTest
    @MethodSource({"lossy", "lossyTimesAndKeys"})
    void codec_valueThatWouldChange_isUnreadable(Record newer, String stored) {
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
                arguments(new AsDoubleKeys(null), "{'7':1}", new AsDoubleKeys(Map.of(7.0, 1))),
                arguments(
                        new AsDecimalKeys(null),
                        "{'1.0E10':1}",
                        new AsDecimalKeys(Map.of(new BigDecimal("1.0E10"), 1))),
                // Date, Instant and OffsetDateTime pad the fraction of a second differently.
                arguments(new AsInstant(null), "'1970-01-01T00:00:00.000Z'", new AsInstant(Instant.EPOCH)),
                arguments(new AsDate(null), "'1970-01-01T00:00:00Z'", new AsDate(new Date(0))),
                arguments(
                        new AsOffset(null),
                        "'1970-01-01T00:00:00.120Z'",
                        new AsOffset(OffsetDateTime.parse("1970-01-01T00:00:00.12Z"))),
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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-01-01T01:00:00+01:00",
                "2026-01-01T01:00:00.0000000+01:00",
                "2026-01-01T01:00:00.000+0100",
                "2026-01-01t01:00+01",
                "2026-01-01 01:00:00+01",
                "2026-01-01 01:00:00 +0100"
            })
    void timeWithAnOffset_isReadByEveryTypeForAPointInTime(String text) {
        record AsCalendar(@Whole Calendar value) {}
        OffsetDateTime time = OffsetDateTime.parse("2026-01-01T01:00:00+01:00");
        String stored = "'" + text + "'";

        for (Record expected : List.of(
                new AsInstant(time.toInstant()),
                new AsOffset(time),
                new AsZoned(time.toZonedDateTime()),
                new AsDate(Date.from(time.toInstant())))) {
            assertThat(List.of(read(expected, stored), decode(expected, stored)))
                    .containsOnly(expected);
        }
        assertThat(((AsCalendar) decode(new AsCalendar(null), stored)).value.toInstant())
                .isEqualTo(time.toInstant());
    }

    @Test
    void instantsWithAnOffset_canBeRemovedFromCollections() {
        record Offsets(Set<OffsetDateTime> set, List<OffsetDateTime> list, Map<OffsetDateTime, String> map) {}
        record Instants(Set<Instant> set, List<Instant> list, Map<Instant, String> map) {}
        OffsetDateTime time = OffsetDateTime.parse("2025-12-31T18:30:00-05:30");
        Instants empty = new Instants(Set.of(), List.of(), Map.of());
        Writers writers = new Writers();
        Document stored = writers.put(
                Document.EMPTY,
                new Offsets(Set.of(), List.of(), Map.of()),
                new Offsets(Set.of(time), List.of(time), Map.of(time, "a")));

        Instant instant = time.toInstant();
        assertThat(writers.read(stored, empty))
                .isEqualTo(new Instants(Set.of(instant), List.of(instant), Map.of(instant, "a")));
        assertThat(writers.read(writers.update(stored, empty, _ -> empty), empty))
                .isEqualTo(empty);
    }

    @Test
    void codec_timeInTheFormOfAnotherLanguage_isRead() {
        assertThat(decode(new AsInstant(null), "'1970-01-01T00:00:00+00:00'")).isEqualTo(new AsInstant(Instant.EPOCH));
        assertThat(decode(new AsInstant(null), "1.000000000")).isEqualTo(new AsInstant(Instant.ofEpochSecond(1)));
        assertThat(decode(new AsDay(null), "[1970,1,1]")).isEqualTo(new AsDay(LocalDate.EPOCH));
        assertThat(decode(new AsDate(null), "5")).isEqualTo(new AsDate(new Date(5)));
        assertThat(decode(new AsDuration(null), "'PT90M'")).isEqualTo(new AsDuration(Duration.ofMinutes(90)));
        assertThat(decode(new AsFlag(null), "1")).isEqualTo(new AsFlag(true));
    }

    @Test
    void codec_listWithDuplicates_isNotReadAsASet() {
        assertThatThrownBy(() -> decode(new AsSet(null), "[1,1]")).isInstanceOf(JacksonException.class);
    }

    @Test
    void codec_missingNumber_isZero() {
        assertThat(Json.codec(AsInt.class).decode("{}".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(new AsInt(0));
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

    record Numbers<A, B, C>(List<A> whole, List<B> single, List<C> precise, Map<B, C> keys) {}

    record Narrow(Numbers<Integer, Float, Double> numbers, int[] ints, float[] floats) {}

    record Wider(Numbers<Long, Double, Double> numbers, long[] ints, double[] floats) {}

    record Widest(Numbers<Double, BigDecimal, BigDecimal> numbers, double[] ints, List<BigDecimal> floats) {}

    @Test
    void anyNumber_isReadByItsOwnTypeAndByWiderOnes() {
        Random random = new Random(1);
        int[] ints = random.ints(Integer.getInteger("numbers", 2_000)).toArray();
        float[] floats = new float[ints.length];
        List<Float> singles = new ArrayList<>();
        List<Double> doubles = new ArrayList<>();
        for (int i = 0; i < ints.length; i++) {
            // Powers of two are where the versions of Java print different digits.
            floats[i] = Math.scalb(i % 4 == 0 ? 1 : random.nextFloat(-1, 1), random.nextInt(-149, 128));
            singles.add(floats[i]);
            doubles.add(Math.scalb(i % 4 == 0 ? 1 : random.nextDouble(-1, 1), random.nextInt(-1074, 1024)));
        }
        Map<Float, Double> keys = new HashMap<>();
        singles.stream().limit(300).filter(key -> key != 0).forEach(key -> keys.put(key, 0.1));
        var numbers = new Numbers<>(IntStream.of(ints).boxed().toList(), singles, doubles, keys);
        Narrow narrow = new Narrow(numbers, ints, floats);

        for (boolean isShortest : new boolean[] {false, true}) {
            byte[] stored = JsonMapper.builder()
                    .configure(StreamWriteFeature.USE_FAST_DOUBLE_WRITER, isShortest)
                    .build()
                    .writeValueAsBytes(narrow);
            Narrow same = Json.codec(Narrow.class).decode(stored);
            assertThat(same.numbers).isEqualTo(numbers);
            assertThat(same.floats).isEqualTo(floats);
            assertThat(Json.codec(Wider.class).decode(stored).floats).hasSameSizeAs(floats);
            assertThat(Json.codec(Widest.class).decode(stored).floats).hasSameSizeAs(floats);
        }
    }

    static class Formatted {
        @JsonFormat(pattern = "dd.MM.yyyy")
        List<LocalDate> days = List.of(LocalDate.EPOCH);

        @JsonFormat(shape = JsonFormat.Shape.STRING)
        long[] ids = {7};

        @JsonFormat(shape = JsonFormat.Shape.NUMBER)
        boolean flag = true;
    }

    record Unusual(
            double[] doubles,
            List<Float> floats,
            OptionalDouble optional,
            List<BigDecimal> decimals,
            Map<Double, UUID> keys,
            byte[] bytes,
            char[] chars,
            char blank,
            LocalDateTime local,
            OffsetDateTime offset,
            Instant instant,
            Duration duration,
            Year year,
            Month month,
            Date date,
            @Whole Formatted formatted) {}

    @Test
    void unusualValues_areReadByTheClassThatWroteThem() {
        Unusual value = new Unusual(
                new double[] {Double.NaN, Double.NEGATIVE_INFINITY, Double.MIN_VALUE, Double.MAX_VALUE, 2e23},
                List.of(Float.NaN, Float.MIN_VALUE, Float.MAX_VALUE, 1e10f, 0.1f),
                OptionalDouble.of(2e23),
                List.of(new BigDecimal("1.10"), new BigDecimal("1e-400"), new BigDecimal("0e9")),
                Map.of(Double.NaN, new UUID(0, 0), 1e23, new UUID(-1, 7)),
                new byte[] {-56, 0},
                new char[] {'0', '7'},
                ' ',
                LocalDateTime.MIN,
                OffsetDateTime.parse("2026-01-01T10:30-00:30"),
                Instant.ofEpochMilli(-120),
                Duration.ofMillis(-1),
                Year.of(7),
                Month.MAY,
                new Date(0),
                new Formatted());
        Codec<Unusual> codec = Json.codec(Unusual.class);
        record Holder(Unusual value) {}
        Writers writers = new Writers();
        Document stored = writers.put(Document.EMPTY, new Holder(null), new Holder(value));

        assertThat(List.of(codec.decode(codec.encode(value)), writers.read(stored, new Holder(null)).value))
                .allSatisfy(read -> assertThat(read)
                        .usingRecursiveComparison()
                        .withEqualsForType(Double::equals, Double.class)
                        .withEqualsForType(Float::equals, Float.class)
                        .isEqualTo(value));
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
