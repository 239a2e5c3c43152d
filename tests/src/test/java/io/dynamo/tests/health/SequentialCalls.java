package io.dynamo.tests.health;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An application whose calls on one key never overlap, so that each read has one right answer. Every write stores a
 * higher number than the writes before it, padded to a random size. Half of the calls go through a faulty node.
 */
final class SequentialCalls {
    static final String STORE = "numbers";
    static final Reconciler<String> HIGHEST = (one, other) -> number(one) > number(other) ? one : other;

    private static final int PADDING_MAX = 1_000;

    /** An acknowledged write. */
    record Write(long number, String node, Duration start) {}

    /**
     * A call that has ended.
     *
     * @param missed the last write of its region, if the call has read an older value
     * @param foundNothing whether a read has returned no value, or the function of an update was given none
     */
    record Call(
            String key,
            String node,
            Duration start,
            Duration end,
            @Nullable Throwable failure,
            @Nullable Write missed,
            boolean isWrite,
            boolean foundNothing) {}

    private static final class Key {
        final String name;
        final Map<String, Write> lastWriteByRegion = new HashMap<>();

        @Nullable
        ReadResult<String> lastRead;

        Key(String name) {
            this.name = name;
        }
    }

    final List<Call> ended = new ArrayList<>();
    final List<String> faulty;

    private int started;
    private final VirtualCluster cluster;
    private final Reconciler<String> reconciler;
    private final UnaryOperator<String> regionOfNode;
    private final RandomGenerator random;
    // A node that hangs must not take all keys.
    private final int openCallsMax;
    private final Map<String, Integer> openCalls = new HashMap<>();
    private final Deque<Key> idle = new ArrayDeque<>();
    private final Map<DynamoNode, AsyncStore<String>> stores = new IdentityHashMap<>();

    SequentialCalls(
            VirtualCluster cluster,
            Reconciler<String> reconciler,
            List<String> faulty,
            List<String> keys,
            UnaryOperator<String> regionOfNode,
            RandomGenerator random) {
        this.cluster = cluster;
        this.reconciler = reconciler;
        this.faulty = faulty;
        this.regionOfNode = regionOfNode;
        this.random = random;
        this.openCallsMax = keys.size() / (faulty.size() + 1);
        keys.forEach(key -> idle.add(new Key(key)));
    }

    /** Runs the cluster, and starts calls at random times. */
    void run(Duration length, int callsPerSecond) {
        Duration end = cluster.now().plus(length);
        while (cluster.now().compareTo(end) < 0) {
            long leftNanos = end.minus(cluster.now()).toNanos();
            cluster.run(Duration.ofNanos(Math.min(leftNanos, random.nextLong(2_000_000_000L / callsPerSecond))));
            List<String> ids = random.nextBoolean() ? faulty : cluster.ids();
            String id = ids.get(random.nextInt(ids.size()));
            DynamoNode node = cluster.isRunning(id) ? cluster.node(id) : null;
            // The simulator returns a restarted node earlier than DynamoNode.open would.
            if (node != null
                    && !idle.isEmpty()
                    && openCalls.getOrDefault(id, 0) < openCallsMax
                    && (stores.containsKey(node) || node.health().serving())) {
                start(node, idle.remove());
            }
        }
    }

    private void start(DynamoNode node, Key key) {
        Write write = new Write(++started, node.id(), cluster.now());
        openCalls.merge(node.id(), 1, Integer::sum);
        String region = regionOfNode.apply(node.id());
        Write last = key.lastWriteByRegion.get(region);
        long[] seen = {Long.MAX_VALUE};
        boolean isWrite = last == null || random.nextInt(3) > 0;
        AsyncStore<String> store = stores.computeIfAbsent(
                node, opened -> opened.store(STORE, Codec.utf8(), reconciler).async());
        CompletionStage<?> call = isWrite ? write(store, key, write.number(), seen) : read(store, key, seen);
        var unused = call.whenComplete((result, failure) -> {
            openCalls.merge(node.id(), -1, Integer::sum);
            boolean isStale = failure == null && last != null && seen[0] < last.number();
            Write missed = isStale ? last : null;
            ended.add(new Call(
                    key.name, node.id(), write.start(), cluster.now(), failure, missed, isWrite, seen[0] == 0));
            if (failure == null && isWrite) {
                key.lastWriteByRegion.put(region, write);
            }
            // Some keys are used again at once, before handoff or read repair can help.
            if (random.nextInt(3) == 0) {
                idle.addFirst(key);
            } else {
                idle.addLast(key);
            }
        });
    }

    private CompletionStage<?> read(AsyncStore<String> store, Key key, long[] seen) {
        CompletionStage<ReadResult<String>> call = random.nextBoolean()
                ? store.get(key.name)
                : store.getAll(List.of(key.name))
                        .thenApply(all -> Optional.ofNullable(all.reads().get(key.name))
                                .orElseThrow(() -> new IllegalStateException(all.toString())));
        return call.thenAccept(read -> {
            seen[0] = number(read.value().orElse("0"));
            key.lastRead = read;
        });
    }

    /** Puts with the context of a read that came directly before, and otherwise updates. */
    private CompletionStage<?> write(AsyncStore<String> store, Key key, long number, long[] seen) {
        String value = number + " ".repeat(random.nextInt(PADDING_MAX));
        ReadResult<String> read = key.lastRead;
        key.lastRead = null;
        if (read != null) {
            return store.put(key.name, value, read.context());
        }
        return store.update(key.name, old -> {
            seen[0] = number(old.orElse("0"));
            return Optional.of(value);
        });
    }

    private static long number(String value) {
        return Long.parseLong(value.strip());
    }
}
