package io.dynamo.core.peer;

import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.spi.StorageException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The node that waits for the response to a request.
 *
 * @param request the request id; 0 if the sender expects no response
 * @param timeoutMicros how long the sender waits, counted from sending
 * @param batch collects the response if the request is part of a batch; null if the response goes straight to the peer
 */
public record Caller(
        Peer peer,
        long request,
        long timeoutMicros,
        @Nullable Consumer<Message.Response> batch) {

    public Caller(Peer peer, long request, long timeoutMicros) {
        this(peer, request, timeoutMicros, null);
    }

    /** Identifies a request across resends, which differ only in their remaining timeout. */
    public record Id(String node, long request) {}

    public Id id() {
        return new Id(peer.id(), request);
    }

    /** Sends the response, if one is expected. */
    public void reply(Message.Response response) {
        if (batch != null) {
            batch.accept(response);
        } else if (request != 0) {
            peer.reply(request, response);
        }
    }

    public void reject(Rejection.Reason reason, String detail) {
        reply(new Rejection(reason, detail));
    }

    public void reject(@Nullable StorageException failure) {
        reject(Rejection.Reason.STORAGE_FAILED, String.valueOf(failure));
    }
}
