package io.dynamo.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Outcome;
import io.dynamo.api.ValueException;
import io.dynamo.api.Watch;
import io.dynamo.api.document.Document;
import io.dynamo.internal.operation.Failures;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Shows that a put repairs a record that a constructor rejects, and nothing else that the class cannot read. */
class RejectedRecordTest {
    private static final Duration WAIT = Duration.ofSeconds(5);

    enum Color {
        RED
    }

    record Range(Color first, int from, int to, Color last) implements Comparable<Range> {
        Range {
            require(from <= to);
        }

        @Override
        public int compareTo(Range other) {
            return Integer.compare(from, other.from);
        }
    }

    @Whole
    sealed interface Choice {}

    record Known(Range range) implements Choice {}

    record Row(@Id int id, Range range, @Whole Range whole) {
        Row {
            require(range != null);
        }
    }

    record Plan(
            Range nested,
            List<Range> list,
            List<Row> rows,
            Choice choice,
            SortedSet<Range> set,
            Map<String, Range> map,
            @Sum long coins) {
        Plan {
            require(coins >= 0);
        }
    }

    /** The same classes without checks, and with one more field and subtype. */
    interface Newer {
        record Range(String first, int from, int to, String last, String unknown) {}

        @Whole
        sealed interface Choice {}

        record Known(Range range) implements Choice {}

        record Added(Range range) implements Choice {}

        record Row(@Id int id, Range range, @Whole Range whole) {}

        record Plan(
                Range nested,
                List<Range> list,
                List<Row> rows,
                Choice choice,
                Set<Range> set,
                Map<String, Range> map,
                @Sum long coins) {}
    }

    record Wallet(String owner, @Sum long coins) {
        Wallet {
            require(coins >= 0);
        }
    }

    private static final int PLACES = 9;
    /** The places whose ranges are single values. */
    private static final Set<Integer> WHOLE = Set.of(1, 2, 4, 5, 6, 7);

    private static final Plan NEW = new Plan(null, null, null, null, null, null, 0);
    private static final Newer.Plan NEWER = new Newer.Plan(null, null, null, null, null, null, 0);
    private static final Plan VALID = new Plan(
            range(0),
            List.of(range(1), range(2)),
            List.of(new Row(1, range(3), range(4))),
            new Known(range(5)),
            new TreeSet<>(List.of(range(6), range(7))),
            Map.of("a", range(8)),
            5);

    private final Writers writers = new Writers();

    record Unordered(int from, int to, String unknown) {}

    record Ordered(int from, int to) {
        Ordered(int from, int to) {
            this.from = Math.min(from, to);
            this.to = Math.max(from, to);
        }
    }

    @Test
    void put_overARecordThatItsConstructorCorrects_storesWhatWasGiven() {
        var node = SimulatedCluster.start(1, 1, DynamoConfig.empty().with("storage.engine", "memory"))
                .open("a");
        var merged = Records.open(node, "ranges", new Unordered(0, 0, ""));
        var ranges = Records.open(node, "ranges", new Ordered(0, 0));
        for (int i = 0; i < 81; i++) {
            merged.put("k" + i, new Unordered(i % 3, i / 3 % 3, "kept"));
            Ordered given = new Ordered(i / 9 % 3, i / 27);

            ranges.put("k" + i, given);

            assertThat(ranges.get("k" + i)).contains(given);
            assertThat(merged.get("k" + i).orElseThrow().unknown()).isEqualTo("kept");
        }
    }

    @Test
    void put_overRejectedRecordsAnywhere_repairsThemAndKeepsUnknownFields() {
        for (int rejected = 0; rejected < 2 << PLACES; rejected += 1 + rejected / 16) {
            List<Newer.Range> expected = ranges(0);
            for (int place : WHOLE) {
                if ((rejected >> place & 1) == 1) {
                    expected.set(place, new Newer.Range("RED", place, 20, "RED", null));
                }
            }
            Document stored = store(plan(ranges(rejected), false, rejected >> PLACES == 1 ? -5 : 7));
            Document repaired = Writers.merge(writers.put(stored, NEW, VALID), writers.put(stored, NEW, VALID));

            assertThat(writers.read(repaired, NEW)).isEqualTo(VALID);
            assertThat(writers.read(repaired, NEWER)).isEqualTo(plan(expected, false, 5));
            Plan other = new Plan(null, List.of(), List.of(new Row(2, range(0), null)), null, null, Map.of(), 0);
            assertThat(writers.read(writers.put(stored, NEW, other), NEW)).isEqualTo(other);
        }
    }

    @Test
    void put_overRejectedRecordsAndAnUnknownConstantOrSubtype_isRefused() {
        Random random = new Random(1);
        for (int i = 0; i < 300; i++) {
            List<Newer.Range> ranges = ranges(random.nextInt() & random.nextInt());
            int place = random.nextInt(PLACES);
            int kind = random.nextInt(3);
            int to = ranges.get(place).to();
            ranges.set(
                    place, new Newer.Range(kind == 0 ? "secret" : "RED", place, to, kind == 1 ? "secret" : "RED", ""));
            Document stored = store(plan(ranges, kind == 2, random.nextInt(4) - 1));

            assertThatThrownBy(() -> writers.put(stored, NEW, VALID))
                    .isInstanceOf(ValueException.class)
                    .hasMessageContainingAll("undo", "the release that has stored it")
                    .hasMessageNotContainingAny("secret", "@Whole");
        }
    }

    @Test
    void read_ofTwoValidUpdatesThatMergeIntoAnInvalidRecord_namesTheNestedType() {
        record Booking(Range days) {}
        Booking initial = new Booking(null);
        Document stored = writers.put(Document.EMPTY, initial, new Booking(range(1)));
        Document merged = Writers.merge(
                writers.update(stored, initial, _ -> new Booking(range(8))),
                writers.update(stored, initial, _ -> new Booking(new Range(Color.RED, 1, 3, Color.RED))));

        assertThatThrownBy(() -> writers.read(merged, initial)).hasMessageContaining("constructor of Range");
    }

    @Test
    void everyRead_ofARejectedMerge_throwsValueExceptionUntilAPut() {
        SimulatedCluster cluster =
                SimulatedCluster.start(1, 3, DynamoConfig.empty().with("cluster.partitions", 4));
        Records<Wallet> a = Records.open(cluster.open("a"), "wallets", new Wallet("", 0));
        Records<Wallet> b = Records.open(cluster.open("b"), "wallets", new Wallet("", 0));
        String key = "{g}k";
        Wallet full = new Wallet("secret", 10);
        a.put(key, full);
        List<Watch> watches = List.of(a.watch(key, wallet -> {}), a.watchGroup("{g}", (name, wallet) -> {}));
        List<Runnable> repairs = List.of(
                () -> a.put(key, full),
                () -> cluster.await(a.async().put(key, full), WAIT),
                () -> a.putAll(Stream.of(Map.entry(key, full))));
        for (Runnable repair : repairs) {
            Wallet spent = new Wallet("secret", 0);
            LateEdit.beside(
                    () -> b.update(key, _ -> spent), cluster.node("a"), "wallets", key, new Wallet("", 0), _ -> spent);
            cluster.run(WAIT);

            Stream.<ThrowingCallable>of(
                            () -> a.get(key),
                            () -> a.update(key, old -> full),
                            () -> a.updateIfPresent(key, old -> full),
                            () -> a.watch(key, wallet -> {}),
                            () -> cluster.await(a.async().get(key), WAIT),
                            () -> cluster.await(a.async().update(key, old -> full), WAIT))
                    .forEach(call -> assertRejected(catchThrowable(call)));
            Stream.of(
                            a.scan("").toList(),
                            a.getAll(List.of(key)).entrySet(),
                            cluster.await(a.async().scan("", 10), WAIT),
                            cluster.await(a.async().getAll(List.of(key)), WAIT).entrySet())
                    .forEach(found ->
                            assertRejected(catchThrowable(found.iterator().next()::getValue)));
            watches.forEach(watch -> assertRejected(watch.problem().orElseThrow()));

            repair.run();
            cluster.run(WAIT);
            assertThat(b.get(key)).contains(full);
            watches.forEach(watch -> assertThat(watch.problem()).isEmpty());
        }
    }

    private static void assertRejected(Throwable thrown) {
        assertThat(Failures.unwrap(thrown))
                .isInstanceOfSatisfying(ValueException.class, e -> {
                    assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                    assertThat(e.values()).containsExactly("{\"coins\":-10,\"owner\":\"secret\"}".getBytes(UTF_8));
                })
                .hasMessageContainingAll("wallets/{g}k", "concurrent changes", "constructor of Wallet", "@Whole", "put")
                .hasMessageNotContainingAny("secret", "delete")
                .hasRootCauseMessage("java.lang.IllegalArgumentException (message not shown)");
    }

    private static void require(boolean isValid) {
        if (!isValid) {
            throw new IllegalArgumentException("secret");
        }
    }

    private static Range range(int from) {
        return new Range(Color.RED, from, 20, Color.RED);
    }

    /** Returns one range per place, which is invalid if the bit of that place is set. */
    private static List<Newer.Range> ranges(int rejected) {
        List<Newer.Range> ranges = new ArrayList<>();
        for (int place = 0; place < PLACES; place++) {
            ranges.add(new Newer.Range("RED", place, (rejected >> place & 1) == 1 ? -1 : 20, "RED", "kept"));
        }
        return ranges;
    }

    private static Newer.Plan plan(List<Newer.Range> ranges, boolean hasNewSubtype, long coins) {
        Supplier<Newer.Range> next = ranges.iterator()::next;
        return new Newer.Plan(
                next.get(),
                List.of(next.get(), next.get()),
                List.of(new Newer.Row(1, next.get(), next.get())),
                hasNewSubtype ? new Newer.Added(next.get()) : new Newer.Known(next.get()),
                Set.of(next.get(), next.get()),
                Map.of("a", next.get()),
                coins);
    }

    private Document store(Newer.Plan plan) {
        return writers.update(Document.EMPTY, NEWER, old -> plan);
    }
}
