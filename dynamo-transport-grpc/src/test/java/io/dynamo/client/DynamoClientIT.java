package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.ConflictException;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.Trace;
import io.dynamo.api.ValueException;
import io.dynamo.api.WriteResult;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.LocateRequest;
import io.dynamo.testkit.contract.NullArguments;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class DynamoClientIT {

    private static final Reconciler<String> LONGER = (one, other) -> one.length() >= other.length() ? one : other;
    private static final Codec<AddWinsCart> CART = AddWinsCart.CODEC;

    private static Clusters nodes;
    private static DynamoClient client;

    @BeforeAll
    static void open() {
        nodes = Clusters.open(5, "stores.last.mode", "lww");
        client = DynamoClient.connect(nodes.seed("a"), nodes.seed("b"));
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
    void words_areThoseOfAnEmbeddedNode() {
        Store<String> store = texts("words");
        ReadResult<String> before = store.get("k");
        assertThat(before.value()).isEmpty();
        assertThat(before.context().isNone()).isFalse();
        WriteResult one = store.put("k", "one", before.context());
        assertThat(one.acknowledged()).hasSizeGreaterThanOrEqualTo(2);
        assertThat(store.get("k").value()).contains("one");
        store.put("k", "other", before.context());
        assertThat(store.get("k").siblings()).containsExactlyInAnyOrder("one", "other");
        assertThatThrownBy(() -> store.get("k").value()).isInstanceOf(ConflictException.class);
        store.delete("k", store.get("k", Option.askAll()).context());
        assertThat(store.get("k").value()).isEmpty();
        assertThat(store.update("k", old -> Optional.of(old.orElse("") + "new")))
                .contains("new");
        assertThat(store.get("k", Option.r(3)).value()).contains("new");
    }

    @Test
    void trace_showsTheMessagesBetweenTheNodes() {
        Store<String> store = texts("traces");
        Trace put = store.put("k", "one", Context.none(), Option.w(3), Option.trace())
                .trace();
        assertThat(put.preferenceList()).contains(put.coordinator());
        assertThat(put.messages())
                .filteredOn(message ->
                        message.what() == Trace.What.ACK && message.to().equals(put.coordinator()))
                .hasSizeGreaterThanOrEqualTo(3);
        assertThat(store.get("k", Option.trace()).trace().required()).isEqualTo(2);
        assertThat(store.get("k").trace()).isEqualTo(Trace.EMPTY);
    }

    @Test
    void allMethods_refuseNull_withTheParametersName() {
        Map<Class<?>, Object> samples = Map.of(
                String.class, "k",
                Object.class, "value",
                Context.class, Context.none(),
                Codec.class, Codec.utf8(),
                Reconciler.class, Reconciler.siblings(),
                UnaryOperator.class, UnaryOperator.identity());
        Store<String> store = texts("nulls");
        assertThat(NullArguments.notRefused(Store.class, store, samples)).isEmpty();
        assertThat(NullArguments.notRefused(AsyncStore.class, store.async(), samples))
                .isEmpty();
        assertThat(NullArguments.notRefused(DynamoClient.class, client, samples))
                .isEmpty();
        assertThat(NullArguments.notRefused(DynamoClient.class, null, samples)).isEmpty();
    }

    @Test
    void unreadableValue_canBeReplacedAndDeleted() {
        texts("unreadable").put("k", "not a cart", Context.none());
        try (DynamoClient other = DynamoClient.connect(nodes.seed("a"))) {
            Store<AddWinsCart> carts = other.store("unreadable", CART, AddWinsCart.RECONCILER);
            ValueException get = catchThrowableOfType(ValueException.class, () -> carts.get("k", Option.r(3)));
            ValueException update = catchThrowableOfType(
                    ValueException.class, () -> carts.update("k", old -> Optional.of(AddWinsCart.EMPTY), Option.r(3)));
            assertThat(Codec.utf8().decode(update.values().get(0))).isEqualTo("not a cart");
            carts.put("k", AddWinsCart.EMPTY, get.context());
            assertThat(carts.get("k", Option.r(3)).value()).contains(AddWinsCart.EMPTY);
            carts.delete("k", carts.get("k", Option.r(3)).context());
            assertThat(carts.get("k", Option.r(3)).value()).isEmpty();
        }
    }

    /** Kotlin and others throw checked exceptions without declaring them. */
    @Test
    void codecThatThrowsAnything_leavesAWayOut() {
        for (Throwable thrown : List.of(new IOException("checked"), new NoClassDefFoundError("missing"))) {
            String name = thrown.getClass().getSimpleName();
            nodes.cluster()
                    .node("a")
                    .store(name, Codec.utf8(), Reconciler.siblings())
                    .put("k", "one", Context.none());
            Store<String> store = client.store(name, codec(Codec.utf8()::encode, thrown), Reconciler.siblings());

            ValueException get = catchThrowableOfType(ValueException.class, () -> store.get("k", Option.r(3)));

            assertThat(get).hasCause(thrown);
            store.delete("k", get.context());
            assertThat(store.get("k", Option.r(3)).value()).isEmpty();
        }
    }

    @Test
    void codecThatEncodesToNull_deletesNothing() {
        Store<String> store = client.store(
                "encoded-to-null",
                codec(value -> value.equals("bad") ? null : Codec.utf8().encode(value), null),
                Reconciler.siblings());
        store.put("k", "good", Context.none());

        assertThatThrownBy(() -> store.put("k", "bad", Context.none())).isInstanceOf(NullPointerException.class);
        assertThatThrownBy(() -> store.update("k", old -> Optional.of("bad")))
                .hasMessageContaining("must not return null");

        assertThat(store.get("k", Option.r(3)).value()).contains("good");
    }

    /** Returns a codec that throws the given failure for each value that it reads, if there is one. */
    private static Codec<String> codec(Function<String, byte[]> encode, @Nullable Throwable failure) {
        return new Codec<>() {
            @Override
            public byte[] encode(String value) {
                return encode.apply(value);
            }

            @Override
            public String decode(byte[] bytes) {
                if (failure != null) {
                    DynamoClientIT.<RuntimeException>throwUndeclared(failure);
                }
                return Codec.utf8().decode(bytes);
            }
        };
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <T extends Throwable> void throwUndeclared(Throwable failure) throws T {
        throw (T) failure;
    }

    @Test
    void clockThatIsSet_refusesWritesForAMomentOnly() {
        try (DynamoClient caller = DynamoClient.connect(nodes.seed("a"))) {
            Store<String> store = caller.store("clocks", Codec.utf8(), Reconciler.siblings());
            // As if this process had been ten minutes behind when the nodes told their time.
            for (String node : List.of("a", "b", "c", "d", "e")) {
                caller.ring()
                        .clock()
                        .heard(
                                nodes.address(node).toString(),
                                Duration.ofMinutes(10).toMillis(),
                                0);
            }

            assertThatThrownBy(() -> store.put("k", "one", Context.none())).hasMessageContaining("write id");

            // Sooner than the ring is fetched anyway.
            Awaitility.await()
                    .atMost(Duration.ofSeconds(5))
                    .ignoreExceptions()
                    .until(() -> store.put("k", "one", Context.none()) != null);
        }
    }

    @Test
    void session_goesToTheNode() {
        Store<String> store = texts("sessions");
        WriteResult one = store.put("k", "one", Context.none());
        ReadResult<String> result = store.get("k", Option.r(1), Option.session(one.context()));
        assertThat(result.value()).contains("one");
        assertThat(result.sessionExpired()).isFalse();
        assertThat(store.get("k", Option.session(Context.none())).value()).contains("one");
        assertThatThrownBy(() -> store.get("other", Option.session(one.context())))
                .isInstanceOf(InvalidContextException.class);
    }

    @Test
    void lifetime_goesToTheNode() {
        Store<String> store = texts("lifetimes");
        store.put("long", "one", Context.none(), Option.expiresAfter(Duration.ofDays(3_650)));
        assertThat(store.get("long").value()).contains("one");
        store.update("short", old -> Optional.of("one"), Option.expiresAfter(Duration.ofMillis(1)));
        Awaitility.await()
                .untilAsserted(() -> assertThat(store.get("short").value()).isEmpty());
        assertThat(store.keys()).containsExactly("long");
    }

    @Test
    void contexts_goThroughTextAndEmbeddedNodes() {
        Store<String> here = texts("contexts");
        Store<String> there = nodes.cluster().node("c").store("contexts", Codec.utf8(), Reconciler.siblings());
        here.put("k", "one", here.get("k").context());
        String token = there.get("k").context().toToken();
        here.put("k", "two", Context.fromToken(token));
        assertThat(there.get("k", Option.r(3)).siblings()).containsExactly("two");
        assertThatThrownBy(() -> here.put("other", "x", Context.fromToken(token)))
                .isInstanceOfSatisfying(
                        InvalidContextException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
    }

    @Test
    void reconcilers_mergeOnTheClient() {
        Store<String> longer = client.store("merged", Codec.utf8(), LONGER);
        longer.put("k", "short", Context.none());
        longer.put("k", "much longer", Context.none());
        assertThat(longer.get("k").value()).contains("much longer");
        Store<String> last = client.store("latest", Codec.utf8(), Reconciler.lastWriteWins());
        last.put("k", "zz first", Context.none());
        last.put("k", "aa last", Context.none());
        assertThat(last.get("k").siblings()).hasSize(2);
        assertThat(last.get("k").value()).contains("aa last");
    }

    @Test
    void writes_goStraightToANodeOfThePreferenceList() {
        ManagedChannel channel = nodes.channel("e");
        try {
            AdminGrpc.AdminBlockingStub admin = AdminGrpc.newBlockingStub(channel);
            for (int i = 0; i < 100; i++) {
                String key = "straight-" + i;
                WriteResult result = texts("straight").put(key, "v", Context.none());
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
    void updatesOfTwoClientsAtOnce_loseNothing() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(16);
        try (DynamoClient second = DynamoClient.connect(nodes.seed("c"))) {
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
    void oneNodeKilledUnderLoad_everyUpdateIsTold_andNoAcknowledgedOneIsLost() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(8);
        try (Clusters three = Clusters.open(3);
                DynamoClient caller = DynamoClient.connect(three.seed("a"), three.seed("b"), three.seed("c"))) {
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
    void keys_areThoseOfTheWholeCluster() {
        Store<String> store = texts("listed");
        Set<String> written = new TreeSet<>();
        for (int i = 0; i < 300; i++) {
            store.put("k" + i, "v", Context.none());
            written.add("k" + i);
        }
        assertThat(store.keys()).containsExactlyInAnyOrderElementsOf(written);
        assertThat(store.async().keys().toCompletableFuture().join()).containsExactlyInAnyOrderElementsOf(written);
    }

    @Test
    void callbacks_mayWaitForOtherOperations() {
        Store<String> store = texts("callbacks");
        store.put("user", "order", Context.none());
        store.put("order", "book", Context.none());
        List<CompletableFuture<Optional<String>>> all = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            // A dependent stage runs on a callback thread, or on this one if the answer is there already: both may
            // wait.
            all.add(store.async()
                    .get("user")
                    .thenApply(user -> store.get(user.value().orElseThrow()).value())
                    .toCompletableFuture());
        }
        for (CompletableFuture<Optional<String>> one : all) {
            assertThat(one.orTimeout(1, TimeUnit.MINUTES).join()).contains("book");
        }
        assertThat(store.async()
                        .update("copy", old -> store.get("order").value())
                        .toCompletableFuture()
                        .join())
                .contains("book");
    }

    @Test
    void interruptedPut_isUnknownWithItsId_andKeepsTheFlag() {
        Store<String> store = texts("interrupted");
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> store.put("k", "v", Context.none()))
                .isInstanceOfSatisfying(QuorumException.class, e -> {
                    assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
                    assertThat(e.writeId()).isPresent();
                    assertThat(Thread.interrupted()).isTrue();
                    store.put(
                            "k", "v", Context.none(), Option.retryOf(e.writeId().orElseThrow()));
                });
        assertThat(store.get("k", Option.r(3)).siblings()).containsExactly("v");
    }

    @Test
    void badInput_isRefusedAsAnEmbeddedNodeWould() {
        Store<String> store = texts("bad");
        assertThatThrownBy(() -> store.get("")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> store.get("\ud800")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> store.get("k", Option.r(6)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("r = 6");
        assertThatThrownBy(() -> client.store("bad", Codec.bytes(), Reconciler.siblings()))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> texts("last"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("stores.last.mode is lww");
        assertThatThrownBy(() -> client.store("no name", Codec.bytes(), Reconciler.siblings()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void seeds_thatDoNotAnswer_orAreOfAnotherCluster_areNamed() {
        assertThatThrownBy(() -> DynamoClient.connect("127.0.0.1:1"))
                .isInstanceOf(QuorumException.class)
                .hasMessageContaining("127.0.0.1:1");
        DynamoConfig other = DynamoConfig.of(Map.of("client.seeds", nodes.seed("a"), "client.cluster", "shop"));
        assertThatThrownBy(() -> DynamoClient.connect(other))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("belongs to cluster \"dynamo\"");
    }
}
