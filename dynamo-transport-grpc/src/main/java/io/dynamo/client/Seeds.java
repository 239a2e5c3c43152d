package io.dynamo.client;

import com.google.common.collect.Queues;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.UnavailableException;
import io.dynamo.client.RingCache.Reply;
import io.dynamo.spi.Address;
import io.dynamo.transport.tls.ConnectionErrors;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;

/** Fetches a client's first ring from the nodes in {@code client.seeds}, and explains why if none of them can be used. */
final class Seeds {

    /** How long the other seeds get to name their cluster, once one seed serves. */
    private static final long COMPARE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ClientSettings settings;
    private final RingCache ring;

    Seeds(ClientSettings settings, RingCache ring) {
        this.settings = settings;
        this.ring = ring;
    }

    /**
     * Asks all seeds for the ring at once, and returns at most a second after one that serves has answered. The others
     * may be silent or refuse the client. A new JVM's first call may time out merely because classes are still
     * loading, so after a timeout the seeds are asked again, until {@code client.connect-timeout} has passed. If only
     * seeds that do not serve yet have answered by then, their ring is used.
     *
     * @param waitsForCluster whether to ask again even if the seeds are down, or do not serve yet
     * @throws UnavailableException if none answers; with the reasons of the last attempts
     * @throws SecurityException if none serves, and one refuses this client
     * @throws IllegalStateException if the seeds belong to different clusters, or none serves and one does not belong
     *     to {@code client.cluster}
     */
    void fetchRing(boolean waitsForCluster) throws InterruptedException {
        List<Address> seeds = settings.seeds();
        long startNanos = System.nanoTime();
        long endNanos = startNanos + settings.connectTimeout().toNanos();
        List<ReplicaAnswer> tries = new ArrayList<>();
        boolean asksAgain;
        do {
            tries.clear();
            asksAgain = false;
            RuntimeException refusal = null;
            long timeoutNanos = Math.min(settings.timeout().toNanos(), endNanos - System.nanoTime());
            BlockingQueue<Reply> replies = ring.askAll(seeds, timeoutNanos, ring::recordSeed);
            for (int i = 0; i < seeds.size(); i++) {
                Reply reply = replies.take();
                refuseSecondCluster();
                Status status = reply.status();
                if (status.getCode() == Status.Code.PERMISSION_DENIED) {
                    refusal = new SecurityException(status.getDescription(), status.asRuntimeException());
                } else if (reply.response() == null) {
                    String advice =
                            ConnectionErrors.advice(status, settings.tls().enabled(), "client.tls");
                    tries.add(new ReplicaAnswer(
                            reply.node().host() + ":" + reply.node().port(),
                            ReplicaAnswer.Status.UNREACHABLE,
                            Duration.ofNanos(System.nanoTime() - startNanos),
                            ConnectionErrors.text(status) + advice));
                } else {
                    try {
                        ring.onRingResponse(reply.response());
                    } catch (IllegalStateException otherCluster) {
                        refusal = new IllegalStateException("seed " + reply.node() + ": " + otherCluster.getMessage());
                        continue;
                    }
                    if (!reply.response().getNotServing()) {
                        compareClusters(replies, seeds.size() - i - 1);
                        return;
                    }
                }
                // Retrying does not fix a certificate error.
                asksAgain |= (waitsForCluster && !(status.getCause() instanceof SSLException))
                        || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
            }
            if (refusal != null) {
                throw refusal;
            }
        } while (asksAgain && (waitsForCluster || !ring.hasRing()) && sleepBeforeRetry(endNanos));
        if (!ring.hasRing()) {
            String limit = asksAgain ? " within client.connect-timeout" : "";
            throw new UnavailableException("no seed has answered" + limit + ": " + tries);
        }
    }

    /**
     * Sleeps between two rounds over the seeds, and returns whether to start another. A round without enough time is
     * skipped, because its timeouts would hide why the earlier rounds failed.
     */
    private boolean sleepBeforeRetry(long endNanos) throws InterruptedException {
        ring.channels.reconnect();
        boolean isLast = endNanos - System.nanoTime() < 2 * RingCache.FETCH_GAP_NANOS;
        long untilNanos = isLast ? endNanos : System.nanoTime() + RingCache.FETCH_GAP_NANOS;
        while (untilNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(untilNanos - System.nanoTime());
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
        return !isLast;
    }

    /** Waits briefly for the pending replies, unless {@code client.cluster} has the id and so leaves no doubt. */
    private void compareClusters(BlockingQueue<Reply> replies, int pending) throws InterruptedException {
        if (!settings.cluster().equals(ring.cluster())) {
            Queues.drain(replies, new ArrayList<>(), pending, COMPARE_NANOS, TimeUnit.NANOSECONDS);
            refuseSecondCluster();
        }
    }

    private void refuseSecondCluster() {
        ring.seedClusters.conflict().ifPresent(conflict -> {
            throw new IllegalStateException(conflict);
        });
    }
}
