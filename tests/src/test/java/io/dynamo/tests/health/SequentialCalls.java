package io.dynamo.tests.health;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An application whose calls on one key never overlap, so that each read has one right answer. Every write stores a
 * higher number than the writes before it. Half of the calls go through the faulty node.
 */
final class SequentialCalls {
    private static final int KEYS = 400;
    private static final Reconciler<String> HIGHEST =
            (one, other) -> Long.parseLong(one) > Long.parseLong(other) ? one : other;

    /** A call that has failed, or has missed an acknowledged write. */
    record Defect(boolean isFailure, boolean involvesFaultyNode, String description) {}

    private static final class Key {
        final String name;
        long acknowledged;
        boolean wasWrittenOnFaultyNode;

        @Nullable
        ReadResult<String> lastRead;

        Key(String name) {
            this.name = name;
        }
    }

    final List<Defect> defects = new ArrayList<>();
    int started;
    int ended;

    private final SimulatedCluster cluster;
    private final String faulty;
    private final RandomGenerator random;
    private final Deque<Key> idle = new ArrayDeque<>();
    private final Map<DynamoNode, AsyncStore<String>> stores = new IdentityHashMap<>();

    SequentialCalls(SimulatedCluster cluster, String faulty, RandomGenerator random) {
        this.cluster = cluster;
        this.faulty = faulty;
        this.random = random;
        for (int i = 0; i < KEYS; i++) {
            idle.add(new Key("key" + i));
        }
    }

    /** Runs the cluster, and starts calls at random times. */
    void run(Duration length, int callsPerSecond) {
        Duration end = cluster.now().plus(length);
        while (cluster.now().compareTo(end) < 0) {
            long leftNanos = end.minus(cluster.now()).toNanos();
            cluster.run(Duration.ofNanos(Math.min(leftNanos, random.nextLong(2_000_000_000L / callsPerSecond))));
            List<String> ids = cluster.ids();
            String id = random.nextBoolean() ? faulty : ids.get(random.nextInt(ids.size()));
            DynamoNode node = cluster.isRunning(id) ? cluster.node(id) : null;
            // The simulator returns a restarted node earlier than DynamoNode.open would.
            if (node != null
                    && !idle.isEmpty()
                    && (stores.containsKey(node) || node.health().serving())) {
                start(node, idle.remove());
            }
        }
    }

    private void start(DynamoNode node, Key key) {
        boolean isFaulty = node.id().equals(faulty);
        String where = key.name + " on " + node.id() + " at " + cluster.now().toMillis() + " ms";
        long number = ++started;
        long[] seen = {key.acknowledged};
        boolean isWrite = key.acknowledged == 0 || random.nextInt(3) > 0;
        AsyncStore<String> store = stores.computeIfAbsent(
                node, opened -> opened.store("numbers", Codec.utf8(), HIGHEST).async());
        CompletionStage<?> call = isWrite ? write(store, key, number, seen) : read(store, key, seen);
        var unused = call.whenComplete((result, failure) -> {
            ended++;
            if (failure != null) {
                defects.add(new Defect(true, isFaulty, where + ": " + failure));
            } else if (seen[0] < key.acknowledged) {
                String text = where + ": read " + seen[0] + " instead of " + key.acknowledged;
                defects.add(new Defect(false, isFaulty || key.wasWrittenOnFaultyNode, text));
            }
            if (failure == null && isWrite) {
                key.acknowledged = number;
                key.wasWrittenOnFaultyNode = isFaulty;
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
            seen[0] = number(read.value());
            key.lastRead = read;
        });
    }

    /** Puts with the context of a read that came directly before, and otherwise updates. */
    private static CompletionStage<?> write(AsyncStore<String> store, Key key, long number, long[] seen) {
        ReadResult<String> read = key.lastRead;
        key.lastRead = null;
        if (read != null) {
            return store.put(key.name, Long.toString(number), read.context());
        }
        return store.update(key.name, old -> {
            seen[0] = number(old);
            return Optional.of(Long.toString(number));
        });
    }

    private static long number(Optional<String> value) {
        return value.map(Long::parseLong).orElse(0L);
    }
}
