package io.dynamo.core.peer;

import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordResponse;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.TransferProtocol.RangeRequest;
import io.dynamo.core.wire.TransferProtocol.RangeResponse;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends or fetches records for handoff, anti-entropy or a range copy, and leaves room on the link (ADR 0075). It first
 * waits for the link's {@link TransferWindow}. If the response is late, it sends a probe instead of the records, which
 * may still be queued. Only an answer to the probe, which has passed the same queues, makes it resend them.
 */
public final class TransferRequest extends PendingRequest {

    /** Longer than the heartbeat timeout, so that a queue in the network ends the link before it ends a transfer. */
    public static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Waiting transfers check the window at multiples of this, so that they share one timer. */
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** The size of a request and its response without their records. */
    private static final int OVERHEAD_BYTES = 256;

    private static final int RANGE_GROWTH = 4;

    private enum State {
        WAITING,
        SENT,
        PROBING,
        LOST
    }

    private final Peer target;
    private final int partition;
    private final TransferWindow window;
    private final Consumer<Message.@Nullable Response> answer;
    private Message.Request message;
    private State state = State.WAITING;
    private long sentNanos;
    private long reservedBytes;
    private Runnable release = () -> {};
    private boolean hasTried;

    private TransferRequest(
            PendingRequests requests,
            Peer target,
            int partition,
            Message.Request message,
            Consumer<Message.@Nullable Response> answer) {
        super(requests, TIMEOUT_NANOS);
        this.target = target;
        this.partition = partition;
        this.window = target.transfers();
        this.message = message;
        this.answer = answer;
    }

    /**
     * Starts a transfer, which {@link #onClose} cancels. The peer may receive the request twice.
     *
     * @param answer receives the response, which may be a rejection, or null after the timeout or without a link; never
     *     before this returns
     */
    public static TransferRequest start(
            PendingRequests requests,
            Peer target,
            int partition,
            Message.Request message,
            Consumer<Message.@Nullable Response> answer) {
        TransferRequest request = new TransferRequest(requests, target, partition, message, answer);
        requests.add(request);
        request.sendIfRoom(requests.nanoTime());
        return request;
    }

    /** Returns whether a request or its response contains records. */
    public static boolean isTransfer(Message.Request request) {
        return request instanceof PutReplicaRequest
                || request instanceof CompareRecordRequest
                || request instanceof RangeRequest;
    }

    private void sendIfRoom(long nowNanos) {
        // The timeout begins with the first attempt to send.
        deadlineNanos = hasTried ? deadlineNanos : nowNanos + TIMEOUT_NANOS;
        long freeBytes = window.freeBytes(nowNanos);
        if (freeBytes <= 0) {
            wakeIn(TICK_NANOS - Math.floorMod(nowNanos, TICK_NANOS));
            return;
        }
        long bytes = window.expectedResponseBytes();
        if (message instanceof PutReplicaRequest put) {
            bytes = (long) put.key().length + put.set().encodedBytes();
        } else if (message instanceof RangeRequest range) {
            // Many stores are small, so ranges grow from the size of recent responses.
            long wantedBytes = RANGE_GROWTH * (bytes + OVERHEAD_BYTES);
            int bytesMax = (int) Math.min(range.bytesMax(), Math.min(wantedBytes, freeBytes));
            message = new RangeRequest(range.store(), range.partition(), range.from(), bytesMax);
            bytes = Math.max(bytes, bytesMax);
        }
        reservedBytes = OVERHEAD_BYTES + bytes;
        release = window.reserve(reservedBytes, nowNanos);
        hasTried = true;
        sentNanos = nowNanos;
        send(PROBE_NANOS);
    }

    private void send(long waitNanos) {
        state = send(target, message) ? State.SENT : State.WAITING;
        if (state == State.WAITING) {
            releaseWindow();
        }
        wakeIn(waitNanos);
    }

    private void releaseWindow() {
        release.run();
        release = () -> {};
    }

    @Override
    protected void onResponse(Peer from, Message.Response response) {
        if (from != target) {
            return;
        }
        if (!(response instanceof ProbeResponse)) {
            long bytes = recordBytes(response);
            if (!(message instanceof PutReplicaRequest)) {
                window.recordResponse(bytes);
            }
            window.recordDelivery(Math.max(reservedBytes, bytes), requests.nanoTime() - sentNanos, requests.nanoTime());
            end(response);
        } else if (state == State.PROBING) {
            // The request or its response was lost, or the peer's disk is slow. Allow for a response that was
            // overtaken.
            state = State.LOST;
            wakeIn(TICK_NANOS);
        }
    }

    private static long recordBytes(Message.Response response) {
        if (response instanceof RangeResponse range) {
            return range.entries().stream()
                    .mapToLong(entry -> entry.key().length + entry.set().encodedBytes())
                    .sum();
        }
        return response instanceof CompareRecordResponse record ? record.set().encodedBytes() : 0;
    }

    @Override
    protected void onWake(long nowNanos) {
        if (hasTried ? nowNanos >= deadlineNanos : !target.isLinked()) {
            end(null);
        } else if (state == State.WAITING) {
            sendIfRoom(nowNanos);
        } else if (state == State.LOST) {
            send(Math.max(PROBE_NANOS, nowNanos - sentNanos));
        } else {
            state = State.PROBING;
            send(target, new ProbeRequest(partition));
            wakeIn(PROBE_NANOS);
        }
    }

    private void end(Message.@Nullable Response response) {
        onClose();
        answer.accept(response);
    }

    @Override
    public void onClose() {
        requests.remove(this);
        releaseWindow();
    }
}
