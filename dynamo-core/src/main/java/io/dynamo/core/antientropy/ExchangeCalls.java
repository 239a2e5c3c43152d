package io.dynamo.core.antientropy;

import io.dynamo.core.admission.BackgroundMemory;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PeerRequest;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.wire.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one exchange and repeats them until they are answered. Gives up after three timeouts in a row.
 */
final class ExchangeCalls {

    private static final int TIMEOUTS_MAX = 3;

    private final PendingRequests pending;
    private final Peer peer;
    private final Runnable givenUp;
    private final List<PeerRequest> open = new ArrayList<>();
    private final List<BackgroundMemory.Room> rooms = new ArrayList<>();
    private int timeouts;
    private boolean hasEnded;

    ExchangeCalls(PendingRequests pending, Peer peer, Runnable givenUp) {
        this.pending = pending;
        this.peer = peer;
        this.givenUp = givenUp;
    }

    /** Sends a request until it is answered; any response of another type ends the exchange. */
    <T extends Message.Response> void ask(Message.Request request, Class<T> type, Consumer<T> taken) {
        once(request, response -> {
            if (type.isInstance(response)) {
                taken.accept(type.cast(response));
            } else if (response == null) {
                ask(request, type, taken);
            } else {
                givenUp.run();
            }
        });
    }

    /** Sends a request once. The response is null after a timeout; nothing is called once the exchange has ended. */
    void once(Message.Request request, Consumer<Message.@Nullable Response> answer) {
        if (hasEnded) {
            return;
        }
        PeerRequest[] requests = new PeerRequest[1];
        requests[0] = PeerRequest.ask(pending, peer, request, response -> {
            open.remove(requests[0]);
            if (hasEnded) {
                return;
            }
            timeouts = response == null ? timeouts + 1 : 0;
            if (timeouts >= TIMEOUTS_MAX) {
                givenUp.run();
            } else {
                answer.accept(response);
            }
        });
        open.add(requests[0]);
    }

    /** Reserves memory for a record, until it is released or the exchange ends; returns null if there is none. */
    BackgroundMemory.@Nullable Room reserve(BackgroundMemory memory) {
        BackgroundMemory.Room room = memory.reserve();
        if (room != null) {
            rooms.add(room);
        }
        return room;
    }

    void release(BackgroundMemory.Room room) {
        room.release();
        rooms.remove(room);
    }

    boolean hasEnded() {
        return hasEnded;
    }

    void stop() {
        hasEnded = true;
        open.forEach(PeerRequest::forget);
        open.clear();
        rooms.forEach(BackgroundMemory.Room::release);
        rooms.clear();
    }
}
