package io.dynamo.json;

import static io.dynamo.json.Writers.merge;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Timeout.ThreadMode.SEPARATE_THREAD;

import io.dynamo.api.document.Document;
import io.dynamo.testsupport.Tier;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks what two concurrent changes of a list give, and what a single writer may store. */
class ListMergeTest {
    record Task(@Id String id, String text, @Sum int votes) {
        @Override
        public String toString() {
            return id + text + votes;
        }
    }

    record Board(List<String> tags, List<Task> tasks, @Whole List<Integer> point) {}

    static final Board NEW = new Board(List.of(), List.of(), List.of());

    private final Writers writers = new Writers();
    private final Document start = writers.change(Document.EMPTY, NEW, b -> {
        b.tags.addAll(List.of("a", "b", "c"));
        Stream.of("A", "B", "C", "D").forEach(id -> b.tasks.add(new Task(id, "", 0)));
    });

    static Stream<Arguments> races() {
        Consumer<Board> rotate = b -> b.tasks.add(b.tasks.remove(0));
        Consumer<Board> edit = b -> b.tasks.set(0, new Task("A", "!", 1));
        Consumer<Board> insert = b -> b.tasks.add(new Task("E", "", 1));
        return Stream.of(
                race("appends", b -> b.tags.add("y"), b -> b.tags.add("x"), "a, b, c, y, x"),
                race("prepends", b -> b.tags.add(0, "x"), b -> b.tags.add(0, "y"), "y, x, a, b, c"),
                race(
                        "runs",
                        b -> b.tags.addAll(1, List.of("p", "q")),
                        b -> b.tags.addAll(1, List.of("x", "y")),
                        "a, (p, q, x, y|x, y, p, q), b, c"),
                race("insert, remove", b -> b.tags.add(2, "x"), b -> b.tags.remove("b"), "a, x, c"),
                race("append, clear", b -> b.tags.add("x"), b -> b.tags.clear(), "x"),
                race("equal inserts", b -> b.tags.add("x"), b -> b.tags.add("x"), "a, b, c, x, x"),
                race("duplicate, remove", b -> b.tags.add("a"), b -> b.tags.remove(0), "b, c, a"),
                race("move, remove", b -> b.tags.add(b.tags.remove(0)), b -> b.tags.remove(0), "b, c, a"),
                race("edits", b -> b.tags.set(1, "x"), b -> b.tags.set(1, "y"), "a, (x, y|y, x), c"),
                race("equal sorts", b -> Collections.reverse(b.tags), b -> Collections.reverse(b.tags), "c, b, a"),
                race("id: move, edit", rotate, edit, "B0, C0, D0, A!1"),
                race("id: moves", rotate, b -> b.tasks.add(2, b.tasks.remove(0)), "B0, C0, A0, D0"),
                race("id: remove, move", b -> b.tasks.remove(0), rotate, "B0, C0, D0"),
                race("id: remove, edit", b -> b.tasks.remove(0), edit, "B0, C0, D0"),
                race("id: edits", edit, b -> b.tasks.set(0, new Task("A", "", 1)), "A!2, B0, C0, D0"),
                race("id: equal inserts", insert, insert, "A0, B0, C0, D0, E2"),
                race("whole", b -> b.point.addAll(List.of(1, 2)), b -> b.point.addAll(List.of(3, 4)), "3, 4"));
    }

    private static Arguments race(String name, Consumer<Board> earlier, Consumer<Board> later, String elements) {
        return Arguments.of(name, earlier, later, elements);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("races")
    void concurrentChanges_merge(String name, Consumer<Board> earlier, Consumer<Board> later, String elements) {
        assertThat(read(writers.race(start, NEW, earlier, later)).toString())
                .as(name)
                .containsPattern("\\[" + elements + "]");
    }

    @Test
    void append_afterAStaleRead_comesLast() {
        Document stale = writers.change(Document.EMPTY, NEW, b -> b.tags.add("0"));

        assertThat(read(merge(start, stale)).tags).containsExactly("a", "b", "c", "0");
    }

    @Test
    void laterPut_decidesItsElements_andKeepsThoseThatAnotherPutHasAdded() {
        Board x = new Board(List.of("x"), List.of(new Task("A", "", 5)), List.of());
        Document first = writers.put(start, NEW, x);
        Document second = writers.put(start, NEW, new Board(List.of("y"), read(start).tasks, List.of()));

        assertThat(writers.put(first, NEW, x).node("")).isEqualTo(first.node(""));
        assertThat(read(merge(first, second))).isEqualTo(new Board(List.of("x", "y"), read(start).tasks, List.of()));
        assertThat(read(merge(first, writers.put(start, NEW, x)))).isEqualTo(x);
    }

    @Test
    void delete_winsOverEditsMovesAndInserts() {
        Document merged = merge(writers.stamp(start.clear()), writers.change(start, NEW, b -> {
            b.tags.add("x");
            b.tasks.set(1, new Task("B", "!", 0));
            b.tasks.set(2, new Task("C", "", 1));
            b.tasks.add(b.tasks.remove(0));
            b.tasks.add(new Task("E", "", 0));
        }));

        assertThat(merged.exists()).isFalse();
        assertThat(read(writers.change(merged, NEW, b -> b.tasks.add(new Task("C", "", 0)))))
                .hasToString("Board[tags=[], tasks=[C0], point=[]]");
    }

    @Test
    @Tag("deep")
    @Tag("nightly")
    void collections_afterRandomUpdatesAndDeletes_areNeverJsonObjects() {
        record Lane(List<Integer> list, Set<Integer> set, Map<String, List<Integer>> byName) {}
        Lane initial = new Lane(List.of(), Set.of(), Map.of());
        for (int seed = 0; seed < Tier.size(60, 300); seed++) {
            Random random = new Random(seed);
            List<Document> states = new ArrayList<>(List.of(Document.EMPTY));
            for (int step = 0; step < 30; step++) {
                Document state = merge(
                        states.get(random.nextInt(Math.max(0, step - 4), step + 1)),
                        states.get(random.nextInt(step + 1)));
                assertThat(Json.of(state)).as("seed %d", seed).doesNotContain("\"list\":{", "\"set\":{");
                Lane old = writers.read(state, initial);
                List<Integer> some = random.nextInt(5) == 0
                        ? null
                        : random.ints(random.nextInt(3), 0, 3).boxed().toList();
                Lane next = switch (random.nextInt(4)) {
                    case 0 -> new Lane(some, old.set, old.byName);
                    case 1 -> new Lane(old.list, some == null ? null : new TreeSet<>(some), old.byName);
                    case 2 -> new Lane(old.list, old.set, some == null ? Map.of() : Map.of("list", some));
                    default -> null;
                };
                Document written =
                        next == null ? writers.stamp(state.clear()) : writers.update(state, initial, same -> next);
                assertThat(writers.read(written, initial)).as("seed %d", seed).isEqualTo(next == null ? initial : next);
                states.add(written);
            }
        }
    }

    @Test
    void insert_thatADeleteHasMissed_survivesCompaction() {
        Document missed = writers.change(Document.EMPTY, NEW, b -> b.tags.add("x"));
        Document seen = writers.change(Document.EMPTY, NEW, b -> b.tags.add("y"));
        Document compacted = merge(missed, seen).compact(writers.millis + 60_000);
        writers.millis += 120_000;

        assertThat(Json.of(merge(compacted, writers.stamp(seen.clear())))).contains("\"tags\":[\"x\"]");
    }

    @Test
    void insert_besideANull_survives() {
        Document inserted = writers.change(start, NEW, b -> b.tags.add("x"));
        Document merged = merge(inserted, writers.put(start, NEW, new Board(null, null, null)));

        assertThat(read(merged)).isEqualTo(new Board(List.of("x"), null, null));
        assertThat(read(writers.change(merged, NEW, b -> b.tags.clear())).tags).isEmpty();
    }

    @Test
    void nestedLists_merge_unlessTheyArePartOfAValue() {
        record Item(@Id long id, List<Item> items) {}
        record Page(
                List<Item> items,
                Map<String, Deque<Integer>> byDay,
                List<List<Integer>> rows,
                Set<List<Integer>> pairs) {}
        Page initial = new Page(List.of(), Map.of(), List.of(), Set.of());
        IntFunction<Consumer<Page>> add = n -> page -> {
            page.items.get(0).items.add(new Item(n, List.of()));
            page.byDay.computeIfAbsent("", day -> new ArrayDeque<>()).add(n);
            page.rows.get(0).add(n);
            page.pairs.add(List.of(n, n));
        };
        Document stored = writers.put(
                Document.EMPTY,
                initial,
                new Page(List.of(new Item(0, List.of())), Map.of(), List.of(List.of(0)), Set.of()));
        Document merged = writers.race(stored, initial, add.apply(1), add.apply(2));

        assertThat(Json.of(merged).replace('"', '\''))
                .isEqualTo("{'byDay':{'':[1,2]},'items':[{'id':0,'items':[{'id':1,'items':[]},{'id':2,'items':[]}]}],"
                        + "'pairs':[[1,1],[2,2]],'rows':[[0,1],[0,2]]}");
    }

    /** Thirty-one levels would take 2^31 steps if a level were rendered twice. */
    @Test
    @Timeout(value = 60, threadMode = SEPARATE_THREAD)
    void nestedLists_whoseMarkersNameAnotherId_areReadAndEditedInLinearTime() {
        record Item(@Id int id, int code, List<Item> items) {}
        Item initial = new Item(0, 0, List.of());
        Item nested = initial;
        for (int level = 1; level <= 31; level++) {
            nested = new Item(level, level, List.of(nested));
        }
        Document stored = writers.put(Document.EMPTY, initial, nested);
        Document mismatched = stored;
        String list = "/items";
        for (int level = 30; level >= 0; level--) {
            assertThat(stored.get(list + "/")).contains("list:id");
            mismatched = mismatched.set(list + "/", "list:code");
            list += "/id=" + level + "/items";
        }
        mismatched = writers.stamp(mismatched);

        assertThat(Json.of(mismatched)).isEqualTo(Json.of(stored));
        Document renamed = writers.update(mismatched, initial, top -> new Item(-1, top.code, top.items));
        assertThat(writers.read(renamed, initial)).isEqualTo(new Item(-1, nested.code, nested.items));
        Document edited = writers.change(stored, initial, top -> {
            Item last = top;
            while (last.id > 1) {
                last = last.items.get(0);
            }
            last.items.set(0, new Item(0, 99, List.of()));
        });
        assertThat(Json.of(edited)).contains("\"code\":99");
    }

    @Test
    void unusualValuesAndIds_areReadBack() {
        record Key(UUID team, int number) {}
        record Line(@Id @StoredAs("a/b") Key key, BigDecimal price) {}
        record Odd(
                List<String> texts,
                List<Task> tasks,
                List<Double> numbers,
                List<Map<String, byte[]>> maps,
                List<Line> lines) {}
        Odd initial = new Odd(null, null, null, null, null);
        List<String> texts = List.of("", "a", "a#1", "a\"#1", "/~", "a=b", "@1", "{}", "list", "null");
        Document stored = Document.EMPTY;
        for (String price : List.of("1.0", "1.00")) {
            Odd odd = new Odd(
                    Stream.concat(texts.stream(), texts.stream()).toList(),
                    texts.stream().map(id -> new Task(id, price, 1)).toList(),
                    Arrays.asList(null, -0.0, 0.0, null, 1e30, Double.NaN, 1e30),
                    List.of(Map.of(), Map.of("#", new byte[] {1}), Map.of()),
                    List.of(new Line(new Key(new UUID(1, 2), 3), new BigDecimal(price))));
            stored = writers.put(stored, initial, odd);

            assertThat(writers.read(stored, initial))
                    .usingRecursiveComparison()
                    .withEqualsForType(Double::equals, Double.class)
                    .isEqualTo(odd);
        }
    }

    @Test
    void missingOrRepeatedId_isRefusedByName() {
        for (Task task : Arrays.asList(null, new Task(null, "", 0))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> writers.change(start, NEW, b -> b.tasks.add(task)))
                    .withMessageStartingWith("/tasks has no 'id' at index 4");
        }
        for (String text : List.of("", "other")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> writers.change(start, NEW, b -> b.tasks.add(new Task("B", text, 0))))
                    .withMessageStartingWith("/tasks has a repeated 'id' at index 4");
        }
    }

    @Test
    void classThatCannotMerge_isRefusedAtOpen() {
        record Two(@Id int a, @Id int b) {}
        record Twos(List<Two> all) {}
        @Whole
        record One(@Id int a) {}
        record Ones(List<One> all) {}
        record Counted(@Id @Sum int a) {}

        Map.of(
                        new Twos(null),
                        "Twos.all has elements with @Id on [a, b]",
                        new Ones(null),
                        "not @Whole",
                        new Counted(0),
                        "Counted.a is an @Id",
                        new Board(List.of("a"), null, null),
                        "allowed: an empty list, or @Whole")
                .forEach((initial, message) -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> Writers.mapperOf(initial))
                        .withMessageContaining(message));
    }

    @Whole
    sealed interface Wish {}

    record Book(@Id int id, String reservedBy) implements Wish {}

    static class Counting {
        @Sum
        int count;
    }

    @Test
    void annotationThatWouldHaveNoEffect_isRefusedAtOpen() {
        record Wishes(List<Wish> all) {}
        record Maybes(List<Optional<Book>> all) {}
        record BookSet(Set<Book> all) {}
        record BookArray(Book[] all) {}
        record Shelf(List<Book> all) {}
        record Shelves(List<Shelf> withoutIds) {}
        class Inheriting extends Counting {}
        record Inherits(@Whole Inheriting one) {}

        for (Record initial : List.of(
                new Wishes(null), new Maybes(null), new BookSet(null), new BookArray(null), new Shelves(null))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Writers.mapperOf(initial))
                    .withMessageContainingAll(".all has elements", "@Id has no effect", "record Entry(@Id");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Writers.mapperOf(new Inherits(null)))
                .withMessageStartingWith("Inherits cannot be stored: Counting.count has @Sum");
    }

    @Test
    void recordWithAnId_mayAlsoBeUsedWhereNoElementsMerge() {
        record Entry(@Id int id, Wish wish) {}
        record Uses(
                List<Entry> wrapped,
                Task one,
                Map<String, Task> byName,
                @Whole Set<Book> whole) {}

        assertThat(Writers.mapperOf(new Uses(null, null, null, null))).isNotNull();
    }

    private Board read(Document stored) {
        return writers.read(stored, NEW);
    }
}
