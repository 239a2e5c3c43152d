package io.dynamo.tests.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.StorageFailedException;
import io.dynamo.api.Store;
import io.dynamo.api.WriteResult;
import io.dynamo.tests.repository.PatientNodes;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A full node accepts writes that shrink its data, and other primaries accept the rest (Dynamo §2, always writeable). */
class FullStorageTest {

    @ParameterizedTest
    @CsvSource({"1, 20", "1, 100", "3, 20", "3, 100"})
    @Tag("deep")
    void fullMemory_acceptsDeletesAndSmallerValues(int nodes, int size) {
        try (LocalCluster cluster =
                PatientNodes.local(nodes, DynamoConfig.empty().with("storage.memory.max-bytes", "256KiB"))) {
            Store<String> store = cluster.node("a").store("t", Codec.utf8(), Reconciler.siblings());
            int stored = fill(store, size);

            store.put("50", "x", store.get("50").context());
            assertThat(store.get("50").value()).contains("x");
            for (int i = 0; i < stored; i++) {
                store.delete("" + i, store.get("" + i).context());
                assertThat(store.get("" + i).value()).isEmpty();
            }
            assertThat(cluster.node("a").health().live()).isTrue();
        }
    }

    /** Puts values until one is refused, and returns how many are stored. */
    private static int fill(Store<String> store, int size) {
        int[] stored = {0};
        assertThatThrownBy(() -> {
                    for (; ; stored[0]++) {
                        store.put("" + stored[0], "x".repeat(size), Context.none());
                    }
                })
                .isInstanceOfSatisfying(
                        DynamoException.class,
                        refusal -> assertThat(refusal.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                .hasMessageContaining("delete something");
        return stored[0];
    }

    @Test
    void fullMemory_lastWriteWins_acceptsSmallerBlindPuts() {
        DynamoConfig config = DynamoConfig.empty().with("storage.memory.max-bytes", "256KiB");
        try (LocalCluster cluster = PatientNodes.local(1, config)) {
            Store<String> store = cluster.node("a").store("t", Codec.utf8(), Reconciler.lastWriteWins());
            fill(store, 100);

            store.put("50", "x", Context.none());

            assertThat(store.get("50").value()).contains("x");
        }
    }

    @Test
    void primaryThatCannotWrite_letsOtherPrimariesTakeTheWrite() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.engine("a").failsWrites = true;
            cluster.text("a").put("first", "acknowledged by b and c, ends the incarnation of a", Context.none());
            cluster.time.run(Duration.ofSeconds(2));

            cluster.text("a").put("k", "one", Context.none());

            assertThat(cluster.text("b").get("k").value()).contains("one");
        }
    }

    @Test
    void primariesThatCannotWrite_letAFallbackTakeTheWrite() {
        try (TestCluster cluster = TestCluster.of(5)) {
            List<String> primaries = cluster.preferenceList("k").subList(0, 3);
            endIncarnations(cluster, primaries);

            WriteResult written = cluster.text(primaries.get(0)).put("k", "one", Context.none());

            assertThat(primaries).doesNotContain(written.coordinator());
            primaries.forEach(id -> cluster.engine(id).failsWrites = false);
            cluster.time.run(Duration.ofSeconds(10));
            assertThat(cluster.text(primaries.get(1)).get("k").value()).contains("one");
        }
    }

    @Test
    void nonPrimaryThatCannotWriteEither_letsAFurtherFallbackTakeTheWrite() {
        try (TestCluster cluster = TestCluster.of(6)) {
            List<String> list = cluster.preferenceList("k");
            endIncarnations(cluster, list.subList(0, 4));

            WriteResult written = cluster.text(list.get(3)).put("k", "one", Context.none());

            assertThat(list.subList(4, 6)).contains(written.coordinator());
        }
    }

    @Test
    void allStorageFailing_isReportedAsAStorageFailure() {
        try (TestCluster cluster = TestCluster.of(5)) {
            endIncarnations(cluster, cluster.preferenceList("k"));

            assertThatThrownBy(() -> cluster.text("a").put("k", "one", Context.none()))
                    .isInstanceOfSatisfying(
                            StorageFailedException.class,
                            refusal -> assertThat(refusal.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                    .hasMessageContaining("accepts no writes");
        }
    }

    /** Lets each node fail to store a write that it mints: it mints no more until its disk is repaired. */
    private static void endIncarnations(TestCluster cluster, List<String> ids) {
        ids.forEach(id -> cluster.engine(id).failsWrites = true);
        for (String id : ids) {
            assertThatCode(() -> cluster.text(id).put(cluster.keyOn(id, 3), "x", Context.none(), Option.w(1)))
                    .satisfiesAnyOf(
                            failure -> assertThat(failure).isNull(),
                            failure -> assertThat(failure).isInstanceOf(DynamoException.class));
        }
        cluster.time.run(Duration.ofSeconds(2));
    }

    @Test
    void onlyPrimaryThatCannotWrite_saysWhy() {
        try (TestCluster cluster = TestCluster.of(1)) {
            cluster.engine("a").failsWrites = true;
            cluster.time.run(Duration.ofSeconds(1));
            assertThatThrownBy(() -> cluster.text("a").put("first", "x", Context.none()))
                    .isInstanceOf(DynamoException.class);

            assertThatThrownBy(() -> cluster.text("a").put("k", "one", Context.none()))
                    .isInstanceOf(StorageFailedException.class)
                    .hasMessageContaining("accepts no writes");
        }
    }
}
