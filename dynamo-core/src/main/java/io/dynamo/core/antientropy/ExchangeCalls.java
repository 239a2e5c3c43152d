package io.dynamo.core.antientropy;

import io.dynamo.core.admission.BackgroundMemory;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PeerRequest;
import io.dynamo.core.peer.PendingRequest;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.peer.TransferRequest;
import io.dynamo.core.wire.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one {@link Exchange} to its peer, and retries them. Gives up after three timeouts in a row,
 * or after one without a link. It also tracks the memory that the exchange has reserved, so that {@link #stop} can
 * release it.
 */
final class ExchangeCalls {

    private static final int TIMEOUTS_MAX = 3;

    private final PendingRequests pending;
    private final Peer peer;
    private final int partition;
    private final Runnable onGiveUp;
    private final List<PendingRequest> inFlight = new ArrayList<>();
    private final List<BackgroundMemory.Room> reservations = new ArrayList<>();
    private int consecutiveTimeouts;
    private boolean hasEnded;

    ExchangeCalls(PendingRequests pending, Peer peer, int partition, Runnable onGiveUp) {
        this.pending = pending;
        this.peer = peer;
        this.partition = partition;
        this.onGiveUp = onGiveUp;
    }

    /** Sends a request until it is answered; any response of another type ends the exchange. */
    <T extends Message.Response> void ask(Message.Request request, Class<T> type, Consumer<T> onResponse) {
        askOnce(request, response -> {
            if (type.isInstance(response)) {
                onResponse.accept(type.cast(response));
            } else if (response == null) {
                ask(request, type, onResponse);
            } else {
                onGiveUp.run();
            }
        });
    }

    /** Sends a request once. The response is null after a timeout; nothing is called once the exchange has ended. */
    void askOnce(Message.Request request, Consumer<Message.@Nullable Response> answer) {
        if (hasEnded) {
            return;
        }
        PendingRequest[] requests = new PendingRequest[1]; // Lets the callback refer to its own request.
        Consumer<Message.@Nullable Response> onEnded = response -> {
            inFlight.remove(requests[0]);
            if (hasEnded) {
                return;
            }
            consecutiveTimeouts = response == null ? consecutiveTimeouts + 1 : 0;
            if (consecutiveTimeouts >= TIMEOUTS_MAX || (response == null && !peer.isLinked())) {
                onGiveUp.run();
            } else {
                answer.accept(response);
            }
        };
        requests[0] = TransferRequest.isTransfer(request)
                ? TransferRequest.start(pending, peer, partition, request, onEnded)
                : PeerRequest.ask(pending, peer, request, onEnded);
        inFlight.add(requests[0]);
    }

    /** Reserves memory for a record, until it is released or the exchange ends; returns null if none is free. */
    BackgroundMemory.@Nullable Room reserve(BackgroundMemory memory) {
        BackgroundMemory.Room room = memory.reserve();
        if (room != null) {
            reservations.add(room);
        }
        return room;
    }

    void release(BackgroundMemory.Room room) {
        room.release();
        reservations.remove(room);
    }

    boolean hasEnded() {
        return hasEnded;
    }

    void stop() {
        hasEnded = true;
        inFlight.forEach(PendingRequest::onClose);
        inFlight.clear();
        reservations.forEach(BackgroundMemory.Room::release);
        reservations.clear();
    }
}
