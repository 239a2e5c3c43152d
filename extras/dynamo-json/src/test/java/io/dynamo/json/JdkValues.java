package io.dynamo.json;

import static io.dynamo.json.Corpus.with;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.net.HttpCookie;
import java.net.InetAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.attribute.FileTime;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.GregorianCalendar;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.crypto.spec.SecretKeySpec;
import javax.xml.datatype.DatatypeFactory;
import javax.xml.datatype.XMLGregorianCalendar;
import javax.xml.namespace.QName;

/** Adds the JDK's values to a {@link Corpus}. */
final class JdkValues {
    private JdkValues() {}

    static void addTo(Corpus corpus) {
        numbers(corpus);
        arrays(corpus);
        times(corpus);
        xml(corpus);
        collections(corpus);
        concurrency(corpus);
        others(corpus);
    }

    private static void numbers(Corpus corpus) {
        record Decimal(@Whole BigDecimal value) {}
        corpus.add("BigDecimal with a trailing zero", () -> new Decimal(new BigDecimal("1.50")));

        record Huge(@Whole BigInteger value) {}
        corpus.add("BigInteger", () -> new Huge(BigInteger.TEN.pow(30)));

        record Real(@Whole Double value) {}
        corpus.add("Double, not a number", () -> new Real(Double.NaN));
        corpus.add("Double, negative zero", () -> new Real(-0.0));

        record AnyNumber(@Whole Number value) {}
        corpus.add("Long as Number", () -> new AnyNumber(1L));

        record Precision(@Whole MathContext value) {}
        corpus.add("MathContext", () -> new Precision(MathContext.DECIMAL64));

        record Bits(@Whole BitSet value) {}
        corpus.add("BitSet", () -> new Bits(BitSet.valueOf(new long[] {5})));

        record Statistics(@Whole IntSummaryStatistics value) {}
        corpus.add(
                "IntSummaryStatistics", () -> new Statistics(IntStream.of(1, 2).summaryStatistics()));
    }

    private static void arrays(Corpus corpus) {
        record Bytes(@Whole byte[] value) {}
        corpus.add("byte[]", () -> new Bytes(new byte[] {-128, 0, 127}));

        record Shorts(@Whole short[] value) {}
        corpus.add("short[]", () -> new Shorts(new short[] {Short.MIN_VALUE, 1}));

        record Chars(@Whole char[] value) {}
        corpus.add("char[]", () -> new Chars(new char[] {'a', 'ß'}));

        record Flags(@Whole boolean[] value) {}
        corpus.add("boolean[]", () -> new Flags(new boolean[] {true, false}));

        record Ints(@Whole int[] value) {}
        corpus.add("int[]", () -> new Ints(new int[] {Integer.MIN_VALUE, 1}));

        record Longs(@Whole long[] value) {}
        corpus.add("long[]", () -> new Longs(new long[] {Long.MAX_VALUE, 1}));

        record Floats(@Whole float[] value) {}
        corpus.add("float[]", () -> new Floats(new float[] {0.1f, Float.MIN_VALUE, Float.MAX_VALUE}));
        corpus.add(
                "float[] with special values",
                () -> new Floats(new float[] {Float.NaN, Float.NEGATIVE_INFINITY, -0.0f}));

        record Doubles(@Whole double[] value) {}
        corpus.add("double[]", () -> new Doubles(new double[] {0.1, Double.MIN_VALUE, Double.MAX_VALUE}));

        record Matrix(@Whole int[][] value) {}
        corpus.add("int[][]", () -> new Matrix(new int[][] {{1}, {}, null}));

        record Words(@Whole String[] value) {}
        corpus.add("String[]", () -> new Words(new String[] {"a", null}));

        record Buffer(@Whole ByteBuffer value) {}
        corpus.add("ByteBuffer", () -> new Buffer(ByteBuffer.wrap(new byte[] {1, 2, 3})));
    }

    private static void times(Corpus corpus) {
        record Moment(@Whole Instant value) {}
        corpus.add("Instant", () -> new Moment(Instant.ofEpochSecond(1, 1)));

        record Day(@Whole LocalDate value) {}
        corpus.add("LocalDate", () -> new Day(LocalDate.of(2020, 3, 1)));

        record Local(@Whole LocalDateTime value) {}
        corpus.add("LocalDateTime", () -> new Local(LocalDateTime.of(2020, 3, 1, 0, 30)));

        record Offset(@Whole OffsetDateTime value) {}
        corpus.add("OffsetDateTime", () -> new Offset(OffsetDateTime.parse("2020-03-01T00:30+02:00")));

        record Zoned(@Whole ZonedDateTime value) {}
        corpus.add("ZonedDateTime", () -> new Zoned(inBerlin()));

        record Month(@Whole YearMonth value) {}
        corpus.add("YearMonth", () -> new Month(YearMonth.of(2020, 3)));

        record Elapsed(@Whole Duration value) {}
        corpus.add("Duration", () -> new Elapsed(Duration.ofMillis(1500)));

        record Term(@Whole Period value) {}
        corpus.add("Period", () -> new Term(Period.of(1, 14, 3)));

        record OldDate(@Whole Date value) {}
        corpus.add("Date", () -> new OldDate(new Date(5)));
        corpus.add("Timestamp as Date", () -> new OldDate(new Timestamp(5)));

        record SqlTime(@Whole Timestamp value) {}
        corpus.add("Timestamp", () -> new SqlTime(new Timestamp(5)));
        corpus.add("Timestamp with nanoseconds", () -> new SqlTime(Timestamp.from(Instant.ofEpochSecond(1, 1))));

        record OldCalendar(@Whole Calendar value) {}
        corpus.add("Calendar with a zone", () -> new OldCalendar(GregorianCalendar.from(inBerlin())));

        record Modified(@Whole FileTime value) {}
        corpus.add("FileTime", () -> new Modified(FileTime.fromMillis(5)));
    }

    private static void xml(Corpus corpus) {
        record XmlDate(@Whole XMLGregorianCalendar value) {}
        corpus.add("XMLGregorianCalendar, a date", () -> new XmlDate(xmlDate("2020-03-01")));
        corpus.add("XMLGregorianCalendar, a date with a zone", () -> new XmlDate(xmlDate("2020-03-01+02:00")));
        corpus.add(
                "XMLGregorianCalendar, a time with a zone",
                () -> new XmlDate(xmlDate("2020-03-01T00:30:00.000+02:00")));
        corpus.add("XMLGregorianCalendar, a time in UTC", () -> new XmlDate(xmlDate("2020-03-01T00:30:00.000Z")));

        record XmlDuration(@Whole javax.xml.datatype.Duration value) {}
        corpus.add(
                "XML Duration",
                () -> new XmlDuration(DatatypeFactory.newDefaultInstance().newDuration("P1Y2M")));

        record XmlName(@Whole QName value) {}
        corpus.add("QName", () -> new XmlName(new QName("urn:a", "b")));
        corpus.add("QName with a prefix", () -> new XmlName(new QName("urn:a", "b", "p")));
    }

    private static void collections(Corpus corpus) {
        record Names(@Whole List<String> value) {}
        corpus.add("List with a null", () -> new Names(Arrays.asList("b", null, "a")));

        record Tags(@Whole Set<String> value) {}
        corpus.add("Set", () -> new Tags(Set.of("a", "b")));

        record Sorted(@Whole SortedSet<String> value) {}
        corpus.add("TreeSet", () -> new Sorted(new TreeSet<>(Set.of("a", "b"))));
        corpus.add(
                "TreeSet with a comparator",
                () -> new Sorted(with(new TreeSet<String>(Comparator.reverseOrder()), set -> set.add("a"))));

        record Days(@Whole EnumSet<DayOfWeek> value) {}
        corpus.add("EnumSet", () -> new Days(EnumSet.of(DayOfWeek.MONDAY)));

        record Line(@Whole Deque<String> value) {}
        corpus.add("ArrayDeque", () -> new Line(new ArrayDeque<>(List.of("b", "a"))));

        record Groups(@Whole Map<Integer, List<Long>> value) {}
        corpus.add("Map of lists", () -> new Groups(Map.of(1, List.of(2L))));
        corpus.add("TreeMap as Map", () -> new Groups(new TreeMap<>(Map.of(1, List.of(2L)))));
        corpus.add("ConcurrentHashMap as Map", () -> new Groups(new ConcurrentHashMap<>(Map.of(1, List.of(2L)))));

        record Hours(@Whole EnumMap<DayOfWeek, Integer> value) {}
        corpus.add("EnumMap", () -> new Hours(new EnumMap<>(Map.of(DayOfWeek.MONDAY, 8))));

        record Untyped(@Whole Map<String, Object> value) {}
        corpus.add("Map of JSON values", () -> new Untyped(Map.of("a", 1, "b", List.of("c", true))));
        corpus.add("Map with a Long as Object", () -> new Untyped(Map.of("a", 1L)));
        corpus.add("Map with an Instant as Object", () -> new Untyped(Map.of("a", Instant.EPOCH)));

        record Pair(@Whole Map.Entry<String, Integer> value) {}
        corpus.add("Map.Entry", () -> new Pair(Map.entry("a", 1)));

        record Settings(@Whole Properties value) {}
        corpus.add("Properties", () -> new Settings(properties()));
        corpus.add("Properties with defaults", () -> new Settings(new Properties(properties())));

        record Maybe(@Whole Optional<String> value) {}
        corpus.add("Optional", () -> new Maybe(Optional.of("a")));
        corpus.add("Optional, empty", () -> new Maybe(Optional.empty()));

        record MaybeInt(@Whole OptionalInt value) {}
        corpus.add("OptionalInt", () -> new MaybeInt(OptionalInt.of(1)));
    }

    private static void concurrency(Corpus corpus) {
        record Counter(@Whole AtomicLong value) {}
        corpus.add("AtomicLong", () -> new Counter(new AtomicLong(3)));

        record Reference(@Whole AtomicReference<String> value) {}
        corpus.add("AtomicReference", () -> new Reference(new AtomicReference<>("a")));

        record Slots(@Whole AtomicLongArray value) {}
        corpus.add("AtomicLongArray", () -> new Slots(new AtomicLongArray(new long[] {1})));

        record Adder(@Whole LongAdder value) {}
        corpus.add("LongAdder", () -> new Adder(with(new LongAdder(), LongAdder::increment)));

        record Lock(@Whole ReentrantLock value) {}
        corpus.add("ReentrantLock", () -> new Lock(new ReentrantLock()));

        record Permits(@Whole Semaphore value) {}
        corpus.add("Semaphore", () -> new Permits(new Semaphore(3)));

        record Future(@Whole CompletableFuture<String> value) {}
        corpus.add("CompletableFuture", () -> new Future(CompletableFuture.completedFuture("a")));
    }

    private static void others(Corpus corpus) {
        record Identifier(@Whole UUID value) {}
        corpus.add("UUID", () -> new Identifier(new UUID(1, 2)));

        record Link(@Whole URI value) {}
        corpus.add("URI", () -> new Link(URI.create("https://example.org/a?b=c")));

        record Host(@Whole InetAddress value) {}
        corpus.add("InetAddress with a name", () -> new Host(InetAddress.getLoopbackAddress()));

        record Location(@Whole File value) {}
        corpus.add("File", () -> new Location(new File("a.txt")));

        record Language(@Whole Locale value) {}
        corpus.add("Locale", () -> new Language(Locale.GERMANY));

        record Money(@Whole Currency value) {}
        corpus.add("Currency", () -> new Money(Currency.getInstance("EUR")));

        record Encoding(@Whole Charset value) {}
        corpus.add("Charset", () -> new Encoding(StandardCharsets.UTF_8));

        record Regex(@Whole Pattern value) {}
        corpus.add("Pattern", () -> new Regex(Pattern.compile("a+")));
        corpus.add("Pattern with flags", () -> new Regex(Pattern.compile("a+", Pattern.CASE_INSENSITIVE)));

        record Text(@Whole StringBuilder value) {}
        corpus.add("StringBuilder", () -> new Text(new StringBuilder("a")));

        record Joined(@Whole StringJoiner value) {}
        corpus.add("StringJoiner", () -> new Joined(new StringJoiner(",").add("a")));

        record Written(@Whole StringWriter value) {}
        corpus.add("StringWriter", () -> new Written(new StringWriter().append("a")));

        record Output(@Whole ByteArrayOutputStream value) {}
        corpus.add("ByteArrayOutputStream", () -> new Output(with(new ByteArrayOutputStream(), out -> out.write(1))));

        record Secret(@Whole SecretKeySpec value) {}
        corpus.add("SecretKeySpec", () -> new Secret(new SecretKeySpec(new byte[16], "AES")));

        record Cookie(@Whole HttpCookie value) {}
        corpus.add("HttpCookie", () -> new Cookie(new HttpCookie("a", "b")));

        record Failure(@Whole Exception value) {}
        corpus.add("Exception", () -> new Failure(new Exception("a")));
    }

    private static ZonedDateTime inBerlin() {
        return ZonedDateTime.parse("2020-03-01T00:30+01:00[Europe/Berlin]");
    }

    private static XMLGregorianCalendar xmlDate(String text) {
        return DatatypeFactory.newDefaultInstance().newXMLGregorianCalendar(text);
    }

    private static Properties properties() {
        return with(new Properties(), properties -> properties.setProperty("a", "1"));
    }
}
