package io.dynamo.tests.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.BulkReadResult;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.json.AsyncCounters;
import io.dynamo.json.AsyncRecords;
import io.dynamo.json.Counters;
import io.dynamo.json.Indexed;
import io.dynamo.json.Records;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every public method of the stores ends in its documented time when it cannot succeed. The methods are found by
 * reflection, and run concurrently. {@code DeadlineTest} and {@code BulkTest} check the exact limits in virtual time.
 */
@Tag("deep")
class EveryCallEndsIT {
    private static final Duration TIMEOUT = Duration.ofMillis(300);
    // The documented second of grace, and an allowance for a busy machine.
    private static final Duration SLACK = Duration.ofSeconds(8);
    // For calls that must not wait for their timeout.
    private static final Duration LONG_TIMEOUT = SLACK.multipliedBy(2);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<ServerSocket> unresponsivePorts = new ArrayList<>();

    private enum Fault {
        SILENCE,
        INTERRUPT_OR_CANCEL,
        CLOSED
    }

    record Note(@Indexed String text) {}

    @AfterEach
    void close() throws IOException {
        threads.shutdownNow();
        for (ServerSocket port : unresponsivePorts) {
            port.close();
        }
    }

    @ParameterizedTest(name = "from a client: {0}")
    @ValueSource(booleans = {false, true})
    void everyMethod_thatCannotSucceed_endsInTime(boolean isClient) throws IOException {
        String timeout = TIMEOUT.toMillis() + "ms";
        String[] settings = {
            "transport.type", isClient ? "grpc" : "lossy", "request.timeout", timeout, "write-id.retention", "20s"
        };
        try (GrpcCluster nodes = GrpcCluster.open(isClient ? 1 : 2, settings)) {
            List<Call> calls;
            try (Dynamo dynamo =
                    isClient ? nodes.connect(timeout) : nodes.cluster().node("a")) {
                calls = calls(dynamo);
                silence(nodes, isClient ? "a" : "b");
                assertEnd(calls, Fault.SILENCE);
                assertEnd(calls, Fault.INTERRUPT_OR_CANCEL);
            }
            assertEnd(calls, Fault.CLOSED);
        }
    }

    /** Replaces a node by a port that accepts connections and never responds. */
    private void silence(GrpcCluster nodes, String id) throws IOException {
        nodes.cluster().kill(id);
        unresponsivePorts.add(
                new ServerSocket(nodes.firstPort() + id.charAt(0) - 'a', 50, InetAddress.getLoopbackAddress()));
    }

    private static List<Call> calls(Dynamo dynamo) {
        Store<String> store = dynamo.store("texts", Codec.utf8(), Reconciler.siblings());
        Records<Note> records = Records.open(dynamo, "notes", new Note(""));
        Counters counters = Counters.open(dynamo, "counters");
        Map<Class<?>, Object> targets = Map.of(
                Store.class,
                store,
                AsyncStore.class,
                store.async(),
                Records.class,
                records,
                AsyncRecords.class,
                records.async(),
                Counters.class,
                counters,
                AsyncCounters.class,
                counters.async());
        List<Call> calls = new ArrayList<>();
        targets.forEach((type, target) -> Stream.of(type.getMethods())
                .filter(method -> method.getDeclaringClass() != Object.class)
                .forEach(method -> calls.add(new Call(dynamo, target, method, "name" + calls.size()))));
        return calls;
    }

    private void assertEnd(List<Call> calls, Fault fault) {
        long startNanos = System.nanoTime();
        Map<Call, Future<?>> running = new LinkedHashMap<>();
        calls.forEach(call -> running.put(call, threads.submit(() -> call.check(fault))));
        assertAll(calls.stream()
                .map(call -> () -> assertThat(running.get(call))
                        .as("%s: %s", fault, call.method())
                        .succeedsWithin(call.limit(fault).plus(SLACK).minusNanos(System.nanoTime() - startNanos))));
    }

    private record Call(Dynamo dynamo, Object target, Method method, String name) {
        Duration limit(Fault fault) {
            int timeouts = switch (method.getName()) {
                case "getAll", "putAll", "updateAll" -> 4;
                case "open" -> 2;
                default -> 1;
            };
            return mayWait(fault) ? TIMEOUT.multipliedBy(timeouts) : Duration.ZERO;
        }

        /** A stopped putAll waits for its writes in flight. */
        private boolean mayWait(Fault fault) {
            return fault == Fault.SILENCE
                    || (fault == Fault.INTERRUPT_OR_CANCEL && method.getName().matches("(put|update)All"));
        }

        private boolean isKeys(Class<?> parameter) {
            return parameter == Stream.class && method.getName().equals("updateAll");
        }

        void check(Fault fault) {
            boolean interrupts = fault == Fault.INTERRUPT_OR_CANCEL && method.getReturnType() != CompletionStage.class;
            if (interrupts) {
                Thread.currentThread().interrupt();
            }
            Throwable failure = catchThrowable(() -> run(fault));

            assertThat(Thread.interrupted()).as("the interrupt flag").isEqualTo(interrupts);
            if (List.of("open", "async").contains(method.getName())) {
                assertThat(failure).isNull();
            } else if (fault == Fault.CLOSED) {
                assertThat(failure).isInstanceOf(UnavailableException.class);
            } else if (fault == Fault.SILENCE || interrupts) {
                assertThat(failure).isInstanceOf(DynamoException.class);
            } else {
                // The call may fail before it is cancelled.
                assertThat(failure).isInstanceOfAny(CancellationException.class, DynamoException.class);
            }
        }

        /** Runs the call to its end, and throws its failure, in whichever way the method reports it. */
        private void run(Fault fault) throws Throwable {
            try {
                Object result = method.invoke(
                        target,
                        Stream.of(method.getParameterTypes())
                                .map(type -> isKeys(type) ? Stream.of(name) : argument(type, fault))
                                .toArray());
                if (result instanceof CompletionStage<?> stage) {
                    CompletableFuture<?> future = stage.toCompletableFuture();
                    if (fault == Fault.INTERRUPT_OR_CANCEL) {
                        future.cancel(false);
                    }
                    result = future.get();
                }
                if (result instanceof Stream<?> lazy) {
                    lazy.forEach(item -> {});
                } else if (result instanceof BulkReadResult<?> read) {
                    throw read.failures().values().iterator().next();
                }
            } catch (InvocationTargetException | ExecutionException e) {
                throw e.getCause();
            }
        }

        private Object argument(Class<?> type, Fault fault) {
            String key = name + "-" + fault.name().toLowerCase(Locale.ROOT).replace('_', '-');
            Stream<String> endlessKeys = Stream.iterate(0, i -> i + 1).map(i -> key + i);
            return switch (type.getSimpleName()) {
                case "String", "Object" ->
                    switch (method.getName()) {
                        case "watchGroup" -> "{" + key + "}";
                        case "find" -> "text";
                        default -> key;
                    };
                case "int", "long" -> 1;
                case "Record" -> new Note("");
                case "Dynamo" -> dynamo;
                case "Context" -> Context.none();
                case "UnaryOperator" -> UnaryOperator.identity();
                case "Consumer" -> (Consumer<Object>) value -> {};
                case "BiConsumer" -> (BiConsumer<Object, Object>) (each, value) -> {};
                case "ObjLongConsumer" -> (ObjLongConsumer<Object>) (each, value) -> {};
                case "LongConsumer" -> (LongConsumer) value -> {};
                case "Collection" -> endlessKeys.limit(1_000).toList();
                case "Stream" ->
                    endlessKeys.map(each -> Map.entry(
                            each,
                            target instanceof Records || target instanceof AsyncRecords ? new Note("") : "value"));
                case "Option[]" -> new Option[] {Option.timeout(mayWait(fault) ? TIMEOUT : LONG_TIMEOUT)};
                default -> throw new AssertionError("add an argument of " + type + " for " + method);
            };
        }
    }
}
