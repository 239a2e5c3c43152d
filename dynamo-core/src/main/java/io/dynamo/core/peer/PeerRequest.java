package io.dynamo.core.peer;

import io.dynamo.core.wire.Message;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a request to one peer, and sends it again under the same id until the peer answers or the request times out.
 * The peer may receive it twice, so it must be idempotent.
 */
public final class PeerRequest extends PendingRequest {

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long RESEND_NANOS = TIMEOUT_NANOS / 4;

    private final Peer target;
    private final Message.Request message;
    private final Consumer<Message.@Nullable Response> answer;

    private PeerRequest(
            PendingRequests requests,
            Peer target,
            Message.Request message,
            Consumer<Message.@Nullable Response> answer) {
        super(requests, TIMEOUT_NANOS);
        this.target = target;
        this.message = message;
        this.answer = answer;
    }

    /**
     * Sends a request.
     *
     * @param answer receives the response, which may be a rejection, or null after the timeout; never before this
     *     returns
     */
    public static PeerRequest ask(
            PendingRequests requests,
            Peer target,
            Message.Request message,
            Consumer<Message.@Nullable Response> answer) {
        PeerRequest request = new PeerRequest(requests, target, message, answer);
        requests.add(request);
        request.send();
        return request;
    }

    /** Cancels the request: its answer is ignored. */
    public void cancel() {
        requests.remove(this);
    }

    /** Sends the message. A failure is ignored, as the message is sent again soon. */
    private void send() {
        send(target, message);
        wakeIn(RESEND_NANOS);
    }

    @Override
    protected void onResponse(Peer from, Message.Response response) {
        if (from == target) {
            requests.remove(this);
            answer.accept(response);
        }
    }

    @Override
    protected void onWake(long nowNanos) {
        if (nowNanos >= deadlineNanos) {
            requests.remove(this);
            answer.accept(null);
        } else {
            send();
        }
    }
}
