package io.dynamo.client.service;

import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.client.mapping.BatchMapper;
import io.dynamo.client.mapping.OptionMapper;
import io.dynamo.client.proto.BatchesGrpc;
import io.dynamo.client.proto.ReadBatchRequest;
import io.dynamo.client.proto.ReadBatchResponse;
import io.dynamo.client.proto.WriteBatchRequest;
import io.dynamo.client.proto.WriteBatchResponse;
import io.dynamo.spi.ByteStore;
import io.dynamo.spi.ByteStore.Put;
import io.grpc.stub.StreamObserver;
import java.util.List;

/** Implements the gRPC service {@code dynamo.internal.v1.Batches} (ADR 0060). Thread: called on event loops; never blocks. */
final class BatchesService extends BatchesGrpc.BatchesImplBase {
    private final RemoteServices services;

    BatchesService(RemoteServices services) {
        this.services = services;
    }

    @Override
    public void read(ReadBatchRequest request, StreamObserver<ReadBatchResponse> answer) {
        services.admit(request, request.getOptions().getTimeoutMillis(), answer, call -> {
            check(request.getKeysList());
            ByteStore store = services.store(request.getCluster(), request.getStore(), request.getMode());
            RequestOptions options =
                    OptionMapper.options(Verb.GET_ALL, request.getOptions()).build();
            var response =
                    ReadBatchResponse.newBuilder().setRing(services.node().ringDigest());
            return store.readBatch(request.getKeysList(), options, call.leftNanos(store.timeoutNanos(options, false)))
                    .thenApply(heads -> response.addAllHeads(
                                    heads.stream().map(BatchMapper::head).toList())
                            .build());
        });
    }

    @Override
    public void write(WriteBatchRequest request, StreamObserver<WriteBatchResponse> answer) {
        services.admit(request, request.getOptions().getTimeoutMillis(), answer, call -> {
            check(request.getPutsList().stream()
                    .map(WriteBatchRequest.Put::getKey)
                    .toList());
            ByteStore store = services.store(request.getCluster(), request.getStore(), request.getMode());
            RequestOptions options = BatchMapper.options(request.getOptions());
            List<Put> puts =
                    request.getPutsList().stream().map(BatchMapper::put).toList();
            var response =
                    WriteBatchResponse.newBuilder().setRing(services.node().ringDigest());
            // Once a write has begun, nothing may refuse the call: the client would take all keys as not applied.
            return store.writeBatch(puts, options, call.leftNanos(store.timeoutNanos(options, true)))
                    .thenApply(fates -> response.addAllFates(
                                    fates.stream().map(BatchMapper::fate).toList())
                            .build());
        });
    }

    private static void check(List<String> keys) {
        if (keys.isEmpty() || keys.size() > ByteStore.BATCH_KEYS_MAX || keys.contains("")) {
            throw new IllegalArgumentException("a batch of " + keys.size() + " keys; allowed: 1 to "
                    + ByteStore.BATCH_KEYS_MAX + " keys, none of them empty");
        }
    }
}
