package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.testsupport.FreePorts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster on gRPC grows and shrinks while it is written to. */
@Timeout(120)
class GrowingIT {

    private static final int KEYS = 100;
    private static final Duration SETTLED = Duration.ofSeconds(30);

    /** Writes rising numbers to its own keys, through one node, and remembers what was acknowledged. */
    private static final class Writer extends Thread {
        private final String name;
        private final Store<String> store;
        private final Random random = new Random(1);
        private final Map<String, Integer> acknowledged = new TreeMap<>();
        private final Map<String, Context> seen = new TreeMap<>();
        private final AtomicInteger writes = new AtomicInteger();
        private final AtomicInteger errors = new AtomicInteger();
        private volatile boolean isStopped;

        Writer(DynamoNode node) {
            super("writer-" + node.id());
            name = node.id();
            store = store(node);
            start();
        }

        @Override
        public void run() {
            for (int number = 1; !isStopped; number++) {
                String key = name + random.nextInt(KEYS);
                synchronized (this) {
                    try {
                        Context before = seen.getOrDefault(key, Context.none());
                        seen.put(key, store.put(key, "" + number, before).context());
                        acknowledged.put(key, number);
                    } catch (DynamoException e) {
                        errors.incrementAndGet();
                        System.out.println(getName() + ": " + e);
                    }
                }
                writes.incrementAndGet();
            }
        }

        /** Returns the number of keys whose last acknowledged value, or a later one, is not read through a node. */
        long lostAt(DynamoNode node) {
            Store<String> reader = store(node);
            return snapshot().entrySet().stream()
                    .filter(key -> reader.get(key.getKey()).siblings().stream()
                            .noneMatch(value -> Integer.parseInt(value) >= key.getValue()))
                    .count();
        }

        private synchronized Map<String, Integer> snapshot() {
            return new TreeMap<>(acknowledged);
        }

        void end() throws InterruptedException {
            isStopped = true;
            join();
        }
    }

    private static Store<String> store(DynamoNode node) {
        return node.store("notes", Codec.utf8(), Reconciler.siblings());
    }

    private static DynamoNode join(String id, String seed, String... keysAndValues) {
        DynamoConfig config = DynamoConfig.of(Map.of(
                "node.id",
                id,
                "transport.type",
                "grpc",
                "transport.grpc.port",
                "" + FreePorts.inARow(1),
                "storage.engine",
                "memory",
                "cluster.seeds.0",
                seed));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            config = config.with(keysAndValues[i], keysAndValues[i + 1]);
        }
        return DynamoNode.open(config);
    }

    private static void awaitMembers(DynamoNode node, String... ids) {
        Awaitility.await().atMost(SETTLED).untilAsserted(() -> {
            assertThat(node.admin().members().members())
                    .extracting(one -> one.id())
                    .containsExactly(ids);
            assertThat(node.admin().members().phase()).isEqualTo(Phase.STABLE);
        });
    }

    @Test
    @Tag("deep")
    void nodesJoinLeaveAndDie_underWrites_andNothingIsLost() throws InterruptedException {
        try (Clusters three = Clusters.open(3)) {
            DynamoNode a = three.cluster().node("a");
            Writer one = new Writer(a);
            try (DynamoNode d = join("d", three.seed("b"))) {
                awaitMembers(d, "a", "b", "c", "d");
                Writer two = new Writer(d);
                for (DynamoNode node : new DynamoNode[] {
                    a, three.cluster().node("b"), three.cluster().node("c"), d
                }) {
                    assertThat(one.lostAt(node)).as("lost at %s", node.id()).isZero();
                }

                a.admin()
                        .change(MembershipChange.leave("b"))
                        .toCompletableFuture()
                        .join();
                three.cluster().kill("b");
                assertNothingIsLost(one, two, a, three.cluster().node("c"), d);

                three.cluster().kill("c");
                d.admin()
                        .change(MembershipChange.remove("c").forced())
                        .toCompletableFuture()
                        .join();
                assertNothingIsLost(one, two, a, d);
                awaitMembers(a, "a", "d");

                one.end();
                two.end();
                int writes = one.writes.get() + two.writes.get();
                int errors = one.errors.get() + two.errors.get();
                System.out.println(writes + " writes, " + errors + " errors");
                assertThat(errors).as("errors of %d writes", writes).isLessThanOrEqualTo(writes / 1_000);
            }
        }
    }

    private static void assertNothingIsLost(Writer one, Writer two, DynamoNode... nodes) {
        for (DynamoNode node : nodes) {
            assertThat(one.lostAt(node) + two.lostAt(node))
                    .as("lost at %s", node.id())
                    .isZero();
        }
    }

    @Test
    @Tag("nightly")
    void singleNode_growsOverThreeZones_andSurvivesTheLossOfOne() {
        try (Clusters one = Clusters.open(1)) {
            DynamoNode a = one.cluster().node("a");
            String seed = one.seed("a");
            writeAll(a, "old");
            try (DynamoNode b = join("b", seed, "node.zone", "south");
                    DynamoNode c = join("c", seed, "node.zone", "west");
                    DynamoNode d = join("d", seed, "node.zone", "unnamed")) {
                awaitMembers(d, "a", "b", "c", "d");
                a.close();
                d.close();
                for (DynamoNode node : List.of(b, c)) {
                    writeAll(node, "through " + node.id());
                }
            }
        }
    }

    private static void writeAll(DynamoNode node, String value) {
        for (int i = 0; i < KEYS; i++) {
            Context read = store(node).get("key" + i).context();
            store(node).put("key" + i, value, read);
            assertThat(store(node).get("key" + i).siblings()).containsExactly(value);
        }
    }

    @Test
    void client_showsMembersAndPlans_asANodeDoes() {
        try (Clusters four = Clusters.open(4);
                DynamoClient client = Clusters.connect(four.seed("a"))) {
            assertThat(client.admin()
                            .plan(MembershipChange.leave("d"))
                            .toCompletableFuture()
                            .join()
                            .moves())
                    .isNotEmpty()
                    .noneMatch(move -> move.to().contains("d"));
            assertThat(client.admin().members())
                    .isEqualTo(four.cluster().node("b").admin().members());
            assertThatThrownBy(() -> client.admin()
                            .plan(MembershipChange.leave("x"))
                            .toCompletableFuture()
                            .join())
                    .cause()
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("node 'x' is not a member");
        }
    }

    /** The client must not mistake this for a node failure and restart the change through another node. */
    @Test
    @Tag("deep")
    void abortedChange_failsForItsCaller() {
        try (Clusters three = Clusters.open(3);
                DynamoClient client = Clusters.connect(three.seed("a"))) {
            CompletableFuture<?> replaced =
                    client.admin().change(MembershipChange.replace("c", "d")).toCompletableFuture();
            Awaitility.await()
                    .atMost(SETTLED)
                    .until(() -> client.admin().members().phase() == Phase.COPYING);

            client.admin()
                    .change(MembershipChange.abort())
                    .toCompletableFuture()
                    .join();
            assertThat(replaced)
                    .failsWithin(SETTLED)
                    .withThrowableThat()
                    .withCauseInstanceOf(CancellationException.class);
        }
    }

    @Test
    @Tag("nightly")
    void change_withoutAMajority_failsAsOnAnEmbeddedNode() {
        try (Clusters three = Clusters.open(3);
                DynamoClient client = Clusters.connect(three.seed("a"))) {
            three.cluster().kill("b");
            three.cluster().kill("c");
            assertThat(client.admin().change(MembershipChange.remove("c").forced()))
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOfSatisfying(
                            UnavailableException.class,
                            e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN))
                    .withMessageContaining("no majority of [a, b, c]");
        }
    }

    @Test
    @Tag("deep")
    void planOfAJoin_withZoneAndWeight_showsTheNextPrimaries() {
        try (Clusters three = Clusters.open(3);
                DynamoClient client = Clusters.connect(three.seed("a"))) {
            List<Move> planned = client.admin()
                    .plan(MembershipChange.join("d", 2, "west"))
                    .toCompletableFuture()
                    .join()
                    .moves();
            // Keeps the join from ending.
            three.cluster().kill("c");
            try (DynamoNode d = join(
                    "d", three.seed("a"), "node.weight", "2", "node.zone", "west", "cluster.ready-timeout", "3s")) {
                assertThat(d.admin().members().moves())
                        .extracting(Move::to)
                        .isEqualTo(planned.stream().map(Move::to).toList());
            }
        }
    }

    @Test
    @Tag("deep")
    void client_changesTheQuorumOfAStore() {
        try (Clusters three = Clusters.open(3);
                DynamoClient client = Clusters.connect(three.seed("a"))) {
            StoreQuorum two = new StoreQuorum("notes", 2, 1, 2);
            writeAll(three.cluster().node("a"), "old");
            assertThat(client.admin().plan(two).toCompletableFuture().join().moves())
                    .isNotEmpty()
                    .allMatch(move -> move.to().equals(move.from().subList(0, 2)));

            assertThat(client.admin().change(two).toCompletableFuture().join().quorum("notes"))
                    .isEqualTo(two);
            StoreQuorum more = new StoreQuorum("notes", 3, 2, 2);
            assertThat(client.admin().change(more).toCompletableFuture().join().quorum("notes"))
                    .isEqualTo(more);
            writeAll(three.cluster().node("b"), "new");
        }
    }

    @Test
    @Tag("deep")
    void client_whoseKnownNodesAreAllGone_asksItsSeedsAtOnce() {
        String port = "" + FreePorts.inARow(1);
        try (Clusters one = Clusters.open(1);
                DynamoClient client = DynamoClient.connect(DynamoConfig.empty()
                        .with("client.seeds", one.seed("a") + ",127.0.0.1:" + port)
                        .with("client.refresh", "1h"))) {
            Store<String> notes = client.store("notes", Codec.utf8(), Reconciler.siblings());
            notes.put("todo", "milk", Context.none());
            try (DynamoNode b = join("b", one.seed("a"), "transport.grpc.port", port)) {
                awaitMembers(b, "a", "b");
                b.admin()
                        .change(MembershipChange.leave("a").forced())
                        .toCompletableFuture()
                        .join();
                one.cluster().kill("a");

                Awaitility.await()
                        .atMost(SETTLED)
                        .ignoreExceptionsInstanceOf(DynamoException.class)
                        .until(() -> notes.get("todo").siblings().equals(List.of("milk")));
            }
        }
    }

    @Test
    @Tag("deep")
    void nodeWithLowerLimits_copiesStoresAndServesLargerRecords() {
        String key = "k".repeat(2_000);
        String value = "v".repeat(5_000_000);
        String limits = "limits.key 2KiB limits.value 5MiB limits.siblings-bytes 12MiB cluster.partitions 4";
        try (Clusters one = Clusters.open(2, limits.split(" "))) {
            Store<String> large = one.cluster().node("a").store("notes", Codec.utf8(), Reconciler.siblings());
            large.put(key, value, Context.none());
            try (DynamoNode c = join("c", one.seed("a"), "cluster.partitions", "4")) {
                awaitMembers(c, "a", "b", "c");
                Store<String> notes = c.store("notes", Codec.utf8(), Reconciler.siblings());
                large.put(key, "second" + value, Context.none(), Option.w(3));

                assertThat(notes.get(key, Option.r(1)).siblings()).hasSize(2);
                try (DynamoClient client = DynamoClient.connect(one.seed("a"))) {
                    Store<String> remote = client.store("notes", Codec.utf8(), Reconciler.siblings());
                    // The replicas take turns.
                    for (int i = 0; i < 6; i++) {
                        assertThat(remote.get(key).siblings()).hasSize(2);
                    }
                }
            }
        }
    }

    @Test
    @Tag("nightly")
    void refusedJoin_reportsTheReason() {
        try (Clusters one = Clusters.open(2)) {
            assertThatThrownBy(() -> join("b", one.seed("a"))).hasMessageContaining("give each node its own node.id");
            assertThatThrownBy(() -> join("c", one.seed("a"), "message.lifetime", "30s"))
                    .hasMessageContaining("node c was refused: different configuration: message.lifetime");

            assertThatThrownBy(() -> join("a", one.seed("a"))).hasMessageContaining("give each node its own node.id");
            assertThatThrownBy(() -> join("b", "db1.example.org:7101"))
                    .hasMessageContaining("an address at which they reach this node");
        }
    }
}
