package io.dynamo.tests.sim;

import io.dynamo.api.AsyncClaims;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Outcome;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.OperationLimit;
import io.dynamo.internal.store.Stores;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Write;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.VirtualClock;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testkit.internal.VirtualRuntime;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Makes claims as a remote client does, without gRPC. Each request goes to a random node, and to another one if no
 * answer comes. Some requests arrive seconds late, even after their call has failed.
 */
final class ClaimClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final long MILLISECOND = 1_000_000;
    private static final long FAILOVER_NANOS = 700 * MILLISECOND;

    private final VirtualCluster cluster;
    private final VirtualRuntime runtime;
    private final SeededRandom random;
    private final String store;

    private ClaimClient(VirtualCluster cluster, String name, String store) {
        this.cluster = cluster;
        this.runtime = new VirtualRuntime(cluster.scheduler(), name, new VirtualClock(0, 0));
        this.random = cluster.scheduler().random(name);
        this.store = store;
    }

    static AsyncClaims open(VirtualCluster cluster, String name, String store) {
        ClaimClient client = new ClaimClient(cluster, name, store);
        Stores stores = new Stores(
                client.runtime,
                new OperationLimit(1_000, "client.in-flight", () -> {}),
                client.runtime::wallMillis,
                (message, failure) -> {
                    throw new AssertionError(message, failure);
                },
                (_, _) -> client.bytes());
        return stores.claims(store).async();
    }

    /** Returns a store with the methods that claims use. */
    private ByteStore bytes() {
        InvocationHandler handler = (proxy, method, args) -> switch (method.getName()) {
            case "timeoutNanos" -> ((RequestOptions) args[0]).timeoutNanos(TIMEOUT);
            case "valueBytesMax" -> Integer.MAX_VALUE;
            case "getTimed" ->
                ask(
                        (long) args[2],
                        (node, _) -> node.getTimed((String) args[0], (RequestOptions) args[1], (long) args[2]));
            case "write" ->
                ask((long) args[3], (node, isRetry) -> {
                    Write write = isRetry ? ((Write) args[1]).again() : (Write) args[1];
                    return node.write((String) args[0], write, (RequestOptions) args[2], (long) args[3]);
                });
            default -> InvocationHandler.invokeDefault(proxy, method, args);
        };
        return (ByteStore)
                Proxy.newProxyInstance(ByteStore.class.getClassLoader(), new Class<?>[] {ByteStore.class}, handler);
    }

    private <T> CompletableFuture<T> ask(long leftNanos, BiFunction<ByteStore, Boolean, CompletableFuture<T>> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        var timeout = runtime.schedule(
                leftNanos,
                () -> answer.completeExceptionally(new UnavailableException("no answer", Outcome.UNKNOWN, null, null)));
        var _ = answer.whenComplete((_, _) -> timeout.cancel());
        send(request, answer, false);
        return answer;
    }

    private <T> void send(
            BiFunction<ByteStore, Boolean, CompletableFuture<T>> request,
            CompletableFuture<T> answer,
            boolean isRetry) {
        List<String> ids = cluster.ids();
        String id = ids.get(random.below(ids.size()));
        runtime.schedule(delayNanos(), () -> {
            if (cluster.node(id) instanceof EmbeddedNode node) {
                var _ = Failures.attempt(
                                () -> request.apply(node.serve(store, StoreMode.SIBLINGS, runtime.answers()), isRetry))
                        .whenComplete((result, failure) -> {
                            if (failure == null) {
                                runtime.schedule(delayNanos(), () -> answer.complete(result));
                            } else if (!(Failures.unwrap(failure) instanceof DynamoException)) {
                                answer.completeExceptionally(failure);
                            }
                        });
            }
        });
        runtime.schedule(FAILOVER_NANOS, () -> {
            if (!answer.isDone()) {
                send(request, answer, true);
            }
        });
    }

    private long delayNanos() {
        return random.between(MILLISECOND / 10, random.happens(0.03) ? 8_000 * MILLISECOND : 2 * MILLISECOND);
    }
}
