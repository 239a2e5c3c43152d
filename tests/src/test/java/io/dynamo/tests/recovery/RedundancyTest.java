package io.dynamo.tests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A write that a node has lost has two copies again before any node is ready. Regular anti-entropy is off. */
class RedundancyTest {

    private static final String KEY = "k";
    private static final Duration A_WHILE = Duration.ofSeconds(30);

    private final TestCluster cluster = TestCluster.of(4, "quorum.n", "2", "cluster.partitions", "8");
    private final String primary = cluster.preferenceList(KEY).get(0);
    private final String otherPrimary = cluster.preferenceList(KEY).get(1);
    private final String fallback = cluster.preferenceList(KEY).get(2);

    /** The other primary misses the write, but keeps its links. */
    @BeforeEach
    void writeToOnePrimaryAndAFallback() {
        cluster.network.lose(message -> message.touches(otherPrimary)
                && (message.is(PutReplicaRequest.class) || message.is(CompareRecordRequest.class)));
        assertThat(cluster.text(primary).put(KEY, "one", Context.none()).hinted())
                .hasSize(1);
        cluster.time.run(A_WHILE);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void fallbackLosesItsHint_noNodeIsReadyUntilThePrimariesHaveCompared() {
        cluster.restartEmpty(fallback);
        cluster.time.run(A_WHILE);
        assertThat(cluster.core(fallback).nodeHealth().recoveryProgress()).isEmpty();
        assertThat(readyNodes()).isEmpty();

        cluster.network.heal();

        assertBothPrimariesHaveTheWriteOnceReady();
    }

    @Test
    void primaryLosesItsCopy_hintArrivesAfterItsRecovery_primariesCompareAgain() {
        cluster.restartEmpty(primary);
        cluster.time.run(A_WHILE);
        assertThat(cluster.core(primary).nodeHealth().recoveryProgress()).isEmpty();
        assertThat(readyNodes()).isEmpty();

        cluster.network.heal();

        assertBothPrimariesHaveTheWriteOnceReady();
    }

    private void assertBothPrimariesHaveTheWriteOnceReady() {
        cluster.time.runUntil(() -> !readyNodes().isEmpty(), A_WHILE);
        assertThat(readyNodes()).isNotEmpty();
        assertThat(cluster.engine(primary).entries(KeySpace.RECORDS)).hasSize(1);
        assertThat(cluster.engine(otherPrimary).entries(KeySpace.RECORDS)).hasSize(1);
    }

    private List<String> readyNodes() {
        return cluster.preferenceList(KEY).stream()
                .filter(id -> cluster.node(id).health().ready())
                .toList();
    }
}
