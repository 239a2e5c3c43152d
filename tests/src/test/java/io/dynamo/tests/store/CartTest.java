package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.cart.UnionCart;
import io.dynamo.tests.scripted.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Shopping carts in stores never lose an add (Dynamo §4.4). {@code -Dcart.adds=} sets the number of adds. */
class CartTest {

    // Generous: these tests are not about time, and the machine may be busy.
    private static final DynamoConfig PATIENT =
            DynamoConfig.empty().with("request.timeout", "60s").with("write-id.retention", "60s");
    private static final int THREADS = 64;
    private static final int CARTS = 20;

    private static UnaryOperator<Optional<AddWinsCart>> add(String sku) {
        return old -> Optional.of(old.orElse(AddWinsCart.EMPTY).add(sku, 1));
    }

    private static Store<AddWinsCart> carts(TestCluster cluster, String node) {
        return cluster.node(node).store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);
    }

    @Test
    void addWinsCart_twoClientsOneNodeSameContext_bothAddsSurvive() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Store<AddWinsCart> carts = carts(cluster, "a");
            carts.update("alice", add("pen"));
            ReadResult<AddWinsCart> seen = carts.get("alice");

            // Two clients with a library of their own, which stamp their changes themselves.
            AddWinsCart one = seen.value().orElseThrow().add("book", 1).stamp(new WriteId(1, 101));
            AddWinsCart two = seen.value().orElseThrow().add("ink", 1).stamp(new WriteId(1, 102));
            Store<byte[]> bytes = cluster.node("a").store("carts", Codec.bytes(), Reconciler.siblings());
            bytes.put("alice", AddWinsCart.CODEC.encode(one), seen.context());
            bytes.put("alice", AddWinsCart.CODEC.encode(two), seen.context());

            ReadResult<AddWinsCart> result = carts(cluster, "b").get("alice");
            assertThat(result.siblings()).hasSize(2);
            assertThat(result.value().orElseThrow().items()).containsOnlyKeys("book", "ink", "pen");
        }
    }

    @Test
    void addWinsCart_addsOnBothSidesOfASplit_allSurvive() {
        try (TestCluster cluster = TestCluster.of(3)) {
            carts(cluster, "a").update("alice", add("pen"), Option.w(3));
            cluster.network.lose(message -> message.touches("a"));
            carts(cluster, "a").update("alice", add("book"), Option.r(1), Option.w(1));
            carts(cluster, "b").update("alice", add("book"));
            carts(cluster, "c").update("alice", add("ink"));
            cluster.network.heal();

            Map<String, Integer> items = carts(cluster, "b")
                    .get("alice", Option.askAll(), Option.r(3))
                    .value()
                    .orElseThrow()
                    .items();

            assertThat(items).containsExactlyInAnyOrderEntriesOf(Map.of("book", 2, "ink", 1, "pen", 1));
        }
    }

    @Test
    void removedItem_staysRemovedUnderConcurrentAddsOfOthers() {
        try (TestCluster cluster = TestCluster.of(3)) {
            carts(cluster, "a").update("alice", add("pen"));
            carts(cluster, "a").update("alice", add("book"), Option.w(3));
            cluster.network.lose(message -> message.touches("a"));
            carts(cluster, "a")
                    .update("alice", old -> Optional.of(old.orElseThrow().remove("pen")), Option.r(1), Option.w(1));
            for (int i = 0; i < 5; i++) {
                carts(cluster, i % 2 == 0 ? "b" : "c").update("alice", add("sku" + i));
            }
            cluster.network.heal();

            for (String node : List.of("a", "b", "c")) {
                assertThat(carts(cluster, node)
                                .get("alice", Option.askAll(), Option.r(3))
                                .value()
                                .orElseThrow()
                                .items())
                        .as("read through " + node)
                        .containsOnlyKeys("book", "sku0", "sku1", "sku2", "sku3", "sku4");
            }
        }
    }

    @Test
    void unionCart_bringsARemovedItemBack_asThePaperSays() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Store<UnionCart> a = cluster.node("a").store("carts", UnionCart.CODEC, UnionCart.RECONCILER);
            Store<UnionCart> b = cluster.node("b").store("carts", UnionCart.CODEC, UnionCart.RECONCILER);
            Context seen = a.put("alice", UnionCart.EMPTY.add("pen", 1), Context.none())
                    .context();
            ReadResult<UnionCart> result = b.get("alice");
            a.put("alice", UnionCart.EMPTY.add("pen", 1).remove("pen"), seen);
            b.put("alice", result.value().orElseThrow().add("book", 1), result.context());

            assertThat(a.get("alice").value().orElseThrow().items())
                    .as("an add is never lost, but a removed item can come back")
                    .containsOnlyKeys("book", "pen");
        }
    }

    @Test
    @Timeout(300)
    @Tag("deep")
    void update_64ThreadsOneNode_nothingLost() throws InterruptedException, ExecutionException {
        try (LocalCluster cluster = DynamoNode.local(1, PATIENT)) {
            assertNothingLost(List.of(cluster.node("a").store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER)));
        }
    }

    @Test
    @Timeout(300)
    @Tag("deep")
    void update_64ThreadsThreeNodes_nothingLost() throws InterruptedException, ExecutionException {
        try (LocalCluster cluster = DynamoNode.local(3, PATIENT)) {
            List<Store<AddWinsCart>> stores = new ArrayList<>();
            cluster.nodes().forEach(node -> stores.add(node.store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER)));
            assertNothingLost(stores);
        }
    }

    private static void assertNothingLost(List<Store<AddWinsCart>> stores)
            throws InterruptedException, ExecutionException {
        int adds = Integer.getInteger("cart.adds", 3_000);
        ExecutorService clients = Executors.newFixedThreadPool(THREADS);
        try {
            List<Future<?>> done = new ArrayList<>();
            for (int i = 0; i < adds; i++) {
                int item = i;
                done.add(clients.submit(
                        () -> stores.get(item % stores.size()).update("cart" + item % CARTS, add("sku" + item))));
            }
            for (Future<?> one : done) {
                one.get();
            }
        } finally {
            clients.shutdownNow();
        }
        for (Store<AddWinsCart> store : stores) {
            int found = 0;
            for (int cart = 0; cart < CARTS; cart++) {
                Map<String, Integer> items =
                        store.get("cart" + cart).value().orElseThrow().items();
                assertThat(items.values()).as("nothing added twice").containsOnly(1);
                found += items.size();
            }
            assertThat(found).isEqualTo(adds);
        }
    }
}
