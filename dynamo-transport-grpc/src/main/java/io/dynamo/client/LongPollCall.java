package io.dynamo.client;

import io.dynamo.api.UnavailableException;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.proto.Failure;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.LongPollRequest;
import io.dynamo.client.proto.LongPollResponse;
import io.dynamo.spi.Address;
import io.dynamo.transport.tls.ConnectionErrors;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends one long poll to one node. It tries no other node, and a failure does not mark the node as down. Failover is
 * left to the read that follows the poll. Thread-safe.
 */
record LongPollCall(Address node, CompletableFuture<LongPollResponse> result)
        implements Calls.Listener<LongPollResponse> {

    /** Extra time for the response to arrive when a long poll runs until its timeout. */
    private static final long GRACE_MILLIS = 1_000;

    /** Starts a long poll. Cancelling the future ends it on the node too. */
    static CompletableFuture<LongPollResponse> start(Calls calls, Address node, LongPollRequest request) {
        CompletableFuture<LongPollResponse> result = new CompletableFuture<>();
        long nanos = TimeUnit.MILLISECONDS.toNanos(request.getTimeoutMillis() + GRACE_MILLIS);
        Runnable cancel =
                calls.begin(node, KeyValueGrpc.getLongPollMethod(), request, nanos, new LongPollCall(node, result));
        var unused = result.whenComplete((response, failure) -> cancel.run());
        return result;
    }

    @Override
    public void onSent() {}

    @Override
    public void onNext(LongPollResponse response) {
        result.complete(response);
    }

    @Override
    public void onError(Throwable thrown) {
        Failure failure = ErrorMapper.failureOf(thrown);
        result.completeExceptionally(
                failure == null
                        ? unavailable(ConnectionErrors.text(Status.fromThrowable(thrown)))
                        : ErrorMapper.toException(failure, thrown, /* id= */ null));
    }

    @Override
    public void onCompleted() {
        result.completeExceptionally(unavailable("an answer without a message"));
    }

    private UnavailableException unavailable(String reason) {
        return new UnavailableException("long poll at " + node + ": " + reason);
    }
}
