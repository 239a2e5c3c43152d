package io.dynamo.api.document;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.ReconcilerLaws;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.DocumentHistory.Change;
import io.dynamo.api.document.DocumentHistory.Kind;
import io.dynamo.api.document.DocumentHistory.State;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class DocumentPropertyTest {
    private static final long SEED = Long.getLong("dynamo.seed", 20_070_014);
    private static final int HISTORIES = Integer.getInteger("dynamo.histories", 100);
    private static final int UPDATES = 40;

    @Test
    void merge_statesOfOneHistory_isAJoin() {
        for (long seed = SEED; seed < SEED + HISTORIES; seed++) {
            DocumentHistory history = new DocumentHistory(seed, UPDATES, seed % 4 < 2);
            ReconcilerLaws.check(Document.RECONCILER, random -> history.any().document(), Document.CODEC, seed, 10);
        }
    }

    @Test
    void anyMergeOfStates_showsWhatItsChangesSay() {
        for (long seed = SEED; seed < SEED + HISTORIES; seed++) {
            DocumentHistory history = new DocumentHistory(seed, UPDATES, true);
            for (State state : List.of(history.any(), history.any().merge(history.any()), history.all())) {
                for (String field : DocumentHistory.FIELDS) {
                    checkField(seed, history, state, field);
                }
                for (String item : DocumentHistory.ITEMS) {
                    checkItem(seed, history, state, item);
                }
            }
        }
    }

    @Test
    @Tag("deep")
    void anyMergeOfStates_existsIfNoDeleteHasSeenOneOfItsCreators() {
        for (long seed = SEED; seed < SEED + HISTORIES; seed++) {
            DocumentHistory history = new DocumentHistory(seed, UPDATES, false);
            for (State state : List.of(history.any(), history.any().merge(history.any()), history.all())) {
                List<Change> deletes = known(history, state, change -> change.kind() == Kind.DELETE);
                List<Change> creators = known(
                        history,
                        state,
                        change -> change.writesRoot() && deletes.stream().noneMatch(delete -> hasSeen(delete, change)));
                Document document = state.document();

                assertThat(document.exists()).as("seed %d", seed).isEqualTo(!creators.isEmpty());
                assertThat(document.exists() || document.children("").isEmpty()).isTrue();
            }
        }
    }

    @Test
    void decodedRoots_decideAsTheirDocumentsDo() {
        int overruled = 0;
        for (long seed = SEED; seed < SEED + HISTORIES; seed++) {
            DocumentHistory history = new DocumentHistory(seed, UPDATES, false);
            Document value = history.any().document();
            Document cleared = history.any().document().clear().stamp(new WriteId(seed, seed));

            for (Document document : List.of(value, cleared)) {
                assertThat(Document.exists(List.of(ByteBuffer.wrap(Document.CODEC.encode(document)))))
                        .isEqualTo(document.exists());
            }
            assertThat(root(value).isPutAfter(root(cleared))).isEqualTo(value.isPutAfter(cleared));
            assertThat(Document.RECONCILER.merge(root(value), root(cleared)).exists())
                    .isEqualTo(Document.RECONCILER.merge(value, cleared).exists());
            // However early its clock, a delete wins over the puts that it has seen.
            assertThat(value.isPutAfter(value.clear().stamp(new WriteId(1, seed))))
                    .isFalse();
            overruled += value.isPutAfter(cleared) ? 1 : 0;
        }
        assertThat(overruled).isPositive();
    }

    private static Document root(Document document) {
        return Document.decodeRoot(ByteBuffer.wrap(Document.CODEC.encode(document)));
    }

    private static List<Change> known(DocumentHistory history, State state, Predicate<Change> wanted) {
        return state.known().stream()
                .mapToObj(history.changes::get)
                .filter(wanted)
                .toList();
    }

    private static boolean hasSeen(Change later, Change earlier) {
        return later.seen().get(Long.numberOfTrailingZeros(earlier.amount()));
    }

    /** A removal may also take a change that it has missed, but only one that was compacted without the removal. */
    private static boolean mayBeTaken(Change change, List<Change> removals, State state) {
        return change.sinceMillis() < state.document().compactedMillis()
                && removals.stream()
                        .anyMatch(removal -> removal.sinceMillis() > change.sinceMillis() && !hasSeen(removal, change));
    }

    /** A field shows the latest of the values that no other change has seen. */
    private static void checkField(long seed, DocumentHistory history, State state, String field) {
        List<Change> changes = known(history, state, change -> change.replaces(field));
        List<Optional<String>> allowed = new ArrayList<>(List.of(Optional.empty()));
        changes.stream()
                .filter(set -> set.kind() == Kind.SET && changes.stream().noneMatch(other -> hasSeen(other, set)))
                .sorted(Comparator.comparingLong(Change::wallMillis))
                .forEach(set -> {
                    boolean hasLost = changes.stream()
                            .anyMatch(other -> other.kind() == Kind.SET && other.wallMillis() > set.wallMillis());
                    if (!hasLost || !mayBeTaken(set, changes, state)) {
                        allowed.clear();
                    }
                    allowed.add(Optional.of(Long.toString(set.amount())));
                });
        assertThat(state.document().get(field)).as("seed %d", seed).isIn(allowed);
    }

    /** An add is gone if a removal has seen it. Otherwise it counts once. */
    private static void checkItem(long seed, DocumentHistory history, State state, String item) {
        long must = 0;
        long may = 0;
        List<Change> removals = known(history, state, change -> change.replaces(item));
        for (Change add : known(
                history,
                state,
                change -> change.kind() == Kind.ADD && change.path().equals(item))) {
            if (removals.stream().noneMatch(removal -> (removal.amount() & add.amount()) != 0)) {
                may |= add.amount();
                must |= mayBeTaken(add, removals, state) ? 0 : add.amount();
            }
        }
        long sum = state.document().sum(item);
        assertThat(sum & ~may).as("seed %d: removed adds that count", seed).isZero();
        assertThat(must & ~sum).as("seed %d: lost adds", seed).isZero();
    }
}
