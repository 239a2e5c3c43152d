package io.dynamo.client;

import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.UnavailableException;
import io.dynamo.client.RingCache.Reply;
import io.dynamo.client.proto.RingResponse;
import io.dynamo.client.tls.ConnectionErrors;
import io.dynamo.spi.Address;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches a client's first ring from the nodes in {@code client.seeds}, and explains why if none of them can be used. */
final class Seeds {

    private static final Logger LOG = LoggerFactory.getLogger("io.dynamo.client");

    private final ClientSettings settings;
    private final RingCache ring;
    private final Map<String, Address> seedsByCluster = new ConcurrentHashMap<>();

    Seeds(ClientSettings settings, RingCache ring) {
        this.settings = settings;
        this.ring = ring;
    }

    /**
     * Asks all seeds for the ring at once, and returns when one that serves has answered. The others may be silent or
     * refuse the client. A new JVM's first call may time out merely because classes are still loading, so after a
     * timeout the seeds are asked again, until {@code client.connect-timeout} has passed. If only seeds that do not
     * serve yet have answered by then, their ring is used.
     *
     * @param waitsForCluster whether to ask again even if the seeds are down, or do not serve yet
     * @throws UnavailableException if none answers; with the reasons of the last attempts
     * @throws SecurityException if none serves, and one refuses this client
     * @throws IllegalStateException if none serves, and one belongs to another cluster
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
            BlockingQueue<Reply> replies = ring.askAll(seeds, timeoutNanos, this::warnOfSecondCluster);
            for (int i = 0; i < seeds.size(); i++) {
                Reply reply = replies.take();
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
                        if (!reply.response().getNotServing()) {
                            return;
                        }
                    } catch (IllegalStateException otherCluster) {
                        refusal = new IllegalStateException("seed " + reply.node() + ": " + otherCluster.getMessage());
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

    /** The fastest seed decides on the cluster, so even a reply that arrives after connecting is compared. */
    private void warnOfSecondCluster(Reply reply) {
        RingResponse response = reply.response();
        if (response != null
                && RingCache.isCluster(response.getCluster(), settings.cluster())
                && seedsByCluster.putIfAbsent(response.getCluster(), reply.node()) == null
                && seedsByCluster.size() > 1) {
            LOG.warn(
                    "client.seeds leads to different clusters, and the client uses the one that answers first: {};"
                            + " remove the wrong seeds, or set client.cluster to the intended NAME/ID",
                    seedsByCluster);
        }
    }
}
