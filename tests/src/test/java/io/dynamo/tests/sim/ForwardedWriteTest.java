package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.WriteResult;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.SimulationProfile.Shape;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testsupport.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A forwarded write takes effect once, however late its copies arrive (traps T31). The coordinator or its link is
 * paused, while another coordinator executes the write and its value is replaced or deleted.
 */
class ForwardedWriteTest {

    private static final Duration SOON = Duration.ofSeconds(20);
    private static final int SEEDS = Tier.size(1, 4);
    private static final Shape ONE_PRIMARY = new Shape(2, 1, 1, 1, 1, true, 0);

    @ParameterizedTest
    @CsvSource({
        "things, 1, 500",
        "things, 2, 500",
        "things, 1, 9000",
        "latest, 1, 500",
        "latest, 2, 500",
        "latest, 1, 9000",
    })
    @Tag("deep")
    @Tag("nightly")
    void pausedCoordinator_resurrectsNoReplacedValue(String store, int w, int millis) {
        assertTakesEffectOnce(
                store, w, (cluster, client, primary) -> cluster.pause(primary, Duration.ofMillis(millis)));
    }

    @ParameterizedTest
    @CsvSource({"things, 1, 500", "things, 2, 1500", "latest, 1, 500", "latest, 2, 1500"})
    @Tag("deep")
    @Tag("nightly")
    void lateFrame_resurrectsNoReplacedValue(String store, int w, int millis) {
        assertTakesEffectOnce(
                store, w, (cluster, client, primary) -> cluster.clog(client, primary, Duration.ofMillis(millis)));
    }

    @ParameterizedTest
    @CsvSource({"things, 1", "things, 2", "latest, 1", "latest, 2"})
    @Tag("deep")
    @Tag("nightly")
    void isolatedCoordinator_resurrectsNoReplacedValue(String store, int w) {
        assertTakesEffectOnce(store, w, (cluster, client, primary) -> {
            for (String other : cluster.ids()) {
                if (!other.equals(primary)) {
                    cluster.disconnect(primary, other);
                }
            }
            cluster.after(Duration.ofSeconds(30), cluster::reconnectAll);
        });
    }

    /** The late copy has the timestamp of the write, not of the moment when its coordinator woke. */
    @Test
    @Tag("deep")
    @Tag("nightly")
    void lateCopy_doesNotWinOverANewerBlindWrite() {
        Shape shape = new Shape(5, 3, 2, 2, 4, true, 0);
        List<String> primaries = FirstPrimaries.of(shape, VirtualCluster.LWW_STORE, "k");
        for (int seed = 0; seed < SEEDS; seed++) {
            for (int place = 0; place < 3; place++) {
                VirtualCluster cluster =
                        new VirtualCluster(seed, SimulationProfile.calm().with(shape));
                cluster.settle();
                List<String> others = new ArrayList<>(cluster.ids());
                others.removeAll(primaries);
                cluster.pause(primaries.get(place), Duration.ofSeconds(2));
                cluster.await(lastWriteWins(cluster, others.get(0)).put("k", "old", Context.none()), SOON);
                String next = primaries.get((place + 1) % 3);
                cluster.await(lastWriteWins(cluster, next).put("k", "new", Context.none()), SOON);
                cluster.run(Duration.ofSeconds(60));

                ReadResult<String> read =
                        cluster.await(lastWriteWins(cluster, primaries.get(0)).get("k", Option.r(3)), SOON);
                assertThat(read.value()).as("seed %d, primary %d", seed, place).contains("new");
            }
        }
    }

    /**
     * The primary is out of reach when the value is replaced, so only the write result can say that the retry is replaced too.
     */
    @Test
    void lateSuccess_whileTheSenderRetriesTheWrite_givesAWriteResultThatReplacesTheRetry() {
        VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm().with(ONE_PRIMARY));
        AsyncStore<String> sender = senderWithLateAnswer(cluster);

        WriteResult old =
                cluster.await(sender.put("k", "old", Context.none(), Option.timeout(Duration.ofSeconds(2))), SOON);
        cluster.run(Duration.ofSeconds(2));
        cluster.await(sender.put("k", "new", old.context()), SOON);

        assertThat(cluster.await(sender.get("k", Option.pr(0)), SOON).siblings())
                .containsExactly("new");
    }

    @Test
    void lateSuccess_countsIfTheSendersOwnAttemptFails() {
        VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm().with(ONE_PRIMARY));
        AsyncStore<String> sender = senderWithLateAnswer(cluster);
        cluster.after(Duration.ofMillis(650), () -> cluster.ids().forEach(id -> cluster.fillDisk(id, true)));

        cluster.await(sender.put("k", "old", Context.none(), Option.timeout(Duration.ofSeconds(2))), SOON);

        cluster.heal();
        cluster.run(SOON);
        assertThat(cluster.await(sender.get("k"), SOON).siblings()).containsExactly("old");
    }

    @Test
    void coordinatorThatRestartsWithoutTheWrite_doesNotMintItAgain() {
        Shape shape = new Shape(4, 3, 2, 2, 1, true, 0);
        VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm().with(shape));
        cluster.settle();
        List<String> others = new ArrayList<>(cluster.ids());
        others.removeAll(FirstPrimaries.of(shape, VirtualCluster.SIBLINGS_STORE, "k"));
        AsyncStore<String> sender = store(cluster, others.get(0), VirtualCluster.SIBLINGS_STORE);
        List<String> writers = new ArrayList<>();
        cluster.tapDisks((id, batch) -> {
            if (batch.changes().stream().anyMatch(change -> change.space() == KeySpace.RECORDS)) {
                if (writers.isEmpty()) {
                    cluster.fillDisk(id, true);
                    cluster.disconnect(id, others.get(0));
                }
                writers.add(id);
            }
        });

        // The other primaries get the write, but neither the coordinator's disk nor the sender learns of it.
        var old = sender.put("k", "old", Context.none(), Option.timeout(SOON));
        cluster.run(Duration.ofMillis(100));
        String coordinator = writers.get(0);
        cluster.crash(coordinator);
        cluster.fillDisk(coordinator, false);
        cluster.reconnectAll();
        AsyncStore<String> primary = store(cluster, writers.get(1), VirtualCluster.SIBLINGS_STORE);
        ReadResult<String> read = cluster.await(primary.get("k"), SOON);
        cluster.await(primary.put("k", "new", read.context()), SOON);
        cluster.restart(coordinator);
        cluster.await(old, SOON);

        assertThat(cluster.await(primary.get("k", Option.r(3)), SOON).siblings())
                .containsExactly("new");
    }

    /** The primary gets the next write, and nothing after it. Its answer comes 100 ms after the sender has taken over. */
    private static AsyncStore<String> senderWithLateAnswer(VirtualCluster cluster) {
        cluster.settle();
        String primary = FirstPrimaries.of(ONE_PRIMARY, VirtualCluster.SIBLINGS_STORE, "k")
                .get(0);
        String sender = primary.equals("a") ? "b" : "a";
        cluster.clog(primary, sender, Duration.ofMillis(600));
        cluster.after(Duration.ofMillis(100), () -> cluster.clog(sender, primary, Duration.ofSeconds(10)));
        return store(cluster, sender, VirtualCluster.SIBLINGS_STORE);
    }

    private static AsyncStore<String> lastWriteWins(VirtualCluster cluster, String id) {
        DynamoNode node = Objects.requireNonNull(cluster.node(id));
        return node.store(VirtualCluster.LWW_STORE, Codec.utf8(), Reconciler.<String>lastWriteWins())
                .async();
    }

    /** Injects a fault into the link or the node that a write is forwarded to. */
    private interface Fault {
        void strike(VirtualCluster cluster, String client, String primary);
    }

    private static void assertTakesEffectOnce(String store, int w, Fault fault) {
        for (int seed = 0; seed < SEEDS; seed++) {
            for (int place = 0; place < 3; place++) {
                for (boolean isDelete : new boolean[] {false, true}) {
                    List<String> found = replaced(seed, place, isDelete, store, w, fault);
                    assertThat(found)
                            .as("seed %d, primary %d, deleted %s", seed, place, isDelete)
                            .isEqualTo(isDelete ? List.of() : List.of("new"));
                }
            }
        }
    }

    /** Writes a value through a non-primary, replaces it, and reads it after all faults have ended. */
    private static List<String> replaced(int seed, int place, boolean isDelete, String store, int w, Fault fault) {
        Shape shape = new Shape(5, 3, w, w, 4, true, 0);
        VirtualCluster cluster =
                new VirtualCluster(seed, SimulationProfile.calm().with(shape));
        cluster.settle();
        List<String> primaries = FirstPrimaries.of(shape, store, "k");
        List<String> others = new ArrayList<>(cluster.ids());
        others.removeAll(primaries);
        fault.strike(cluster, others.get(0), primaries.get(place));
        AsyncStore<String> client = store(cluster, others.get(0), store);
        WriteResult old = cluster.await(client.put("k", "old", Context.none()), SOON);
        // Where the last write wins, the next write need not have seen this one.
        Context seen = store.equals(VirtualCluster.LWW_STORE) ? Context.none() : old.context();
        cluster.await(isDelete ? client.delete("k", seen) : client.put("k", "new", seen), SOON);
        cluster.run(Duration.ofSeconds(60));
        return cluster.await(store(cluster, primaries.get(0), store).get("k", Option.r(3)), SOON)
                .siblings();
    }

    private static AsyncStore<String> store(VirtualCluster cluster, String id, String name) {
        Reconciler<String> reconciler =
                name.equals(VirtualCluster.LWW_STORE) ? Reconciler.lastWriteWins() : Reconciler.siblings();
        DynamoNode node = Objects.requireNonNull(cluster.node(id));
        return node.store(name, Codec.utf8(), reconciler).async();
    }
}
