package io.dynamo.tests.check;

import io.dynamo.tests.check.WriteEvent.Outcome;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;

/** Builds the history of the key {@code k} on three nodes by hand. */
abstract class HistoryFixture {

    final History history = new History();

    @BeforeEach
    void siblingsOnThreeNodes() {
        promise(2, 2, false);
    }

    void promise(int r, int w, boolean lastWriteOnly) {
        history.promise("k", new History.Rules(3, r, w, lastWriteOnly, List.of("a", "b", "c")));
        history.promise("other", new History.Rules(3, r, w, lastWriteOnly, List.of("a", "b", "c")));
    }

    static ReadEvent seen(long nanos, Integer... values) {
        return seenBy(List.of("b", "c"), nanos, values);
    }

    static ReadEvent seenBy(List<String> answered, long nanos, Integer... values) {
        return new ReadEvent(
                "k",
                List.of(values),
                new TreeSet<>(),
                new TreeSet<>(),
                nanos,
                nanos + 1,
                "c1",
                answered,
                new TreeSet<>());
    }

    WriteEvent put(Outcome outcome, int... seen) {
        return begin(false, outcome, seen);
    }

    WriteEvent delete(Outcome outcome, int... seen) {
        return begin(true, outcome, seen);
    }

    private WriteEvent begin(boolean isDelete, Outcome outcome, int... seen) {
        TreeSet<Integer> all = new TreeSet<>(Arrays.stream(seen).boxed().toList());
        WriteEvent write = history.begin("k", isDelete, "c1", 0, all);
        write.answered(outcome, 4, "");
        write.acknowledgedBy(List.of("a", "b"), 3);
        return write;
    }

    void end(List<Integer> values, int... deletes) {
        TreeSet<Integer> all = new TreeSet<>(Arrays.stream(deletes).boxed().toList());
        history.end(new ReadEvent("k", values, all, new TreeSet<>(), 100, 100, "the end", List.of(), new TreeSet<>()));
    }
}
