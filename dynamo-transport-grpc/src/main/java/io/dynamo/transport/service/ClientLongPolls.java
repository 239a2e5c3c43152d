package io.dynamo.transport.service;

import com.google.protobuf.ByteString;
import io.dynamo.api.Context;
import io.dynamo.api.OverloadedException;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.proto.LongPollRequest;
import io.dynamo.client.proto.LongPollResponse;
import io.dynamo.internal.operation.Failures;
import io.dynamo.proto.Mode;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.KeyGroups;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves long polls: requests that the node holds until a key or a group of keys changes. They are idle for seconds, so
 * they would waste the slots for running calls in {@link Admission}. Instead, this class limits their memory and their
 * number per connection. Thread-safe.
 */
final class ClientLongPolls {

    /** Long polls may use the heap size divided by this. */
    static final int HEAP_PARTS = 8;

    /** Each unary long poll uses an HTTP/2 stream. This leaves over half of a connection's streams for other calls. */
    static final int UNARY_PER_CONNECTION_MAX = 1_000;

    private static final int MILLIS_DEFAULT = 5_000;
    private static final int MILLIS_MAX = 120_000;

    /** A long poll holds its key and context in several forms, so the size of its request counts this many times. */
    private static final long REQUEST_COPIES = 4;

    private final RemoteServices services;
    private final long bytesMax;
    private final Map<Object, Integer> unaryPollCounts = new HashMap<>();
    private long heldBytes;

    ClientLongPolls(RemoteServices services, long bytesMax) {
        this.services = services;
        this.bytesMax = bytesMax;
    }

    void serve(LongPollRequest request, StreamObserver<LongPollResponse> answer) {
        Object connection = answer instanceof CallsService.Streamed ? null : AdmittedCall.CONNECTION.get();
        // A poll with a cursor (a position in the change log) watches a group. One write can answer all such polls at
        // once, each with a page of changes, so each reserves memory for its response.
        long responseBytes = request.hasCursor() ? KeyGroups.CHANGE_PAGE_BYTES : 0;
        long bytes = AdmittedCall.CALL_BYTES + responseBytes + REQUEST_COPIES * request.getSerializedSize();
        String refusal = tryReserve(connection, bytes);
        if (refusal != null) {
            answer.onError(ErrorMapper.ofRead(new OverloadedException(refusal, Duration.ofMillis(MILLIS_DEFAULT))));
            return;
        }
        CompletableFuture<LongPollResponse> longPoll = Failures.attempt(() -> startPoll(request));
        if (answer instanceof CallsService.Streamed<?> streamed) {
            streamed.work = longPoll;
        } else {
            io.grpc.Context.current().addListener(ended -> longPoll.cancel(false), Runnable::run);
        }
        var unused = longPoll.whenComplete((response, failure) -> {
            release(connection, bytes);
            if (!longPoll.isCancelled()) {
                RemoteServices.reply(answer, response, failure);
            }
        });
    }

    private CompletableFuture<LongPollResponse> startPoll(LongPollRequest request) {
        long millis = request.hasTimeoutMillis() ? Integer.toUnsignedLong(request.getTimeoutMillis()) : MILLIS_DEFAULT;
        if (millis < 1 || millis > MILLIS_MAX) {
            throw new IllegalArgumentException("timeout_millis = " + millis + "; allowed: 1 to " + MILLIS_MAX);
        }
        long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
        ByteStore store = services.store(request.getCluster(), request.getStore(), Mode.MODE_UNSPECIFIED);
        if (request.hasCursor()) {
            var changes = store.awaitGroup(request.getKey(), request.getRank(), request.getCursor(), nanos);
            return Failures.cancelling(changes, changes.thenApply(ClientLongPolls::groupResponse));
        }
        Context seen = Context.ofBytes(request.getContext().toByteArray());
        CompletableFuture<Context> newer = store.awaitChange(request.getKey(), seen, nanos);
        return Failures.cancelling(newer, newer.thenApply(ClientLongPolls::keyResponse));
    }

    private static LongPollResponse groupResponse(ByteStore.GroupChanges changes) {
        LongPollResponse.Builder response = LongPollResponse.newBuilder().setCursor(changes.cursor());
        response.setReset(changes.isReset());
        changes.contexts().forEach((key, context) -> {
            byte[] token = context.toBytes();
            if (token.length <= Context.MAX_BYTES) {
                response.putChanges(key, ByteString.copyFrom(token));
            } else {
                // The context is too large to send. A reset makes the client scan the group, which reports the error.
                response.setReset(true);
            }
        });
        return response.build();
    }

    private static LongPollResponse keyResponse(Context newer) {
        return LongPollResponse.newBuilder()
                .setContext(ByteString.copyFrom(newer.toBytes()))
                .build();
    }

    /**
     * Reserves room for a long poll, and returns null on success or else the reason for refusing it. {@code connection}
     * is null for a poll that is part of a stream.
     */
    private synchronized @Nullable String tryReserve(@Nullable Object connection, long bytes) {
        if (heldBytes + bytes > bytesMax) {
            return "long polls have reached their limit of " + bytesMax
                    + " bytes of this node's heap: use plain reads, or another node";
        }
        if (connection != null) {
            if (unaryPollCounts.getOrDefault(connection, 0) == UNARY_PER_CONNECTION_MAX) {
                return "a connection may have at most " + UNARY_PER_CONNECTION_MAX
                        + " long polls open: use another connection";
            }
            unaryPollCounts.merge(connection, 1, Integer::sum);
        }
        heldBytes += bytes;
        return null;
    }

    private synchronized void release(@Nullable Object connection, long bytes) {
        heldBytes -= bytes;
        unaryPollCounts.computeIfPresent(connection, (same, open) -> open == 1 ? null : open - 1);
    }
}
