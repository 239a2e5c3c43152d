package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;

import io.grpc.StatusRuntimeException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Runs clients that write new keys as fast as they can. Each key is written once, so no later write hides a loss. */
final class InsertLoad implements AutoCloseable {

    private static final int CLIENTS = 16;

    private final AtomicInteger next = new AtomicInteger();
    private final Map<String, Instant> acknowledged = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Void>> clients;
    private volatile boolean isOver;

    /** Starts the clients, spread over the running nodes. The value of a key is the key: a prefix and seven digits. */
    InsertLoad(Cluster cluster, String prefix) {
        List<NodeClient> nodes = cluster.running().stream().map(cluster::client).toList();
        clients = IntStream.range(0, CLIENTS)
                .mapToObj(i -> CompletableFuture.runAsync(
                        () -> insert(nodes.get(i % nodes.size()), prefix), task -> new Thread(task, "client").start()))
                .toList();
    }

    private void insert(NodeClient node, String prefix) {
        while (!isOver) {
            String key = "%s%07d".formatted(prefix, next.getAndIncrement());
            try {
                node.put(NodeClient.Cart.unread(key), key);
                acknowledged.put(key, Instant.now());
            } catch (StatusRuntimeException unacknowledged) {
                // Nothing was promised for this key.
            }
        }
    }

    void awaitAcknowledged(int count) {
        while (acknowledged.size() < count) {
            int before = acknowledged.size();
            patiently("another write").until(() -> acknowledged.size() > before);
        }
    }

    /** Returns when the client got the acknowledgement of each key. */
    Map<String, Instant> acknowledged() {
        return acknowledged;
    }

    /** Returns the acknowledged keys whose value a node does not find. */
    List<String> lost(NodeClient node) {
        return acknowledged.keySet().parallelStream()
                .filter(key -> !node.get(key).items().equals(Set.of(key)))
                .toList();
    }

    /** Stops the clients. */
    void stop() {
        isOver = true;
        clients.forEach(CompletableFuture::join);
    }

    @Override
    public void close() {
        stop();
    }
}
