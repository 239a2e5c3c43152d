package io.dynamo.core.peer;

import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.spi.StorageException;
import org.jspecify.annotations.Nullable;

/**
 * The node that waits for the response to a request.
 *
 * @param request the request id; 0 if the sender expects no response
 * @param timeoutMicros how long the sender waits, counted from sending
 */
public record Caller(Peer peer, long request, long timeoutMicros) {
    /** Identifies a request across resends, which differ only in their remaining timeout. */
    public record Id(String node, long request) {}

    public Id id() {
        return new Id(peer.id(), request);
    }

    /** Sends the response, if one is expected. */
    public void reply(Message.Response response) {
        if (request != 0) {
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
