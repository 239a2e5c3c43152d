package io.dynamo.client.service;

import static io.dynamo.client.mapping.CallProtocol.BULK_KEYS_MAX;

import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.client.mapping.ApiMapper;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.mapping.OptionMapper;
import io.dynamo.client.proto.BulkRequest;
import io.dynamo.client.proto.BulkRequest.Entry;
import io.dynamo.client.proto.BulkResponse;
import io.dynamo.client.proto.BulkResponse.Result;
import io.dynamo.spi.ByteStore;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** Serves a batch of gets or puts. Each key is an operation of its own on the node (ADR 0060). Thread: event loops. */
record BulkService(RemoteServices services) {
    private static final int REPLY_BYTES_MAX = 1 << 20;
    private static final Result DONE = Result.newBuilder().setDone(true).build();

    void serve(BulkRequest request, StreamObserver<BulkResponse> answer) {
        int count = request.getEntriesCount();
        if (count > BULK_KEYS_MAX) {
            String problem = "a batch of " + count + " entries; allowed: up to " + BULK_KEYS_MAX;
            answer.onError(ErrorMapper.ofRead(new IllegalArgumentException(problem)));
            return;
        }
        services.admit(request, 0, answer, call -> {
            ByteStore store = services.store(request.getCluster(), request.getStore(), request.getMode());
            RequestOptions read =
                    OptionMapper.options(Verb.GET, request.getRead()).build();
            var response = BulkResponse.newBuilder().setRing(services.node().ringDigest());
            AtomicLong room = new AtomicLong(REPLY_BYTES_MAX);
            // From here on nothing may fail the whole batch: the client would take all keys as not applied.
            List<CompletableFuture<Result>> results = new ArrayList<>(count);
            for (Entry entry : request.getEntriesList()) {
                results.add(call.part(
                                () -> request.hasRead() ? get(call, store, entry, read, room) : put(call, store, entry))
                        .exceptionally(BulkService::failed)
                        .toCompletableFuture());
            }
            return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                    .thenApply(all -> {
                        results.forEach(result -> response.addResults(result.join()));
                        return response.build();
                    });
        });
    }

    private static CompletionStage<Result> get(
            AdmittedCall call, ByteStore store, Entry entry, RequestOptions options, AtomicLong room) {
        long leftNanos = call.leftNanos(store.timeoutNanos(options, false));
        return store.get(entry.getKey(), options, leftNanos).thenApply(read -> {
            Result result =
                    DONE.toBuilder().setRead(ApiMapper.siblings(read, 0)).build();
            return room.addAndGet(-result.getSerializedSize()) >= 0 ? result : Result.getDefaultInstance();
        });
    }

    private static CompletionStage<Result> put(AdmittedCall call, ByteStore store, Entry entry) {
        var name = new KeyValueService.Name(new RequestOptions.Id(ApiMapper.writeId(entry.getId()), false), true);
        var content = new KeyValueService.Content(entry.getValue().toByteArray(), null);
        return KeyValueService.write(call, store, entry.getKey(), content, entry.getSeen(), entry.getOptions(), name)
                .thenApply(written -> DONE);
    }

    private static Result failed(Throwable failure) {
        return Result.newBuilder()
                .setNotApplied(ErrorMapper.isNotApplied(failure))
                .build();
    }
}
