package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that every reader treats a document without a root as a missing key, with or without a tombstone. */
class AbsentDocumentTest {
    record Note(String text) {}

    private static final Note NOTE = new Note("hello");
    private static final String KEY = "{g}a";
    private static final String OTHER = "{g}b";
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 3, DynamoConfig.empty().with("cluster.partitions", 4));
    private final Records<Note> notes = Records.open(cluster.open("a"), "notes", new Note(""));
    private final Store<Document> documents = cluster.open("b").store("notes", Document.CODEC, Document.RECONCILER);

    /** The ways in which a stored record loses its root while its key still has a value. */
    enum Loss {
        PUT_OF_AN_EMPTY_DOCUMENT(test -> test.documents.put(KEY, Document.EMPTY)),
        DELETE_BESIDE_AN_EDIT(test -> test.editBeside(KEY, () -> test.documents.delete(KEY))),
        TWO_CREATORS_DELETED_SEPARATELY(AbsentDocumentTest::deleteTwoCreators);

        final Consumer<AbsentDocumentTest> action;

        Loss(Consumer<AbsentDocumentTest> action) {
            this.action = action;
        }
    }

    /** Leaves two siblings and no tombstone. Each has the root of one creator, and has removed that of the other. */
    private void deleteTwoCreators() {
        var read = documents.get(KEY);
        Document first = read.value().orElseThrow();
        Document second = stamped(Document.EMPTY.set("/text", "\"second\""), 1);
        Context seen = read.context();
        documents.put(KEY, Document.RECONCILER.merge(second, stamped(first.clear(), 2)), seen);
        documents.put(KEY, Document.RECONCILER.merge(first, stamped(second.clear(), 3)), seen);
    }

    @Test
    void update_thatLeavesNoRoot_isADelete() {
        notes.put(KEY, NOTE);
        editBeside(KEY, () -> {
            documents.update(KEY, same -> Optional.of(Document.EMPTY));
            assertThat(documents.keys()).isEmpty();
        });

        assertThat(notes.get(KEY)).isEmpty();
    }

    private void editBeside(String key, Runnable others) {
        LateEdit.beside(others, cluster.node("a"), "notes", key, new Note(""), _ -> new Note("edited"));
    }

    private Document stamped(Document changed, int writer) {
        return changed.stamp(new WriteId(cluster.clock().millis(), writer));
    }

    private void lose(Loss loss) {
        notes.put(KEY, NOTE);
        loss.action.accept(this);
        assertThat(documents.keys()).doesNotContain(KEY);
    }

    @ParameterizedTest
    @EnumSource
    void reads_findNoRecord(Loss loss) {
        notes.put(OTHER, NOTE);
        List<Runnable> reads = List.of(
                () -> assertThat(notes.get(KEY)).isEmpty(),
                () -> assertThat(notes.getAll(List.of(KEY, OTHER))).containsOnlyKeys(OTHER),
                () -> assertThat(notes.scan("")).containsExactly(Map.entry(OTHER, NOTE)),
                () -> assertThat(cluster.await(notes.async().scan("{g}", 1), PAUSE))
                        .containsExactly(Map.entry(OTHER, NOTE)));

        for (Runnable read : reads) {
            lose(loss);
            read.run();
            cluster.run(PAUSE);
            assertThat(documents.keys()).containsExactly(OTHER);
        }
    }

    @ParameterizedTest
    @EnumSource
    void keys_onSettledReplicas_listOnlyWhatGetFinds(Loss loss) {
        notes.put(OTHER, NOTE);
        editBeside(OTHER, () -> {
            documents.delete(OTHER);
            documents.update(OTHER, none -> Optional.of(Document.EMPTY.set("/text", "\"again\"")));
        });
        lose(loss);
        cluster.run(PAUSE);
        assertThat(documents.keys()).containsExactly(OTHER);
        assertThat(cluster.await(documents.async().keys(), PAUSE)).containsExactly(OTHER);
    }

    @Test
    void keys_ofAGroupOfSeveralPages_omitDeletedAndExpiredRecords() {
        List<String> kept = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            String key = "{g}" + i;
            notes.put(key, NOTE);
            switch (i % 3) {
                case 0 -> editBeside(key, () -> documents.delete(key));
                case 1 -> documents.update(key, old -> old, Option.expiresAfter(PAUSE));
                default -> kept.add(key);
            }
        }
        cluster.run(PAUSE.multipliedBy(2));

        assertThat(documents.keys()).containsExactlyInAnyOrderElementsOf(kept);
        assertThat(notes.scan("{g}").map(Map.Entry::getKey)).containsExactlyInAnyOrderElementsOf(kept);
    }

    @ParameterizedTest
    @EnumSource
    void watches_reportTheLossOnce_andNotTheErasure(Loss loss) {
        List<Optional<Note>> ofKey = new ArrayList<>();
        List<Optional<Note>> ofGroup = new ArrayList<>();
        notes.put(KEY, NOTE);
        List<Watch> watches =
                List.of(notes.watch(KEY, ofKey::add), notes.watchGroup("{g}", (key, note) -> ofGroup.add(note)));

        lose(loss);
        cluster.run(PAUSE);
        assertThat(notes.get(KEY)).isEmpty();
        cluster.run(PAUSE);

        assertThat(List.of(ofKey, ofGroup))
                .allSatisfy(
                        seen -> assertThat(seen).filteredOn(Optional::isEmpty).hasSize(1))
                .allSatisfy(seen -> assertThat(seen.get(seen.size() - 1)).isEmpty());
        watches.forEach(Watch::close);
    }

    @ParameterizedTest
    @EnumSource
    void watches_thatStartAfterTheLoss_findNoRecord(Loss loss) {
        List<Optional<Note>> ofKey = new ArrayList<>();
        List<String> ofGroup = new ArrayList<>();
        lose(loss);

        List<Watch> watches =
                List.of(notes.watch(KEY, ofKey::add), notes.watchGroup("{g}", (key, note) -> ofGroup.add(key)));
        cluster.run(PAUSE);

        assertThat(ofKey).containsExactly(Optional.empty());
        assertThat(ofGroup).isEmpty();
        watches.forEach(Watch::close);
    }
}
