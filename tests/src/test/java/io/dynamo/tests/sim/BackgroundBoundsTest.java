package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Reconciler;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node bounds the background work that it has in flight, however many lanes it has. */
@Tag("nightly")
class BackgroundBoundsTest {

    private static final int LANES = 64;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final VirtualCluster cluster = new VirtualCluster(
            1,
            SimulationProfile.calm().with(new SimulationProfile.Shape(2, 1, 1, 1, LANES, true, 0)),
            DynamoConfig.empty().with("storage.engine", "rocksdb").with("quorum.n", 1),
            false);
    private int inFlight;
    private int inFlightMax;

    @BeforeEach
    void settle() {
        assertThat(cluster.settle()).isTrue();
    }

    /** Leaves a hint on a for about half of the keys. */
    private void fillWithoutB(int keys) {
        cluster.crash("b");
        cluster.open("a")
                .store("notes", Codec.utf8(), Reconciler.siblings())
                .putAll(IntStream.range(0, keys).mapToObj(key -> Map.entry("k" + key, "v")));
    }

    private void countRecordsInFlight() {
        cluster.network().tap((from, to, frame) -> {
            Message message = MessageFrame.open(frame).message();
            inFlight += message instanceof PutReplicaRequest ? 1 : 0;
            inFlight -= message instanceof PutReplicaResponse ? 1 : 0;
            inFlightMax = Math.max(inFlightMax, inFlight);
        });
    }

    private long hints() {
        return cluster.core("a").hints().count();
    }

    @Test
    void handoff_toASlowDisk_hasAtMost256RecordsInFlight() {
        fillWithoutB(4_000);
        countRecordsInFlight();
        cluster.slowDisk("b", 20);
        cluster.restart("b");

        assertThat(cluster.runUntil(() -> hints() == 0, LIMIT)).isTrue();
        assertThat(inFlightMax).isBetween(LANES, 256);
    }

    @Test
    void recount_afterARestart_readsAtMost4096HintsAtOnce() {
        fillWithoutB(10_000);
        long stored = hints();
        cluster.crash("a");
        cluster.restart("a");

        assertThat(cluster.runUntil(() -> cluster.core("a") != null, LIMIT)).isTrue();
        assertThat(hints()).isBetween(1L, 4_096L);
        assertThat(cluster.runUntil(() -> hints() == stored, LIMIT)).isTrue();
    }
}
