package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Injects faults through the public API of the testkit. Our own simulations bypass it. */
class PublicFaultsTest {
    private static final Duration DELAY = Duration.ofMillis(200);
    private static final byte[] VALUE = {1};

    private final SimulatedCluster cluster = SimulatedCluster.start(
            1, 2, DynamoConfig.empty().with("storage.engine", "rocksdb").with("cluster.partitions", 4));

    @Test
    void pausedNodeOrCloggedLink_delaysAWrite() {
        assertThat(timeOfPut()).isLessThan(DELAY);
        cluster.pause("b", DELAY);
        assertThat(timeOfPut()).isGreaterThanOrEqualTo(DELAY);
        cluster.clog("a", "b", DELAY);
        assertThat(timeOfPut()).isGreaterThanOrEqualTo(DELAY);
    }

    @Test
    void slowNetworkOrDisk_delaysAWrite() {
        Duration twice = timeOfPut().multipliedBy(2);
        cluster.slow("b", 50);
        assertThat(timeOfPut()).isGreaterThan(twice);
        cluster.slow("b", 1);
        cluster.slowDisk("b", 100);
        assertThat(timeOfPut()).isGreaterThan(twice);
    }

    @Test
    void brokenLinkOrFullDisk_failsAWrite() {
        cluster.disconnect("a", "b");
        assertThatThrownBy(this::timeOfPut).isInstanceOf(DynamoException.class);
        cluster.reconnect("a", "b");
        assertThat(cluster.runUntil(() -> cluster.open("a").health().ready(), Duration.ofMinutes(1)))
                .isTrue();
        timeOfPut();

        cluster.fillDisk("b", true);
        assertThatThrownBy(this::timeOfPut).isInstanceOf(DynamoException.class);
    }

    @Test
    void snapshots_keepOnlyEarlierWrites_andWipingKeepsNone() {
        store().put("early", VALUE);
        cluster.ids().forEach(cluster::snapshotDisk);
        store().put("late", VALUE);
        for (String id : cluster.ids()) {
            cluster.acceptSnapshot(id, true);
            cluster.restoreDisk(id);
        }
        restart();
        assertThat(store().keys()).containsExactly("early");

        cluster.stop("a");
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.isRunning("a")).isFalse();
        restart();
        assertThat(store().get("early").value().orElseThrow()).isEqualTo(VALUE);

        cluster.ids().forEach(cluster::wipe);
        restart();
        assertThat(store().keys()).isEmpty();
    }

    private void restart() {
        cluster.endFaults();
        cluster.run(Duration.ofSeconds(30));
    }

    private Duration timeOfPut() {
        Duration before = cluster.now();
        store().put("k", VALUE, Option.w(2));
        return cluster.now().minus(before);
    }

    private Store<byte[]> store() {
        return cluster.open("a").store("values", Codec.bytes(), Reconciler.siblings());
    }
}
