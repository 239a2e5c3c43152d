package io.dynamo.json;

import static io.dynamo.json.ListMergeTest.NEW;
import static io.dynamo.json.Writers.merge;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.ReconcilerLaws;
import io.dynamo.api.document.Document;
import io.dynamo.json.ListMergeTest.Board;
import io.dynamo.json.ListMergeTest.Task;
import io.dynamo.json.internal.mapping.RecordMapper;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares random histories of lists with a model, and checks their merge laws and positions. */
class ListPropertyTest {
    private final Writers writers = new Writers();

    private enum Kind {
        INSERT,
        REMOVE,
        VOTE
    }

    private record Event(int step, Kind kind, String id) {}

    /** The model is the set of events that the replica has seen. */
    private static final class Replica {
        final Set<Event> seen = new HashSet<>();
        Document document = Document.EMPTY;

        int count(Kind kind, String id) {
            return (int) seen.stream()
                    .filter(event -> event.kind == kind && event.id.equals(id))
                    .count();
        }

        List<Task> expected() {
            return seen.stream()
                    .filter(event -> event.kind == Kind.INSERT && count(Kind.REMOVE, event.id) == 0)
                    .map(event -> new Task(event.id, "", count(Kind.VOTE, event.id)))
                    .toList();
        }
    }

    /** Tags and tasks get the same inserts and removals. Only tasks move, so the order of two tags never changes. */
    @Test
    @Tag("deep")
    void randomHistories_withWrongClocks_matchTheModel() {
        for (int seed = 0; seed < 15; seed++) {
            Random random = new Random(seed);
            List<Replica> replicas = Stream.generate(Replica::new).limit(4).toList();
            Set<List<String>> ordered = new HashSet<>();
            RecordMapper<Board> mapper = new RecordMapper<>(
                    "s", NEW, () -> random.nextInt(4) * 3_600_000L, random::nextLong, () -> Integer.MAX_VALUE);
            for (int step = 0; step < 60; step++) {
                Replica replica = replicas.get(random.nextInt(4));
                Board wanted = mapper.read("k", replica.document);
                change(wanted, replica.seen, step, random);
                replica.document =
                        writers.stamp(mapper.update("k", old -> wanted).apply(replica.document));
                assertThat(mapper.read("k", replica.document))
                        .as("seed " + seed)
                        .isEqualTo(wanted);

                Replica other = replicas.get(random.nextInt(4));
                replica.document = merge(replica.document, other.document);
                replica.seen.addAll(other.seen);
                Board merged = mapper.read("k", replica.document);
                assertThat(merged.tasks()).as("seed " + seed).containsExactlyInAnyOrderElementsOf(replica.expected());
                assertThat(merged.tasks())
                        .as("seed " + seed)
                        .extracting(Task::id)
                        .containsExactlyInAnyOrderElementsOf(merged.tags());
                addPairs(wanted.tags(), ordered);
                addPairs(merged.tags(), ordered);
            }
            assertThat(ordered)
                    .as("seed " + seed)
                    .noneMatch(pair -> ordered.contains(List.of(pair.get(1), pair.get(0))));
        }
    }

    private static void addPairs(List<String> tags, Set<List<String>> ordered) {
        for (int i = 0; i < tags.size(); i++) {
            for (String earlier : tags.subList(0, i)) {
                ordered.add(List.of(earlier, tags.get(i)));
            }
        }
    }

    private static void change(Board board, Set<Event> seen, int step, Random random) {
        List<Task> tasks = board.tasks();
        if (tasks.isEmpty() || random.nextInt(3) == 0) {
            int at = random.nextInt(tasks.size() + 1);
            for (int i = random.nextInt(3); i >= 0; i--) {
                String id = step + "." + i;
                board.tags().add(at, id);
                tasks.add(at, new Task(id, "", 0));
                seen.add(new Event(step, Kind.INSERT, id));
            }
            return;
        }
        Task task = tasks.remove(random.nextInt(tasks.size()));
        Kind kind = random.nextBoolean() ? Kind.REMOVE : Kind.VOTE;
        seen.add(new Event(step, kind, task.id()));
        if (kind == Kind.REMOVE) {
            board.tags().remove(task.id());
        } else {
            tasks.add(random.nextInt(tasks.size() + 1), new Task(task.id(), "", task.votes() + 1));
        }
    }

    @Test
    void randomLists_withDuplicatesAndNulls_readBackAsWritten_andObeyTheMergeLaws() {
        List<Document> history = new ArrayList<>(List.of(Document.EMPTY));
        ReconcilerLaws.check(
                Document.RECONCILER,
                random -> {
                    Document stored = merge(
                            history.get(random.nextInt(history.size())), history.get(random.nextInt(history.size())));
                    Board next = new Board(
                            random.ints(random.nextInt(60), 0, 3)
                                    .mapToObj(n -> n == 0 ? null : "t" + n)
                                    .toList(),
                            random.nextInt(8) == 0
                                    ? null
                                    : random.ints(random.nextInt(6), 0, 6)
                                            .distinct()
                                            .mapToObj(n -> new Task("t" + n, "", random.nextInt(3)))
                                            .toList(),
                            List.of());
                    Document changed = writers.update(stored, NEW, old -> next);
                    assertThat(writers.read(changed, NEW)).isEqualTo(next);
                    if (history.size() < 30) {
                        history.add(random.nextInt(8) == 0 ? writers.stamp(changed.clear()) : changed);
                    }
                    return changed;
                },
                Document.CODEC,
                1,
                60);
    }

    @Test
    @Tag("deep")
    void equalPuts_afterDifferentEarlierPuts_countOnce() {
        Random random = new Random(1);
        Supplier<Board> boards = () -> new Board(
                random.ints(random.nextInt(7), 0, 3).mapToObj(n -> "t" + n).toList(), List.of(), List.of());
        for (int round = 0; round < 300; round++) {
            Document common = writers.put(Document.EMPTY, NEW, boards.get());
            Document ahead = writers.put(common, NEW, boards.get());
            Board state = boards.get();
            if (!state.equals(writers.read(common, NEW))) {
                Document merged = merge(writers.put(ahead, NEW, state), writers.put(common, NEW, state));

                assertThat(writers.read(merged, NEW).tags()).containsExactlyInAnyOrderElementsOf(state.tags());
            }
        }
    }
}
