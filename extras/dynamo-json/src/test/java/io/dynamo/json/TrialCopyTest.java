package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.dynamo.api.Codec;
import io.dynamo.api.document.Document;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The comparison of a value with its trial copy depends neither on shared instances nor on hash codes. */
class TrialCopyTest {
    private final Writers writers = new Writers();

    static final class Cents {
        static final Cents ZERO = new Cents(0);

        @JsonValue
        final long value;

        Cents(long value) {
            this.value = value;
        }

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Cents of(long value) {
            return value == 0 ? ZERO : new Cents(value);
        }
    }

    /** Unlike {@link Cents}, its constant contains another object. */
    static final class Money {
        static final Money ZERO = new Money(Cents.ZERO);

        final Cents cents;

        private Money(Cents cents) {
            this.cents = cents;
        }

        @JsonCreator
        static Money of(@JsonProperty("cents") Cents cents) {
            return cents.value == 0 ? ZERO : new Money(cents);
        }
    }

    record Tip(@Whole Cents asked, @Whole Cents given) {}

    record Bill(@Whole Money due, @Whole Money paid) {}

    record Tips(Map<String, Tip> byTable) {}

    record Bills(Map<String, Bill> byTable) {}

    @Test
    void sharedConstant_isStoredWhereverItOccurs() {
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            Map<String, Tip> tips = new LinkedHashMap<>();
            random.ints(3, 0, 9)
                    .forEach(table -> tips.put(
                            "t" + table,
                            new Tip(draw(random, Cents::of, Cents::new), draw(random, Cents::of, Cents::new))));

            assertStored(Tips.class, new Tips(Map.of()), new Tips(tips));
        }
    }

    @Test
    void sharedConstant_thatContainsAnObject_isStoredWhereverItOccurs() {
        Random random = new Random(1);
        LongFunction<Money> shared = cents -> Money.of(Cents.of(cents));
        LongFunction<Money> computed = cents -> new Money(new Cents(cents));
        for (int i = 0; i < 100; i++) {
            Map<String, Bill> bills = new LinkedHashMap<>();
            random.ints(3, 0, 9)
                    .forEach(table -> bills.put(
                            "t" + table, new Bill(draw(random, shared, computed), draw(random, shared, computed))));

            assertStored(Bills.class, new Bills(Map.of()), new Bills(bills));
        }
    }

    /** Only its id is stored, and its creator returns a constant whose rank equals that id. */
    static final class Tag {
        private static final List<Tag> ALL = List.of(new Tag(0, 0), new Tag(1, 1));

        @JsonValue
        final int id;

        final int rank;

        Tag(int id, int rank) {
            this.id = id;
            this.rank = rank;
        }

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Tag of(int id) {
            return ALL.get(id);
        }
    }

    @Test
    void repeatedConstant_doesNotHideTheLossOfAnEqualDetail() {
        record Tags(List<Tag> all) {}
        Tags tags = new Tags(List.of(Tag.of(1), Tag.of(1), new Tag(0, 1)));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Json.codec(Tags.class).encode(tags))
                .withMessageContaining("Tags.all.rank");
    }

    private static <T> T draw(Random random, LongFunction<T> shared, LongFunction<T> computed) {
        return (random.nextBoolean() ? shared : computed).apply(random.nextInt(2));
    }

    private <R extends Record> void assertStored(Class<R> type, R initial, R value) {
        Codec<R> codec = Json.codec(type);
        R decoded = codec.decode(codec.encode(value));
        R read = writers.read(writers.update(Document.EMPTY, initial, old -> value), initial);

        assertThat(List.of(decoded, read))
                .usingRecursiveComparison()
                .withEqualsForType(Double::equals, Double.class) // NaN equals NaN
                .isEqualTo(List.of(value, value));
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static class Link {
        Link left;
        Link right;
    }

    @Test
    void graph_withManyPathsToEachObject_isStored() {
        Codec<Link> codec = Json.codec(Link.class);

        Link read = codec.decode(codec.encode(chain()));

        assertThat(read.left).isNotNull().isSameAs(read.right);
    }

    static class Rate {
        int percent;
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static class Product {
        List<Rate> rates;
    }

    record Order(@Whole List<Product> lines) {}

    /** The products share their rates in the value, but not in its copy. */
    @Test
    void objectsWithAnIdentity_thatShareTheirParts_areStored() {
        for (int size = 1; size < 30; size++) {
            Product first = new Product();
            Product second = new Product();
            first.rates = Stream.generate(Rate::new).limit(size).toList();
            second.rates = first.rates;

            assertStored(Order.class, new Order(List.of()), new Order(List.of(first, second, second)));
        }
    }

    @Test
    void graph_withManyPathsAndALoss_isRefused() {
        record Lossy(Link link, Object time) {}

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Json.codec(Lossy.class).encode(new Lossy(chain(), Instant.EPOCH)))
                .withMessageContaining("Lossy.time");
    }

    /** Returns a graph with 2^60 paths, so a test ends only if the comparison does not follow them all. */
    private static Link chain() {
        Link first = null;
        for (int i = 0; i < 60; i++) {
            Link link = new Link();
            link.left = first;
            link.right = first;
            first = link;
        }
        return first;
    }

    static Stream<Object> writtenAsStrings() {
        return Stream.of(Double.NaN, Double.NEGATIVE_INFINITY, Float.NaN, new byte[] {1, 2}, List.of(Double.NaN));
    }

    @ParameterizedTest
    @MethodSource("writtenAsStrings")
    void untypedValue_thatWouldBeReadAsAString_isRefused(Object odd) {
        record Report(@Whole Map<String, Object> figures) {}
        Report initial = new Report(Map.of());

        for (Report report :
                List.of(new Report(Map.of("odd", odd)), new Report(Map.of("odd", odd, "at", Instant.EPOCH)))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> writers.put(Document.EMPTY, initial, report))
                    .withMessageContaining("Report.figures");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> writers.update(Document.EMPTY, initial, old -> report));
        }
    }

    @Test
    void typedValue_thatIsWrittenAsAString_isStored() {
        record Sample(double mean, byte[] raw, @Whole Map<String, Double> figures, List<Double> all) {}

        assertStored(
                Sample.class,
                new Sample(0, new byte[0], Map.of(), List.of()),
                new Sample(
                        Double.POSITIVE_INFINITY,
                        new byte[] {1, 2},
                        Map.of("mean", Double.NaN),
                        List.of(Double.NaN, 1.0)));
    }

    static class Post {
        Set<String> tags;
    }

    @Test
    void stringsWithOneHashCode_costAboutAsMuchAsOthers() {
        record Event(@Whole Map<String, Object> attributes) {}

        assertCollisionsAreCheap(strings -> {
            Post post = new Post();
            post.tags = new HashSet<>(strings);
            Json.codec(Post.class).encode(post);
        });
        assertCollisionsAreCheap(strings ->
                writers.update(Document.EMPTY, new Event(Map.of()), old -> new Event(Map.of("tags", strings))));
    }

    @Test
    void timesWithOneHashCode_costAboutAsMuchAsOthers() {
        record Log(List<LocalDateTime> times) {}
        // The hash code of a LocalDateTime is that of its date XOR that of its time.
        Function<IntUnaryOperator, Runnable> write = nanosByHash -> () -> Json.codec(Log.class)
                .encode(new Log(IntStream.range(0, 1 << 14)
                        .mapToObj(LocalDate::ofEpochDay)
                        .map(day -> day.atTime(LocalTime.ofNanoOfDay(nanosByHash.applyAsInt(day.hashCode()))))
                        .toList()));

        assertCostsAboutAsMuch(write.apply(hash -> 1), write.apply(hash -> hash));
    }

    private static void assertCollisionsAreCheap(Consumer<List<String>> write) {
        // "Aa" and "BB" have the same hash code.
        assertCostsAboutAsMuch(() -> write.accept(strings("Ab")), () -> write.accept(strings("BB")));
    }

    /** Returns all 8,192 strings that consist of 13 pairs, each of which is "Aa" or the given one. */
    private static List<String> strings(String pair) {
        return IntStream.range(1 << 13, 1 << 14)
                .mapToObj(
                        bits -> Integer.toBinaryString(bits).replace("0", "Aa").replace("1", pair))
                .toList();
    }

    /** Compares CPU times, which do not depend on other load. A quadratic comparison costs over 100 times as much. */
    private static void assertCostsAboutAsMuch(Runnable ordinary, Runnable colliding) {
        long limit = 30 * Math.max(cpuNanos(ordinary), 20_000_000);

        assertThat(cpuNanos(colliding)).isLessThan(limit);
    }

    private static long cpuNanos(Runnable task) {
        long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        task.run();
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start;
    }
}
