package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteResult;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.admin.StoreView;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.LocateRequest;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.proto.NodeStatus;
import io.dynamo.spi.Address;
import io.dynamo.testsupport.NullArguments;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DynamoClientIT {

    private static final Codec<AddWinsCart> CART = AddWinsCart.CODEC;

    private static Clusters nodes;
    private static DynamoClient client;

    @BeforeAll
    static void open() {
        nodes = Clusters.open(5, "stores.last.mode", "lww", "stores.strict.blind-put", "refuse");
        client = Clusters.connect(nodes.seed("a"), nodes.seed("b"));
    }

    @AfterAll
    static void close() {
        client.close();
        nodes.close();
    }

    private static Store<String> texts(String name) {
        return client.store(name, Codec.utf8(), Reconciler.siblings());
    }

    @Test
    void blindPut_isRefusedIfConfigured_alsoWhileItWouldReadFirst() {
        try (DynamoClient own = Clusters.connect(nodes.seed("a"))) {
            Store<String> strict = own.store("strict", Codec.utf8(), Reconciler.lastWriteWins());
            strict.put("k", "v");
            Address first = own.connection.router.nodesFor("strict", "k", false).get(0);
            own.connection.ring.channels.slowNodes.markSlow(first, System.nanoTime());
            own.connection.ring.channels.slowNodes.recordLongPause(first, System.nanoTime(), true);

            assertThatThrownBy(() -> strict.put("k", "blind", Context.none())).hasMessageContaining("blind-put");
        }
    }

    @Test
    void allMethods_refuseNull_withTheParametersName() {
        Map<Class<?>, Object> samples = Map.ofEntries(
                Map.entry(String.class, "k"),
                Map.entry(Object.class, "value"),
                Map.entry(int.class, 1),
                Map.entry(Collection.class, List.of()),
                Map.entry(Stream.class, Stream.empty()),
                Map.entry(Context.class, Context.none()),
                Map.entry(Codec.class, Codec.utf8()),
                Map.entry(Reconciler.class, Reconciler.siblings()),
                Map.entry(Consumer.class, (Consumer<Object>) read -> {}),
                Map.entry(UnaryOperator.class, UnaryOperator.identity()),
                Map.entry(BiConsumer.class, (BiConsumer<Object, Object>) (key, read) -> {}));
        Store<String> store = texts("nulls");
        assertThat(NullArguments.notRefused(Store.class, store, samples)).isEmpty();
        assertThat(NullArguments.notRefused(AsyncStore.class, store.async(), samples))
                .isEmpty();
        assertThat(NullArguments.notRefused(DynamoClient.class, client, samples))
                .isEmpty();
        assertThat(NullArguments.notRefused(DynamoClient.class, null, samples)).isEmpty();
    }

    @Test
    void status_reportsEveryMember() {
        ClusterStatus remote = client.admin().status().toCompletableFuture().join();

        assertThat(remote.getNodesList()).extracting(NodeStatus::getId).containsExactly("a", "b", "c", "d", "e");
        assertThat(remote.getNodesList()).allSatisfy(node -> {
            assertThat(node.getHeapBytesMax()).isEqualTo(Runtime.getRuntime().maxMemory());
            assertThat(node.getStoresList())
                    .map(MembershipMapper::toStoreView)
                    .contains(new StoreView("last", StoreMode.LWW, 3));
        });
    }

    @Test
    void clockJump_refusesNoWrite() {
        try (DynamoClient caller = Clusters.connect(nodes.seed("a"))) {
            Store<String> store = caller.store("clocks", Codec.utf8(), Reconciler.siblings());
            // As if this process had been ten minutes behind when the nodes reported their time.
            for (String node : List.of("a", "b", "c", "d", "e")) {
                caller.connection.ring.clock.recordNodeTime(
                        node, Duration.ofMinutes(10).toMillis(), 0);
            }

            store.put("k", "one", Context.none());

            assertThat(store.get("k").siblings()).containsExactly("one");
        }
    }

    @Test
    void writes_goStraightToANodeOfThePreferenceList() {
        Store<String> last = client.store("last", Codec.utf8(), Reconciler.lastWriteWins());
        ManagedChannel channel = nodes.channel("e");
        try {
            AdminGrpc.AdminBlockingStub admin = AdminGrpc.newBlockingStub(channel);
            for (int i = 0; i < 100; i++) {
                String key = "straight-" + i;
                WriteResult result = last.put(key, "v", Context.none());
                String first = admin.locate(
                                LocateRequest.newBuilder().setKey(key).build())
                        .getPreferenceList(0);
                assertThat(result.coordinator()).isEqualTo(first);
            }
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void gets_goToEachPrimaryInTurn_andToNoOtherNode() {
        List<Address> primaries =
                client.connection.router.nodesFor("any", "turns", false).subList(0, 3);
        Set<Address> asked = new HashSet<>();

        await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(30))
                .until(() -> {
                    asked.add(client.connection
                            .router
                            .nodesFor("any", "turns", true)
                            .get(0));
                    return asked.containsAll(primaries);
                });

        assertThat(asked).hasSize(3);
    }

    @Test
    void concurrentUpdatesOfTwoClients_loseNothing() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(16);
        try (DynamoClient second = Clusters.connect(nodes.seed("c"))) {
            List<Store<AddWinsCart>> stores = List.of(
                    client.store("carts", CART, AddWinsCart.RECONCILER),
                    second.store("carts", CART, AddWinsCart.RECONCILER));
            List<Future<?>> done = new ArrayList<>();
            for (int i = 0; i < 400; i++) {
                String item = "item-" + i;
                Store<AddWinsCart> store = stores.get(i % 2);
                String cart = "cart-" + i % 4;
                done.add(threads.submit(() -> store.update(
                        cart, old -> Optional.of(old.orElse(AddWinsCart.EMPTY).add(item, 1)))));
            }
            for (Future<?> one : done) {
                one.get(60, TimeUnit.SECONDS);
            }
            Set<String> all = new TreeSet<>();
            for (int cart = 0; cart < 4; cart++) {
                all.addAll(stores.get(0)
                        .get("cart-" + cart, Option.r(3))
                        .value()
                        .orElseThrow()
                        .items()
                        .keySet());
            }
            assertThat(all).hasSize(400);
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    @Tag("deep")
    void nodeKilledUnderLoad_everyUpdateEnds_andNoAcknowledgedOneIsLost() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(8);
        try (Clusters three = Clusters.open(3);
                DynamoClient caller = Clusters.connect(three.seed("a"), three.seed("b"), three.seed("c"))) {
            Store<AddWinsCart> carts = caller.store("carts", CART, AddWinsCart.RECONCILER);
            Set<String> acknowledged = new ConcurrentSkipListSet<>();
            Set<String> notApplied = new ConcurrentSkipListSet<>();
            AtomicInteger unknown = new AtomicInteger();
            List<Future<?>> done = new ArrayList<>();
            for (int i = 0; i < 600; i++) {
                String item = "item-" + i;
                int number = i;
                done.add(threads.submit(() -> {
                    if (number == 200) {
                        three.cluster().kill("b");
                    }
                    try {
                        carts.update(
                                "cart-" + number % 8,
                                old -> Optional.of(old.orElse(AddWinsCart.EMPTY).add(item, 1)));
                        acknowledged.add(item);
                    } catch (DynamoException e) {
                        if (e.outcome() == Outcome.NOT_APPLIED) {
                            notApplied.add(item);
                        } else {
                            unknown.incrementAndGet();
                        }
                    }
                }));
            }
            for (Future<?> one : done) {
                one.get(120, TimeUnit.SECONDS);
            }
            Set<String> found = new TreeSet<>();
            for (int cart = 0; cart < 8; cart++) {
                found.addAll(carts.get("cart-" + cart)
                        .value()
                        .map(value -> value.items().keySet())
                        .orElse(Set.of()));
            }
            assertThat(acknowledged.size() + notApplied.size() + unknown.get()).isEqualTo(600);
            assertThat(found).containsAll(acknowledged).noneMatch(notApplied::contains);
            assertThat(acknowledged.size()).isGreaterThanOrEqualTo(540);
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void seeds_thatDoNotAnswer_orAreOfAnotherCluster_areNamed() {
        assertThatThrownBy(() -> DynamoClient.connectIfRunning(DynamoConfig.of(Map.of("client.seeds", "127.0.0.1:1"))))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("127.0.0.1:1");
        DynamoConfig other = DynamoConfig.of(Map.of("client.seeds", nodes.seed("a"), "client.cluster", "shop"));
        assertThatThrownBy(() -> DynamoClient.connect(other))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("belongs to cluster \"dynamo/");
    }
}
