package io.dynamo.transport.service;

import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.WriteId;
import io.dynamo.client.mapping.ApiMapper;
import io.dynamo.client.mapping.BatchMapper;
import io.dynamo.client.mapping.OptionMapper;
import io.dynamo.client.proto.BatchRequest;
import io.dynamo.client.proto.BatchResponse;
import io.dynamo.client.proto.BatchesGrpc;
import io.dynamo.client.proto.DeleteRequest;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Put;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;

/**
 * Implements the gRPC service {@code dynamo.internal.v1.Batches}, which reads or writes many keys in one call and
 * returns a result per key (a "head" for a read, a "fate" for a write). Thread: called on event loops; never blocks.
 */
final class BatchesService extends BatchesGrpc.BatchesImplBase {
    private final RemoteServices services;

    BatchesService(RemoteServices services) {
        this.services = services;
    }

    @Override
    public void read(BatchRequest request, StreamObserver<BatchResponse> answer) {
        services.admit(request, request.getReadOptions().getTimeoutMillis(), answer, call -> {
            checkKeys(request.getKeysList());
            ByteStore store = services.store(request.getCluster(), request.getStore(), request.getMode());
            RequestOptions options = OptionMapper.options(Verb.GET_ALL, request.getReadOptions())
                    .bulk(!request.getForSingleCalls())
                    .build();
            var response = BatchResponse.newBuilder().setRing(services.node().ringDigest());
            long leftNanos = call.leftNanos(store.timeoutNanos(options, /* isWrite= */ false));
            return store.readBatch(request.getKeysList(), request.getWithValues(), options, leftNanos)
                    .thenApply(heads -> response.addAllHeads(
                                    heads.stream().map(BatchMapper::head).toList())
                            .build());
        });
    }

    @Override
    public void write(BatchRequest request, StreamObserver<BatchResponse> answer) {
        services.admit(request, request.getWriteOptions().getTimeoutMillis(), answer, call -> {
            List<Put> puts = new ArrayList<>(request.getPutsCount() + request.getDeletesCount());
            request.getPutsList().forEach(put -> puts.add(toPut(put)));
            request.getDeletesList().forEach(delete -> puts.add(toPut(delete)));
            checkKeys(puts.stream().map(Put::key).toList());
            ByteStore store = services.store(request.getCluster(), request.getStore(), request.getMode());
            RequestOptions options = options(request.getWriteOptions())
                    .bulk(!request.getForSingleCalls())
                    .build();
            var response = BatchResponse.newBuilder().setRing(services.node().ringDigest());
            // All checks come before this point: a later refusal would make the client assume nothing was written.
            return store.writeBatch(puts, options, call.leftNanos(store.timeoutNanos(options, true)))
                    .thenApply(
                            written -> BatchMapper.addWritten(response, written).build());
        });
    }

    private static Put toPut(PutRequest in) {
        WriteId id = ApiMapper.writeId(in.getName().getId());
        RequestOptions own = in.hasOptions() ? options(in.getOptions()).build() : RequestOptions.NONE;
        return new Put(
                in.getKey(),
                KeyValueService.toWrite(in, own, id, Attempt.FIRST),
                OptionMapper.coalescedCalls(in.getOptions()));
    }

    private static Put toPut(DeleteRequest in) {
        WriteId id = ApiMapper.writeId(in.getName().getId());
        return new Put(
                in.getKey(),
                KeyValueService.toWrite(in, id, Attempt.FIRST),
                OptionMapper.coalescedCalls(in.getOptions()));
    }

    private static RequestOptions.Builder options(WriteOptions in) {
        return OptionMapper.applyWriteOptions(new RequestOptions.Builder(Verb.PUT), in);
    }

    private static void checkKeys(List<String> keys) {
        if (keys.isEmpty() || keys.size() > ByteStore.BATCH_KEYS_MAX || keys.contains("")) {
            throw new IllegalArgumentException("a batch of " + keys.size() + " keys; allowed: 1 to "
                    + ByteStore.BATCH_KEYS_MAX + " keys, none of them empty");
        }
    }
}
