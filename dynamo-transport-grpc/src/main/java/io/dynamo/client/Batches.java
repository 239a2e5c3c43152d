package io.dynamo.client;

import com.google.protobuf.UnsafeByteOperations;
import io.dynamo.api.Context;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Trace;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteResult;
import io.dynamo.client.mapping.ApiMapper;
import io.dynamo.client.mapping.CallProtocol;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.mapping.OptionMapper;
import io.dynamo.client.proto.BulkRequest;
import io.dynamo.client.proto.BulkRequest.Entry;
import io.dynamo.client.proto.BulkResponse;
import io.dynamo.client.proto.BulkResponse.Result;
import io.dynamo.internal.Failures;
import io.dynamo.spi.Address;
import io.dynamo.spi.ByteStore.Siblings;
import io.dynamo.spi.ByteStore.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects the gets and puts of one bulk call into batches for each node (ADR 0060). A batch has one attempt, and half of
 * the timeout. A key that it has not served is repeated as a single call, under the same write id.
 *
 * <p>Thread-safe. Futures complete on callback threads.
 */
final class Batches {
    // Together below the size of the largest call that a stream takes.
    private static final int BATCH_BYTES = 192 << 10;
    private static final int ENTRY_BYTES_MAX = 16 << 10;
    private static final long LINGER_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Result NOT_SENT =
            Result.newBuilder().setNotApplied(true).build();

    private final RemoteByteStore single;
    private final Connection connection;
    // Guarded by this.
    private final Map<Target, Batch> unsent = new HashMap<>();
    // How long a batch waits to fill: a quarter of the last round trip. With a fixed time, a busy machine sends tiny
    // batches.
    private volatile long lingerNanos;

    /** What the keys of a batch share. {@code read} is null for puts. */
    private record Target(Address node, @Nullable RequestOptions read, long timeoutNanos) {}

    private static final class Batch {
        final BulkRequest.Builder request = BulkRequest.newBuilder();
        final List<CompletableFuture<Result>> results = new ArrayList<>();
        int bytes;
    }

    Batches(RemoteByteStore single) {
        this.single = single;
        this.connection = single.connection();
    }

    CompletableFuture<Siblings> get(String key, RequestOptions options, long leftNanos) {
        long endNanos = System.nanoTime() + leftNanos;
        return add(Entry.newBuilder().setKey(key).build(), options, leftNanos)
                .thenCompose(result -> result.getDone()
                        ? CompletableFuture.completedFuture(ApiMapper.siblings(result.getRead()))
                        : alone(single.get(key, options, endNanos - System.nanoTime())));
    }

    CompletableFuture<WriteResult> write(String key, Write write, RequestOptions options, long leftNanos) {
        if (write.value() == null || write.attempt().isRetry()) {
            return alone(single.write(key, write, options, leftNanos));
        }
        long endNanos = System.nanoTime() + leftNanos;
        Entry entry = Entry.newBuilder()
                .setKey(key)
                .setValue(UnsafeByteOperations.unsafeWrap(write.value()))
                .setSeen(ApiMapper.seen(write.seen()))
                .setId(ApiMapper.writeId(write.id()))
                .setOptions(
                        OptionMapper.write(options, write.expiry()).toBuilder().setSinceMillis(write.sinceMillis()))
                .build();
        return add(entry, options, leftNanos).thenCompose(result -> {
            if (result.getDone()) {
                return CompletableFuture.completedFuture(
                        new WriteResult(Context.none(), write.id(), "", List.of(), List.of(), Trace.EMPTY));
            }
            Write again = result.getNotApplied() ? write : write.again();
            return alone(single.write(key, again, options, endNanos - System.nanoTime()));
        });
    }

    private <T> CompletableFuture<T> alone(CompletableFuture<T> call) {
        return call.whenCompleteAsync(
                (done, failure) -> {}, connection.runtime().callbacks());
    }

    /** Adds an entry to its batch, unless it is large or would have too little time for a call of its own afterwards. */
    private CompletableFuture<Result> add(Entry entry, RequestOptions options, long leftNanos) {
        boolean isPut = entry.hasId();
        long timeoutNanos = single.timeoutNanos(options, isPut);
        if (entry.getSerializedSize() > ENTRY_BYTES_MAX || leftNanos < timeoutNanos / 4 * 3) {
            return CompletableFuture.completedFuture(NOT_SENT);
        }
        // A get goes where its put will go, so that the keys of a batch stay together.
        Address node = connection
                .ring()
                .nodesFor(single.store(), entry.getKey(), false)
                .get(0);
        return add(entry, new Target(node, isPut ? null : options, timeoutNanos / 2));
    }

    private synchronized CompletableFuture<Result> add(Entry entry, Target target) {
        Batch batch = unsent.computeIfAbsent(target, same -> new Batch());
        CompletableFuture<Result> result = new CompletableFuture<>();
        batch.results.add(result);
        batch.request.addEntries(entry);
        batch.bytes += entry.getSerializedSize();
        if (batch.results.size() == CallProtocol.BULK_KEYS_MAX || batch.bytes >= BATCH_BYTES) {
            send(target, batch);
        } else if (batch.results.size() == 1) {
            var unused =
                    connection.runtime().delay(LINGER_NANOS_MIN + lingerNanos).thenRun(() -> send(target, batch));
        }
        return result;
    }

    private synchronized void send(Target target, Batch batch) {
        if (!unsent.remove(target, batch)) {
            return;
        }
        BulkRequest.Builder request = batch.request;
        request.setCluster(connection.ring().cluster()).setStore(single.store()).setMode(single.mode());
        if (target.read != null) {
            request.setRead(OptionMapper.read(target.read));
        }
        // With an id, a failure says whether the batch may have arrived.
        WriteId id =
                target.read == null ? ApiMapper.writeId(request.getEntries(0).getId()) : null;
        long sentNanos = System.nanoTime();
        Duration timeout = Duration.ofNanos(target.timeoutNanos);
        var call = new FailoverCall.Operation<>(
                "batch", CallProtocol.BULK, repeated -> request.build(), id, timeout, false);
        var unused = connection
                .ask(call, List.of(target.node), false, BulkResponse::getRing)
                .whenCompleteAsync(
                        (response, failure) -> {
                            lingerNanos = Math.min((System.nanoTime() - sentNanos) / 4, target.timeoutNanos / 16);
                            end(batch.results, response, failure);
                        },
                        connection.runtime().callbacks());
    }

    private static void end(
            List<CompletableFuture<Result>> results, BulkResponse response, @Nullable Throwable failure) {
        Result unserved = failure != null && ErrorMapper.isNotApplied(failure) ? NOT_SENT : Result.getDefaultInstance();
        for (int i = 0; i < results.size(); i++) {
            if (failure != null && Failures.unwrap(failure) instanceof OverloadedException refusal) {
                results.get(i).completeExceptionally(refusal);
            } else {
                results.get(i)
                        .complete(
                                failure == null && i < response.getResultsCount() ? response.getResults(i) : unserved);
            }
        }
    }
}
