package io.dynamo.api.document;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.ReconcilerLaws;
import io.dynamo.api.document.DocumentHistory.Change;
import io.dynamo.api.document.DocumentHistory.Kind;
import io.dynamo.api.document.DocumentHistory.State;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DocumentPropertyTest {
    private static final long SEED = Long.getLong("dynamo.seed", 20_070_014);
    private static final int HISTORIES = Integer.getInteger("dynamo.histories", 100);
    private static final int UPDATES = 40;

    @Test
    void merge_statesOfOneHistory_isAJoin() {
        for (long seed = SEED; seed < SEED + HISTORIES; seed++) {
            DocumentHistory history = new DocumentHistory(seed, UPDATES);
            ReconcilerLaws.check(Document.RECONCILER, random -> history.any().document(), Document.CODEC, seed, 10);
        }
    }

    @Test
    void anyMergeOfStates_showsWhatItsChangesSay() {
        for (long seed = SEED; seed < SEED + HISTORIES; seed++) {
            DocumentHistory history = new DocumentHistory(seed, UPDATES);
            for (State state : List.of(history.any(), history.any().merge(history.any()), history.all())) {
                List<Change> known =
                        state.known().stream().mapToObj(history.changes::get).toList();
                long likes = state.known().stream()
                        .mapToLong(number -> -(1L << number))
                        .sum();

                assertThat(state.document().sum("/likes")).as("seed %d", seed).isEqualTo(likes);
                for (String field : DocumentHistory.FIELDS) {
                    assertThat(state.document().get(field)).as("seed %d", seed).isEqualTo(lastValue(known, field));
                }
                for (String item : DocumentHistory.ITEMS) {
                    checkItem(
                            seed,
                            state.document().sum(item),
                            known.stream()
                                    .filter(change -> change.path().equals(item))
                                    .toList());
                }
            }
        }
    }

    private static Optional<String> lastValue(List<Change> known, String field) {
        return known.stream()
                .filter(change -> change.path().equals(field))
                .reduce((earlier, later) -> later)
                .filter(last -> last.kind() == Kind.SET)
                .map(last -> Long.toString(last.amount()));
    }

    /** An add is gone if a removal has seen it, and stays unless a removal came later. */
    private static void checkItem(long seed, long sum, List<Change> changes) {
        long must = 0;
        long may = 0;
        List<Change> removals =
                changes.stream().filter(change -> change.kind() == Kind.REMOVE).toList();
        for (Change add : changes) {
            if (add.kind() == Kind.ADD
                    && removals.stream().noneMatch(removal -> (removal.amount() & add.amount()) != 0)) {
                may |= add.amount();
                must |= removals.stream().allMatch(removal -> removal.millis() <= add.millis()) ? add.amount() : 0;
            }
        }
        assertThat(sum & ~may).as("seed %d: removed adds that count", seed).isZero();
        assertThat(must & ~sum).as("seed %d: lost adds", seed).isZero();
    }
}
