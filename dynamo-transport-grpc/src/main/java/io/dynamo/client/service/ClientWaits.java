package io.dynamo.client.service;

import com.google.protobuf.ByteString;
import io.dynamo.api.Context;
import io.dynamo.api.OverloadedException;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.proto.LongPollRequest;
import io.dynamo.client.proto.LongPollResponse;
import io.dynamo.internal.operation.Failures;
import io.dynamo.proto.Mode;
import io.dynamo.spi.ByteStore;
import io.dynamo.spi.KeyGroups;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code KeyValue/LongPoll} within limits of its own. A wait is idle for seconds, so in the {@link Admission} it
 * would take the place of thousands of requests.
 *
 * <p>Thread-safe.
 */
final class ClientWaits {

    /** Waits may use the heap size divided by this. */
    static final int HEAP_PARTS = 8;

    /** Each unary wait is an HTTP/2 stream. More than half of a connection's streams remain for requests. */
    static final int UNARY_PER_CONNECTION_MAX = 1_000;

    private static final int MILLIS_DEFAULT = 5_000;
    private static final int MILLIS_MAX = 120_000;

    /** The key and the context are held in several forms. */
    private static final long REQUEST_COPIES = 4;

    private final RemoteServices services;
    private final long bytesMax;
    private final Map<Object, Integer> unary = new HashMap<>();
    private long heldBytes;

    ClientWaits(RemoteServices services, long bytesMax) {
        this.services = services;
        this.bytesMax = bytesMax;
    }

    void serve(LongPollRequest request, StreamObserver<LongPollResponse> answer) {
        Object connection = answer instanceof CallsService.Streamed ? null : AdmittedCall.CONNECTION.get();
        // One commit can answer all polls on a group at once, so each reserves room for its response.
        long responseBytes = request.hasCursor() ? KeyGroups.CHANGE_PAGE_BYTES : 0;
        long bytes = AdmittedCall.CALL_BYTES + responseBytes + REQUEST_COPIES * request.getSerializedSize();
        String refusal = enter(connection, bytes);
        if (refusal != null) {
            answer.onError(ErrorMapper.ofRead(new OverloadedException(refusal, Duration.ofMillis(MILLIS_DEFAULT))));
            return;
        }
        CompletableFuture<LongPollResponse> wait = Failures.attempt(() -> await(request));
        if (answer instanceof CallsService.Streamed<?> streamed) {
            streamed.work = wait;
        } else {
            io.grpc.Context.current().addListener(ended -> wait.cancel(false), Runnable::run);
        }
        var unused = wait.whenComplete((response, failure) -> {
            leave(connection, bytes);
            if (!wait.isCancelled()) {
                RemoteServices.reply(answer, response, failure);
            }
        });
    }

    private CompletableFuture<LongPollResponse> await(LongPollRequest request) {
        long millis = request.hasTimeoutMillis() ? Integer.toUnsignedLong(request.getTimeoutMillis()) : MILLIS_DEFAULT;
        if (millis < 1 || millis > MILLIS_MAX) {
            throw new IllegalArgumentException("timeout_millis = " + millis + "; allowed: 1 to " + MILLIS_MAX);
        }
        long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
        ByteStore store = services.store(request.getCluster(), request.getStore(), Mode.MODE_UNSPECIFIED);
        if (request.hasCursor()) {
            var changes = store.awaitGroup(request.getKey(), request.getRank(), request.getCursor(), nanos);
            return Failures.cancelling(changes, changes.thenApply(ClientWaits::groupResponse));
        }
        Context seen = Context.ofBytes(request.getContext().toByteArray());
        CompletableFuture<Context> newer = store.awaitChange(request.getKey(), seen, nanos);
        return Failures.cancelling(newer, newer.thenApply(ClientWaits::response));
    }

    private static LongPollResponse groupResponse(ByteStore.GroupChanges changes) {
        LongPollResponse.Builder response = LongPollResponse.newBuilder().setCursor(changes.cursor());
        response.setReset(changes.isReset());
        changes.contexts().forEach((key, context) -> {
            byte[] token = context.toBytes();
            if (token.length <= Context.MAX_BYTES) {
                response.putChanges(key, ByteString.copyFrom(token));
            } else {
                // The cursor must get past this key. The scan that follows reports the problem.
                response.setReset(true);
            }
        });
        return response.build();
    }

    private static LongPollResponse response(Context newer) {
        return LongPollResponse.newBuilder()
                .setContext(ByteString.copyFrom(newer.toBytes()))
                .build();
    }

    /** Counts a wait, or returns why it is refused. Only a unary wait has a connection. */
    private synchronized @Nullable String enter(@Nullable Object connection, long bytes) {
        if (heldBytes + bytes > bytesMax) {
            return "long polls have reached their limit of " + bytesMax
                    + " bytes of this node's heap: use plain reads, or another node";
        }
        if (connection != null) {
            if (unary.getOrDefault(connection, 0) == UNARY_PER_CONNECTION_MAX) {
                return "a connection may have at most " + UNARY_PER_CONNECTION_MAX
                        + " long polls open: use another connection";
            }
            unary.merge(connection, 1, Integer::sum);
        }
        heldBytes += bytes;
        return null;
    }

    private synchronized void leave(@Nullable Object connection, long bytes) {
        heldBytes -= bytes;
        unary.computeIfPresent(connection, (same, open) -> open == 1 ? null : open - 1);
    }
}
