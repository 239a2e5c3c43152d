package io.dynamo.tests.sim;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.Watch;
import io.dynamo.api.WriteResult;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.internal.operation.OperationLimit;
import io.dynamo.internal.store.Stores;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.CompleteRead;
import io.dynamo.spi.internal.ByteStore.GroupChanges;
import io.dynamo.spi.internal.ByteStore.Page;
import io.dynamo.spi.internal.ByteStore.Scanned;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ByteStore.Write;
import io.dynamo.spi.internal.FieldQuery;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.VirtualClock;
import io.dynamo.testkit.internal.VirtualRuntime;
import io.dynamo.testkit.internal.VirtualScheduler;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the product's watch in a process of its own, so that it outlives any node. Each read and wait goes to a random
 * node, even one that is cut off.
 */
public final class Watcher<V> {
    /** The time in which the last state must arrive: one poll, and one read that fails. */
    public static final Duration LIMIT = Duration.ofSeconds(8);

    private static final Duration RESCAN_PERIOD_PER_PAGE = Duration.ofSeconds(5);
    private static final long TIMEOUT_NANOS = 1_000_000_000L;
    private static final long RESERVE_NANOS = 100_000_000L;
    private static final int TRIES_MAX = 1_000;

    private final VirtualScheduler scheduler;
    private final String name;
    private final boolean losesWakeUps;
    private final Supplier<List<DynamoNode>> nodes;
    private final VirtualRuntime runtime;
    private final SeededRandom random;
    private int groupAttempts;
    private int pagesOfLastScan = 1;
    private @Nullable Watch watch;
    private @Nullable ReadResult<V> last;

    Watcher(VirtualScheduler scheduler, String name, boolean losesWakeUps, Supplier<List<DynamoNode>> nodes) {
        this.scheduler = scheduler;
        this.name = name;
        this.losesWakeUps = losesWakeUps;
        this.nodes = nodes;
        this.runtime = new VirtualRuntime(scheduler, name, new VirtualClock(0, 0));
        this.random = scheduler.random(name);
    }

    /**
     * Returns the two watchers of a seed. One loses every wake-up, and in one seed of four both do.
     *
     * @param nodes returns the nodes that are open
     */
    public static <V> List<Watcher<V>> of(long seed, VirtualScheduler scheduler, Supplier<List<DynamoNode>> nodes) {
        return List.of(
                new Watcher<>(scheduler, "watcher-0", seed % 4 == 2, nodes),
                new Watcher<>(scheduler, "watcher-1", true, nodes));
    }

    /** Lets time pass until the listener has its first value. An exception of the listener ends the run. */
    public void start(
            String storeName, Codec<V> codec, Reconciler<V> reconciler, String key, Consumer<ReadResult<V>> listener) {
        Store<V> store = stores().open(storeName, codec, reconciler);
        for (int tries = 1; watch == null; tries++) {
            try {
                watch = store.watch(key, listener.andThen(read -> last = read));
            } catch (DynamoException e) {
                if (tries == TRIES_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Makes one attempt to watch a group, and lets time pass until the listener has the existing keys. */
    void startGroup(
            String storeName,
            Codec<V> codec,
            Reconciler<V> reconciler,
            String prefix,
            BiConsumer<String, ReadResult<V>> listener) {
        groupAttempts++;
        watch = stores().open(storeName, codec, reconciler).watchGroup(prefix, listener);
    }

    private Stores stores() {
        return new Stores(
                runtime,
                new OperationLimit(100, "client.in-flight", () -> {}),
                runtime::wallMillis,
                this::fail,
                AnyNode::new);
    }

    /** Returns a name for the current group watch. Each attempt to open one has its own order of states. */
    String groupWatchName() {
        return name + ", attempt " + groupAttempts;
    }

    /** Returns how much later the next scan is due because the last one had several pages, as on a slow disk. */
    Duration extraRescanDelay() {
        return RESCAN_PERIOD_PER_PAGE.multipliedBy(Math.max(0, pagesOfLastScan - 2));
    }

    boolean losesWakeUps() {
        return losesWakeUps;
    }

    boolean hasStarted() {
        return watch != null;
    }

    private void fail(String warning, @Nullable Throwable cause) {
        if (cause == null) {
            return; // A problem has begun or ended, which is normal under faults.
        }
        scheduler.at(scheduler.nowNanos(), null, () -> {
            throw new AssertionError("WATCH " + name + ", " + warning + ": " + cause, cause);
        });
    }

    void close() {
        Objects.requireNonNull(watch).close();
    }

    /** Suspends the process. */
    public void pause(Duration time) {
        runtime.pauseUntil(scheduler.nowNanos() + time.toNanos());
    }

    /** Returns what the listener got last. */
    public ReadResult<V> last() {
        return Objects.requireNonNull(last);
    }

    /** Returns whether the watch reports no problem. */
    public boolean isHealthy() {
        return Objects.requireNonNull(watch).problem().isEmpty();
    }

    @Override
    public String toString() {
        return name
                + (losesWakeUps ? " without wake-ups" : "")
                + (watch == null
                        ? ""
                        : watch.problem().map(why -> " (" + why + ")").orElse(""));
    }

    private final class AnyNode implements ByteStore {
        private final String store;
        private final StoreMode mode;
        private final Map<Integer, DynamoNode> homeByRank = new TreeMap<>();

        AnyNode(String store, StoreMode mode) {
            this.store = store;
            this.mode = mode;
        }

        @Override
        public CompletableFuture<Siblings> get(String key, RequestOptions options, long leftNanos) {
            return call(leftNanos, node -> node.get(key, options, leftNanos));
        }

        @Override
        public CompletableFuture<TimedRead> getTimed(String key, RequestOptions options, long leftNanos) {
            return call(leftNanos, node -> node.getTimed(key, options, leftNanos));
        }

        @Override
        public CompletableFuture<CompleteRead> getComplete(String key, long leftNanos) {
            return call(leftNanos, node -> node.getComplete(key, leftNanos));
        }

        @Override
        public CompletableFuture<Context> awaitChange(String key, Context seen, long nanos) {
            return losesWakeUps
                    ? runtime.delay(nanos).thenApply(over -> seen)
                    : call(nanos, node -> node.awaitChange(key, seen, nanos));
        }

        @Override
        public CompletableFuture<Siblings> getAnnounced(
                String key, Context announced, RequestOptions options, long leftNanos) {
            return call(leftNanos, node -> node.getAnnounced(key, announced, options, leftNanos));
        }

        @Override
        public CompletableFuture<GroupChanges> awaitGroup(String prefix, int rank, long cursor, long nanos) {
            if (losesWakeUps) {
                boolean isFirst = cursor == 0;
                return runtime.delay(isFirst ? 0 : nanos)
                        .thenApply(over -> new GroupChanges(1, isFirst, Collections.emptyMap()));
            }
            // A cursor is valid at one primary only. With another node for each wait, every answer would be a reset.
            DynamoNode home = homeByRank.compute(
                    rank,
                    (same, old) -> old != null && nodes.get().contains(old) && !random.happens(0.05) ? old : anyNode());
            return call(home, nanos, node -> node.awaitGroup(prefix, rank, cursor, nanos));
        }

        private @Nullable DynamoNode anyNode() {
            List<DynamoNode> open = nodes.get();
            return open.isEmpty() ? null : open.get(random.below(open.size()));
        }

        private <T> CompletableFuture<T> call(long nanos, Function<ByteStore, CompletableFuture<T>> request) {
            return call(anyNode(), nanos, request);
        }

        private <T> CompletableFuture<T> call(
                @Nullable DynamoNode node, long nanos, Function<ByteStore, CompletableFuture<T>> request) {
            CompletableFuture<T> answer = node == null
                    ? new CompletableFuture<>()
                    : request.apply(((EmbeddedNode) node).serve(store, mode, runtime.answers()))
                            .copy();
            var timer = runtime.schedule(
                    nanos + RESERVE_NANOS, () -> answer.completeExceptionally(new UnavailableException("no answer")));
            return answer.whenComplete((done, failure) -> timer.cancel());
        }

        @Override
        public long generation() {
            return 0;
        }

        @Override
        public long timeoutNanos(RequestOptions options, boolean isWrite) {
            return TIMEOUT_NANOS;
        }

        @Override
        public CompletableFuture<WriteResult> write(String key, Write write, RequestOptions options, long leftNanos) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Page<String>> keys(byte[] page, RequestOptions options, long leftNanos) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Page<Scanned>> scan(
                String prefix, byte[] page, RequestOptions options, long leftNanos) {
            pagesOfLastScan = page.length == 0 ? 1 : pagesOfLastScan + 1;
            return call(leftNanos, node -> node.scan(prefix, page, options, leftNanos));
        }

        @Override
        public CompletableFuture<Page<Scanned>> find(
                FieldQuery query, boolean declares, byte[] page, RequestOptions options, long leftNanos) {
            throw new UnsupportedOperationException("a watcher only watches");
        }

        @Override
        public CompletableFuture<Page<Integer>> count(
                String prefix, byte[] page, RequestOptions options, long leftNanos) {
            throw new UnsupportedOperationException("a watcher only watches");
        }

        @Override
        public void dropIndex(String field) {
            throw new UnsupportedOperationException("a watcher only watches");
        }
    }
}
