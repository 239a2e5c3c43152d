package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.core.link.PeerLink;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restarts all nodes of a cluster without disks, one after the other, under load. The next one is stopped as soon as
 * the restarted one is ready: nothing may be lost or refused.
 */
class RollingRestartTest {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration STEP = Duration.ofMillis(50);
    private static final SimulationProfile.Disk MEMORY =
            new SimulationProfile.Disk(Duration.ofNanos(100), Duration.ofNanos(1_000), 0, 0, 0, 0);
    private static final int KEYS = 60;
    private static final int ROUNDS = 1;

    private final List<String> acknowledged = new ArrayList<>();
    private final List<String> refused = new ArrayList<>();
    private int writes;
    private boolean isLoaded = true;

    @ParameterizedTest
    @CsvSource({"3, 1", "3, 2", "4, 3", "5, 4", "5, 5", "7, 6"})
    @Tag("nightly")
    void nodesWithoutDisks_restartedWhenReady_loseNothing(int nodes, long seed) {
        SimulationProfile calm = SimulationProfile.calm();
        SimulationProfile.Shape shape = calm.shape();
        VirtualCluster cluster = new VirtualCluster(
                seed,
                calm.with(new SimulationProfile.Shape(
                                nodes, 3, 2, 2, shape.lanes(), shape.synced(), shape.repairSample()))
                        .with(MEMORY));
        assertThat(cluster.settle()).isTrue();
        List<String> stopped = new ArrayList<>();
        load(cluster, stopped);
        cluster.runUntil(() -> acknowledged.size() >= KEYS, LIMIT);

        for (int round = 0; round < ROUNDS; round++) {
            for (String id : cluster.ids()) {
                stopped.add(id);
                cluster.run(Duration.ofSeconds(2)); // clients go to other nodes before it stops
                cluster.wipe(id);
                cluster.restart(id);
                assertThat(cluster.runUntil(() -> isReady(cluster.node(id)), LIMIT))
                        .as("%s is ready", id)
                        .isTrue();
                stopped.clear();
            }
        }
        isLoaded = false;
        cluster.run(Duration.ofSeconds(5));

        assertThat(refused).isEmpty();
        for (String id : cluster.ids()) {
            for (String key : acknowledged) {
                assertThat(cluster.await(store(cluster, id).get(key), LIMIT).siblings())
                        .as("%s at %s", key, id)
                        .containsExactly(key);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void nodeRestartedAtOnce_isReadyOnlyWhenTheOthersKnowItsNewSession(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, SimulationProfile.calm());
        assertThat(cluster.settle()).isTrue();
        cluster.run(Duration.ofSeconds(2));

        cluster.crash("c");
        cluster.restart("c");
        assertThat(cluster.runUntil(() -> isReady(cluster.node("c")), LIMIT)).isTrue();

        assertThat(List.of("a", "b"))
                .extracting(id -> ((PeerLink) cluster.core(id).membership().peer("c")).incarnationId())
                .containsOnly(cluster.core("c").membership().incarnationId());
    }

    private static boolean isReady(DynamoNode node) {
        return node != null && node.health().ready();
    }

    /** Writes and reads a key through each node in turn, except one that is about to stop. */
    private void load(VirtualCluster cluster, List<String> stopped) {
        if (!isLoaded) {
            return;
        }
        List<String> others = new ArrayList<>(cluster.ids());
        others.removeAll(stopped);
        String id = others.get(writes % others.size());
        String key = "k" + writes++;
        AsyncStore<String> store = store(cluster, id);
        CompletableFuture<?> done = store.put(key, key, Context.none())
                .thenCompose(written -> store.get(key))
                .toCompletableFuture();
        var unused = done.whenComplete((read, failure) -> {
            if (failure == null) {
                acknowledged.add(key);
            } else {
                refused.add(key + " at " + id + ": " + failure);
            }
        });
        cluster.after(STEP, () -> load(cluster, stopped));
    }

    private static AsyncStore<String> store(VirtualCluster cluster, String id) {
        return cluster.node(id)
                .store("notes", Codec.utf8(), Reconciler.siblings())
                .async();
    }
}
