package io.dynamo.tests.sim;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.WriteResult;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes new keys, changes old ones and deletes older ones all the time, each through another node, and reads each write
 * through yet another one. Every key has one writer, so the only right answer is its last value, or none.
 */
final class SteadyLoad {

    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration LIMIT = Duration.ofSeconds(5);

    /** The reads that returned a wrong value, or none. */
    final List<String> wrong = new ArrayList<>();

    final List<String> failed = new ArrayList<>();
    int operations;
    /** The writes that the next read did not see, because a fallback held them for a primary. */
    int missed;

    private final VirtualCluster cluster;
    // The right answer for each key: one value, or none if it was deleted.
    private final Map<String, List<String>> values = new TreeMap<>();
    private int turns;
    private boolean isRunning = true;

    SteadyLoad(VirtualCluster cluster) {
        this.cluster = cluster;
        turn();
    }

    private void turn() {
        if (isRunning) {
            cluster.after(PAUSE, this::turn);
            turns++;
            // Some turns change or delete a key that was written long enough ago to have settled; each key only once.
            if (turns % 4 == 0 && turns > 400) {
                write("k" + changedAt(turns), List.of("v" + turns));
            } else if (turns % 4 == 2 && turns > 802) {
                write("k" + changedAt(turns - 402), List.of());
            } else {
                write("k" + turns, List.of("v" + turns));
            }
        }
    }

    private static int changedAt(int turn) {
        return turn / 2 - 101;
    }

    /** Writes a value, or deletes the key. */
    private void write(String key, List<String> value) {
        int through = turns;
        // Until the write is answered, the key may have either value: its coordinator may crash.
        List<String> earlier = values.remove(key);
        var unused = store(through)
                .get(key)
                .thenCompose(before -> {
                    operations++;
                    check(key, earlier, before, "before it was changed");
                    return (value.isEmpty()
                                    ? store(through).delete(key, before.context())
                                    : store(through).put(key, value.get(0), before.context()))
                            .thenCompose(written -> readBack(key, value, before, written, through + 1));
                })
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        failed.add(cluster.now() + " " + key + ": " + failure);
                        // It is not known whether the write was applied.
                        values.remove(key);
                    }
                });
    }

    private CompletionStage<Void> readBack(
            String key, List<String> value, ReadResult<String> before, WriteResult written, int through) {
        operations++;
        values.put(key, value);
        return store(through).get(key).thenAccept(after -> {
            operations++;
            // A read may miss a write that is still a hint: docs/guarantees.md, "What can be lost".
            boolean isMissed = !written.hinted().isEmpty() && after.siblings().equals(before.siblings());
            if (isMissed) {
                missed++;
            } else {
                check(key, value, after, "after it was written");
            }
        });
    }

    private void check(String key, @Nullable List<String> value, ReadResult<String> found, String when) {
        if (value != null && !found.siblings().equals(value)) {
            wrong.add(cluster.now() + " " + key + ": " + found.siblings() + " instead of " + value + " " + when);
        }
    }

    /** Stops the load, and reads every key through every node. */
    void end() {
        isRunning = false;
        cluster.run(LIMIT);
        for (int node = 0; node < nodes().size(); node++) {
            for (String key : values.keySet()) {
                check(key, values.get(key), await(store(node).get(key)), "in the end on " + nodes().get(node));
            }
        }
    }

    private <T> T await(CompletionStage<T> stage) {
        return cluster.await(stage, LIMIT);
    }

    /** Applications use the nodes that reach most primaries, and avoid one that is about to leave or stop. */
    private List<String> nodes() {
        Map<Long, List<String>> byMissing = cluster.members().latest().members().stream()
                .filter(member -> member.standing() == Standing.JOINED && !member.awaitsFirstStart())
                .map(Member::id)
                .filter(id -> cluster.node(id) != null && !cluster.machine(id).isStopping())
                .collect(Collectors.groupingBy(this::missingPrimaries, TreeMap::new, Collectors.toList()));
        return byMissing.values().iterator().next();
    }

    private long missingPrimaries(String id) {
        return cluster.node(id).health().missing().stream()
                .filter(other -> cluster.members().latest().voters().contains(other) && cluster.node(other) != null)
                .count();
    }

    private AsyncStore<String> store(int number) {
        List<String> nodes = nodes();
        return cluster.node(nodes.get(number % nodes.size()))
                .store("notes", Codec.utf8(), Reconciler.siblings())
                .async();
    }
}
