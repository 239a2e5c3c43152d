package io.dynamo.examples.dashboard.control;

import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Input;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.model.EventLog;
import io.dynamo.dashboard.page.RingApi;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** Starts and postpones anti-entropy for a partition, and fills its Merkle tree (Dynamo §4.7). */
final class AntiEntropyApi {

    private static final int EXCHANGE_SECONDS_MAX = 20;
    private static final long TIMED_OUT = -1;
    private static final Duration HOLD = Duration.ofMinutes(10);

    /** From 1,025 keys on, a tree has two levels below its root. */
    private static final int NEIGHBOURS = 1_100;

    private record Exchanged(int partition, long keysRepaired) {}

    private record Held(int partition, long seconds) {}

    private record Filled(int partition, int neighbours, int written) {}

    private final Set<Integer> held = ConcurrentHashMap.newKeySet();
    private final DemoCluster backend;
    private final RingApi ring;
    private final EventLog log;

    AntiEntropyApi(DemoCluster backend, RingApi ring, EventLog log) {
        this.backend = backend;
        this.ring = ring;
        this.log = log;
    }

    /** {@code POST /api/merkle/compare}: runs an exchange now. */
    Object compareNow(HttpCall call) {
        PlacedKey place = ring.place(key(call));
        long repaired = primary(place)
                .inspect()
                .compareNow(place.partition())
                .toCompletableFuture()
                .completeOnTimeout(TIMED_OUT, EXCHANGE_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
        release(place.partition());
        if (repaired == TIMED_OUT) {
            throw Problem.of(503, "Not confirmed", "the comparison did not end within " + EXCHANGE_SECONDS_MAX + " s")
                    .exception();
        }
        return new Exchanged(place.partition(), repaired);
    }

    /** {@code POST /api/merkle/hold}: postpones the regular exchanges of a key's partition. */
    Object hold(HttpCall call) {
        String key = key(call);
        int partition = ring.place(key).partition();
        held.add(partition);
        backend.serving().forEach(node -> node.inspect().postponeComparisons(partition, HOLD));
        log.add(EventLog.Kind.NODE, "Anti-entropy is paused for the partition of " + key, List.of());
        return new Held(partition, HOLD.toSeconds());
    }

    /** Resumes the exchanges of all partitions. */
    void release() {
        held.forEach(this::release);
    }

    private void release(int partition) {
        if (held.remove(partition)) {
            backend.serving().forEach(node -> node.inspect().postponeComparisons(partition, Duration.ZERO));
        }
    }

    /** {@code POST /api/merkle/fill}: adds keys to the partition of a key. */
    Object fill(HttpCall call) {
        String key = key(call);
        PlacedKey place = ring.place(key);
        int written = primary(place).fill(key, NEIGHBOURS).toCompletableFuture().join();
        if (written > 0) {
            log.add(EventLog.Kind.REQUEST, written + " keys were written into the partition of " + key, List.of());
        }
        return new Filled(place.partition(), NEIGHBOURS, written);
    }

    private static String key(HttpCall call) {
        JsonNode body = Input.object(call);
        Input.onlyFields(body, List.of("key"));
        return Input.key("key", Input.text(body, "key").orElse(""));
    }

    private DemoNode primary(PlacedKey place) {
        return place.preferenceList().subList(0, place.n()).stream()
                .flatMap(id -> backend.node(id).stream())
                .findFirst()
                .orElseThrow(ClusterBackend::noNodeRunning);
    }
}
