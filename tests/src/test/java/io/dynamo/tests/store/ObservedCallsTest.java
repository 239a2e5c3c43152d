package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.BulkWriteException;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.ValueException;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Restore;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Counters;
import io.dynamo.json.Indexed;
import io.dynamo.json.Records;
import io.dynamo.metrics.DynamoObservations;
import io.dynamo.testsupport.FreePorts;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObservedCallsTest {
    private static final String KEY = "{secret}key";
    private static final DynamoConfig MEMORY =
            DynamoConfig.empty().with("storage.engine", "memory").with("request.timeout", "10s");

    record Note(@Indexed String text) {}

    record Numbered(int text) {}

    private final DynamoNode node = DynamoNode.open(MEMORY);
    private final Store<String> names = open(node, "names");
    private final ObservationRegistry registry = ObservationRegistry.create();
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final AtomicInteger running = new AtomicInteger();
    private final BlockingQueue<Observation.Context> ended = new LinkedBlockingQueue<>();

    @BeforeEach
    void observe() {
        registry.observationConfig()
                .observationHandler(
                        DefaultMeterObservationHandler.builder(meters).build())
                .observationHandler(new ObservationHandler<>() {
                    @Override
                    public boolean supportsContext(Observation.Context context) {
                        return "dynamo.calls".equals(context.getName());
                    }

                    @Override
                    public void onStart(Observation.Context context) {
                        running.incrementAndGet();
                    }

                    @Override
                    public void onStop(Observation.Context context) {
                        running.decrementAndGet();
                        ended.add(context);
                    }
                });
        DynamoObservations.enable(node, registry);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void everyMethod_ofANode_isOneObservation() throws Exception {
        assertEveryMethodIsObserved(node);
    }

    @Test
    @Tag("deep")
    void everyMethod_ofAClient_isOneObservation() throws Exception {
        int port = FreePorts.inARow(1);
        try (DynamoNode server = DynamoNode.open(
                        MEMORY.with("transport.type", "grpc").with("transport.grpc.port", Integer.toString(port)));
                DynamoClient client = DynamoClient.connect(
                        DynamoConfig.of(Map.of("client.seeds", "127.0.0.1:" + port, "client.timeout", "10s")))) {
            DynamoObservations.enable(server, registry);
            DynamoObservations.enable(client, registry);
            assertEveryMethodIsObserved(client);
        }
    }

    /** Finds the methods by reflection, so that a new one cannot be forgotten. */
    private void assertEveryMethodIsObserved(Dynamo dynamo) throws Exception {
        Store<String> store = open(dynamo, "names");
        Records<Note> notes = Records.open(dynamo, "notes", new Note(""));
        Counters likes = Counters.open(dynamo, "likes");
        assertThat(ended).isEmpty();

        callAll(Store.class, store, "names", "secret");
        callAll(AsyncStore.class, store.async(), "names", "secret");
        callAll(Records.class, notes, "notes", new Note("secret"));
        callAll(notes.async().getClass(), notes.async(), "notes", new Note("secret"));
        callAll(Counters.class, likes, "likes", 1L);
        callAll(likes.async().getClass(), likes.async(), "likes", 1L);

        assertThat(meters.get("dynamo.calls")
                        .tags("db.system.name", "dynamo", "db.operation.name", "add", "db.collection.name", "likes")
                        .timer()
                        .count())
                .isEqualTo(2);
    }

    private void callAll(Class<?> type, Object target, String store, Object value) throws Exception {
        for (Method method : type.getDeclaredMethods()) {
            if (!method.isVarArgs() || !Modifier.isPublic(method.getModifiers())) {
                continue;
            }
            Context context = Arrays.asList(method.getParameterTypes()).contains(Context.class)
                    ? readContext(target)
                    : Context.none();
            Object[] arguments = Arrays.stream(method.getParameterTypes())
                    .map(parameter -> parameter == Context.class ? context : argument(parameter, value))
                    .toArray();
            if (method.getName().equals("updateAll")) {
                arguments[0] = Stream.of(KEY, "other");
            } else if (method.getName().equals("find")) {
                arguments[0] = "text";
                arguments[1] = "secret";
            }
            Observation caller = Observation.start("caller", registry);
            Object result;
            try (var scope = caller.openScope()) {
                result = method.invoke(target, arguments);
            }
            if (result instanceof CompletionStage<?> stage) {
                stage.toCompletableFuture().join();
            } else if (result instanceof Stream<?> stream) {
                stream.forEach(element -> {});
            } else if (result instanceof AutoCloseable watch) {
                watch.close();
            }
            Observation.Context call = takeOnly("none");
            assertThat(call.getContextualName()).isEqualTo(method.getName() + " " + store);
            assertThat(call.getParentObservation()).as("%s", method).isSameAs(caller);
        }
    }

    private Context readContext(Object target) {
        var read = target instanceof Store<?> store
                ? store.get(KEY)
                : ((AsyncStore<?>) target).get(KEY).toCompletableFuture().join();
        ended.clear();
        return read.context();
    }

    private static Object argument(Class<?> type, Object value) {
        return Map.<Class<?>, Object>ofEntries(
                        Map.entry(String.class, KEY),
                        Map.entry(int.class, 10),
                        Map.entry(Option[].class, new Option[0]),
                        Map.entry(Collection.class, List.of(KEY, "other")),
                        Map.entry(Stream.class, Stream.of(Map.entry(KEY, value), Map.entry("other", value))),
                        Map.entry(UnaryOperator.class, UnaryOperator.identity()),
                        Map.entry(Consumer.class, (Consumer<Object>) read -> {}),
                        Map.entry(BiConsumer.class, (BiConsumer<Object, Object>) (key, read) -> {}),
                        Map.entry(LongConsumer.class, (LongConsumer) total -> {}),
                        Map.entry(ObjLongConsumer.class, (ObjLongConsumer<Object>) (key, total) -> {}))
                .getOrDefault(type, value);
    }

    @Test
    void chainedCalls_stayUnderTheCaller_andLeaveNoScopeBehind() {
        CompletableFuture<Void> chained = new CompletableFuture<>();
        Observation caller = Observation.start("caller", registry);
        CompletionStage<?> chain;
        try (var scope = caller.openScope()) {
            // The stream is read on a callback thread, and waits there until the callback is attached.
            chain = names.async()
                    .putAll(Stream.of(Map.entry(KEY, "v")).peek(entry -> chained.join()))
                    .thenCompose(written -> names.async().get(KEY));
        }
        chained.complete(null);
        chain.toCompletableFuture().join();

        assertThat(ended).extracting(Observation.Context::getParentObservation).containsExactly(caller, caller);
        for (int i = 0; i < 20; i++) {
            var seen = names.async().get(KEY).thenApply(read -> Optional.ofNullable(registry.getCurrentObservation()));
            assertThat(seen.toCompletableFuture().join()).isEmpty();
        }
    }

    @Test
    void failure_isRecordedByItsClass_withoutKeysOrValues() {
        RuntimeException thrown = new IllegalStateException("secret", new IOException("secret"));
        thrown.addSuppressed(new IOException("secret"));
        UnaryOperator<Optional<String>> failing = old -> {
            throw thrown;
        };

        assertThatThrownBy(() -> names.update(KEY, failing)).isSameAs(thrown);
        assertRedacted(IllegalStateException.class);
        assertThatThrownBy(names.async().update(KEY, failing).toCompletableFuture()::join)
                .cause()
                .isSameAs(thrown);
        assertRedacted(IllegalStateException.class);

        Records.open(node, "notes", new Note("")).put(KEY, new Note("secret"));
        ended.clear();
        Records<Numbered> mismatched = Records.open(node, "notes", new Numbered(0));
        assertThatThrownBy(() -> mismatched.get(KEY)).hasMessageContaining("secret");
        assertRedacted(ValueException.class);

        node.close();
        assertThatThrownBy(() -> names.get(KEY)).hasMessageContaining("secret");
        assertRedacted(UnavailableException.class);
        assertThatThrownBy(() -> names.scan(KEY).count()).isInstanceOf(UnavailableException.class);
        assertRedacted(UnavailableException.class);
    }

    private void assertRedacted(Class<?> type) {
        Throwable recorded = takeOnly(type.getName()).getError();
        assertThat(recorded).hasMessage(type.getName()).hasNoCause().hasNoSuppressedExceptions();
    }

    @Test
    void stream_endsItsObservation_howeverItIsRead() {
        names.putAll(IntStream.range(0, 5).mapToObj(i -> Map.entry("k" + i, "v")));
        ended.clear();
        List<Consumer<Stream<String>>> readers = List.of(
                keys -> assertThat(keys.findFirst()).isPresent(),
                keys -> assertThat(keys.map(String::length).limit(2).toList()).containsExactly(2, 2),
                keys -> assertThat(keys.mapToInt(String::length).sum()).isEqualTo(10),
                keys -> assertThat(keys.limit(2).iterator()).toIterable().hasSize(2),
                keys -> assertThat(keys.parallel().count()).isEqualTo(5),
                keys -> {
                    try (keys) {
                        assertThat(keys.iterator().next()).startsWith("k");
                        assertThat(ended).isEmpty();
                    }
                });
        for (var reader : readers) {
            Stream<String> keys = names.keys();
            reader.accept(keys);
            takeOnly("none");
            keys.close();
            assertThat(ended).isEmpty();
        }
    }

    @Test
    @Tag("deep")
    void abandonedIterator_endsItsObservation() throws InterruptedException {
        names.put(KEY, "v");
        ended.clear();
        assertThat(names.keys().iterator().next()).isEqualTo(KEY);

        for (int i = 0; i < 50 && running.get() > 0; i++) {
            System.gc();
            ended.poll(100, TimeUnit.MILLISECONDS);
        }
        assertThat(running).hasValue(0);
    }

    @Test
    void cancelledPutAll_stopsAndReportsWhatWasWritten() {
        var endless = Stream.iterate(0, i -> i + 1).map(i -> Map.entry("k" + i, "v"));
        CompletableFuture<Long> call = names.async().putAll(endless).toCompletableFuture();

        assertThat(call.cancel(false)).isTrue();

        assertThat(call.handle((written, failure) -> failure).join())
                .isInstanceOf(CancellationException.class)
                .hasCauseInstanceOf(BulkWriteException.class);
        takeOnly(CancellationException.class.getName());
    }

    @Test
    void failingHandler_changesNoResult() {
        registry.observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }

            @Override
            public void onStop(Observation.Context context) {
                throw new IllegalStateException("the exporter is broken");
            }
        });

        names.put(KEY, "v");

        assertThat(names.async().get(KEY).toCompletableFuture().join().value()).contains("v");
    }

    @Test
    void predicate_seesTheStoreAndTheOperation() {
        registry.observationConfig()
                .observationPredicate((_, call) -> call.getLowCardinalityKeyValues().stream()
                        .anyMatch(attribute -> List.of("audit", "put").contains(attribute.getValue())));

        names.get(KEY);
        open(node, "audit").get(KEY);
        open(node, "logs").put(KEY, "v");

        assertThat(ended).extracting(Observation.Context::getContextualName).containsExactly("get audit", "put logs");
    }

    @Test
    void manyStores_shareATimer_butNotTheirSpanAttribute() {
        IntStream.range(0, 60).forEach(i -> open(node, "tenant" + i).get(KEY));

        assertThat(meters.get("dynamo.calls").timers()).hasSize(51);
        assertThat(List.copyOf(ended).get(59).getAllKeyValues())
                .filteredOn(attribute -> attribute.getKey().equals("db.collection.name"))
                .extracting(attribute -> attribute.getValue())
                .containsExactly("tenant59");
    }

    @Test
    void backupAndRestore_areNotObserved(@TempDir Path directory) throws IOException {
        Counters likes = Counters.open(node, "likes");
        likes.add(KEY, 1);
        names.put(KEY, "v");
        ended.clear();
        Path file = directory.resolve("backup");

        Backup.of(node).writeTo(file);
        try (DynamoNode other = DynamoNode.open(MEMORY)) {
            DynamoObservations.enable(other, registry);
            Restore.from(file).into(other);
            assertThat(ended).isEmpty();
            assertThat(Counters.open(other, "likes").get(KEY)).isOne();
        }
    }

    private Observation.Context takeOnly(String errorType) {
        assertThat(running).hasValue(0);
        assertThat(ended).hasSize(1);
        Observation.Context call = ended.remove();
        assertThat(call.getLowCardinalityKeyValue("error.type").getValue()).isEqualTo(errorType);
        assertThat(call.getAllKeyValues().stream()
                        .anyMatch(attribute -> attribute.getKey().equals("error.type")))
                .as("whether the span has an error type")
                .isEqualTo(call.getError() != null);
        assertThat(call.getContextualName() + call.getAllKeyValues()).doesNotContain("secret");
        return call;
    }

    private static Store<String> open(Dynamo dynamo, String name) {
        return dynamo.store(name, Codec.utf8(), Reconciler.lastWriteWins());
    }
}
