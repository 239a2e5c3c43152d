package io.dynamo.client;

import io.dynamo.client.RingCache.Reply;
import io.dynamo.spi.Address;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;

/**
 * Asks nodes for their time when the {@link ClusterClock} is in doubt. A client needs that time for write ids, which make
 * retries safe and contain a timestamp that nodes check against their clocks. Thread-safe.
 */
final class ClockSync {

    private final RingCache ring;
    // Both are guarded by this.
    private long lastTimeFetchNanos = System.nanoTime() - RingCache.FETCH_GAP_NANOS;
    private CompletableFuture<Void> timeFetch = CompletableFuture.completedFuture(null);

    ClockSync(RingCache ring) {
        this.ring = ring;
    }

    /**
     * Asks more nodes for their time if the first one and this process disagree: either clock may be wrong. Blocks
     * until a majority agrees or all have replied, so it is only called while connecting.
     */
    void agree(Duration timeout) throws InterruptedException {
        List<Address> members = ring.clock.isDisputed() ? ring.currentRing().members() : List.of();
        BlockingQueue<Reply> replies = ring.askAll(members, timeout.toNanos(), reply -> {});
        for (int i = 0; i < members.size() && ring.clock.isDisputed(); i++) {
            Reply reply = replies.take();
            if (reply.response() != null) {
                ring.onRingResponse(reply.response());
            }
        }
    }

    /**
     * Asks all nodes for their time, after a node has refused the id of a write. Their clocks or that of this process
     * may have jumped, which invalidates the known offsets.
     *
     * @return a future that completes when each node has answered or failed
     */
    synchronized CompletableFuture<Void> fetchNodeTimes() {
        if (System.nanoTime() - lastTimeFetchNanos >= RingCache.FETCH_GAP_NANOS) {
            lastTimeFetchNanos = System.nanoTime();
            ClientRing known = ring.currentRing();
            timeFetch = CompletableFuture.allOf(known.members().stream()
                    .map(node -> ring.fetchAsync(node, known))
                    .toArray(CompletableFuture<?>[]::new));
        }
        return timeFetch.copy();
    }
}
