package io.dynamo.client.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.dynamo.api.Context;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteResult;
import io.dynamo.client.mapping.ApiMapper;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.mapping.OptionMapper;
import io.dynamo.client.proto.DeleteRequest;
import io.dynamo.client.proto.GetRequest;
import io.dynamo.client.proto.GetResponse;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.KeysRequest;
import io.dynamo.client.proto.KeysResponse;
import io.dynamo.client.proto.LongPollRequest;
import io.dynamo.client.proto.LongPollResponse;
import io.dynamo.client.proto.OpenRequest;
import io.dynamo.client.proto.OpenResponse;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.ScanRequest;
import io.dynamo.client.proto.ScanResponse;
import io.dynamo.client.proto.WriteName;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.client.proto.WriteResponse;
import io.dynamo.internal.operation.Failures;
import io.dynamo.spi.ByteStore;
import io.dynamo.spi.ByteStore.Attempt;
import io.dynamo.spi.ByteStore.Write;
import io.dynamo.spi.ClientService;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Implements the gRPC service {@code dynamo.v1.KeyValue}: reads and writes for remote clients. Thread: called on event
 * loops; never blocks.
 */
final class KeyValueService extends KeyValueGrpc.KeyValueImplBase {

    private final RemoteServices services;
    private final Admission admission;

    KeyValueService(RemoteServices services, Admission admission) {
        this.services = services;
        this.admission = admission;
    }

    @Override
    public void open(OpenRequest request, StreamObserver<OpenResponse> answer) {
        services.admit(request, 0, answer, call -> {
            ByteStore store = services.store(request.getCluster(), request.getStore(), request.getMode());
            return CompletableFuture.completedFuture(OpenResponse.newBuilder()
                    .setGeneration(store.generation())
                    .setReconciler(store.reconciler())
                    .build());
        });
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> answer) {
        services.admit(request, request.getOptions().getTimeoutMillis(), answer, call -> {
            ClientService node = services.node(request.getCluster());
            ByteStore store = services.store(request.getCluster(), request.getStore(), request.getMode());
            RequestOptions options =
                    OptionMapper.options(Verb.GET, request.getOptions()).build();
            long leftNanos = call.leftNanos(store.timeoutNanos(options, false));
            if (request.getComplete()) {
                return store.getComplete(request.getKey(), leftNanos)
                        .thenApply(read -> ApiMapper.siblings(read.siblings(), node.ringDigest()).toBuilder()
                                .setCompleteBeforeMillis(read.beforeMillis())
                                .build());
            }
            Context announced = Context.ofBytes(request.getAnnounced().toByteArray());
            var found = announced.isNone()
                    ? store.get(request.getKey(), options, leftNanos)
                    : store.getAnnounced(request.getKey(), announced, options, leftNanos);
            return found.thenApply(read -> ApiMapper.siblings(read, node.ringDigest()));
        });
    }

    @Override
    public void longPoll(LongPollRequest request, StreamObserver<LongPollResponse> answer) {
        services.waits().serve(request, answer);
    }

    @Override
    public void keys(KeysRequest request, StreamObserver<KeysResponse> answer) {
        services.admit(request, request.getOptions().getTimeoutMillis(), answer, call -> {
            ClientService node = services.node(request.getCluster());
            ByteStore store = services.store(request.getCluster(), request.getStore(), request.getMode());
            RequestOptions options =
                    OptionMapper.options(Verb.KEYS, request.getOptions()).build();
            return store.keys(
                            request.getPage().toByteArray(),
                            options,
                            call.leftNanos(store.timeoutNanos(options, false)))
                    .thenApply(page -> KeysResponse.newBuilder()
                            .addAllKeys(page.items())
                            .setNextPage(ByteString.copyFrom(page.next()))
                            .setRing(node.ringDigest())
                            .build());
        });
    }

    @Override
    public void scan(ScanRequest request, StreamObserver<ScanResponse> answer) {
        services.admit(request, request.getOptions().getTimeoutMillis(), answer, call -> {
            ClientService node = services.node(request.getCluster());
            ByteStore store = services.store(request.getCluster(), request.getStore(), request.getMode());
            RequestOptions.Builder given = OptionMapper.options(Verb.SCAN, request.getOptions());
            if (!request.getAfter().isEmpty()) {
                given.after(request.getAfter());
            }
            RequestOptions options = given.build();
            long leftNanos = call.leftNanos(store.timeoutNanos(options, false));
            return store.scan(request.getPrefix(), request.getPage().toByteArray(), options, leftNanos)
                    .thenApply(page -> ApiMapper.page(page, node.ringDigest()));
        });
    }

    @Override
    public void put(PutRequest request, StreamObserver<WriteResponse> answer) {
        write(request, request.getOptions(), request.getName(), answer, (call, name) -> {
            ByteStore store = services.store(request.getCluster(), request.getStore(), request.getMode());
            RequestOptions options = OptionMapper.options(Verb.PUT, request.getOptions(), name);
            Write put = toWrite(request, options, name.id(), attempt(request.getName(), name));
            return store.write(request.getKey(), put, options, call.leftNanos(store.timeoutNanos(options, true)));
        });
    }

    static Write toWrite(PutRequest put, RequestOptions options, WriteId id, Attempt attempt) {
        Context seen = ApiMapper.context(put.getSeen());
        long sinceMillis = put.getOptions().getSinceMillis();
        return new Write(put.getValue().toByteArray(), seen, options.expiry(), id, attempt, sinceMillis, null);
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<WriteResponse> answer) {
        write(request, request.getOptions(), request.getName(), answer, (call, name) -> {
            ByteStore store = services.store(request.getCluster(), request.getStore(), request.getMode());
            RequestOptions options = OptionMapper.options(Verb.DELETE, request.getOptions(), name);
            Write delete = new Write(
                    null,
                    ApiMapper.context(request.getSeen()),
                    options.expiry(),
                    name.id(),
                    attempt(request.getName(), name),
                    request.getOptions().getSinceMillis(),
                    ApiMapper.tombstoneMetadata(request.getTombstoneMetadata()));
            return store.write(request.getKey(), delete, options, call.leftNanos(store.timeoutNanos(options, true)));
        });
    }

    /** A write is anonymous if the node has created its id, which the client does not know yet (ADR 0004). */
    private static Attempt attempt(WriteName given, RequestOptions.Id name) {
        if (!given.hasId()) {
            return Attempt.ANONYMOUS;
        }
        return name.isRetry() ? Attempt.RETRY_ELSEWHERE : Attempt.FIRST;
    }

    private void write(
            MessageLite request,
            WriteOptions options,
            WriteName given,
            StreamObserver<WriteResponse> answer,
            BiFunction<AdmittedCall, RequestOptions.Id, CompletionStage<WriteResult>> work) {
        RequestOptions.Id name;
        try {
            name = ApiMapper.named(given, services::newWriteId);
        } catch (RuntimeException e) {
            // Without a valid id nothing was written, so this is reported like a failed read.
            answer.onError(ErrorMapper.ofRead(e));
            return;
        }
        admission.offer(new AdmittedCall(admission, services.loop(), request, options.getTimeoutMillis(), answer) {
            @Override
            CompletionStage<?> serve() {
                return Failures.attempt(() -> work.apply(this, name)).whenComplete((result, failure) -> {
                    if (failure == null) {
                        answer(answer, name, result);
                    } else {
                        answer.onError(ErrorMapper.ofWrite(failure, name, false));
                    }
                });
            }

            @Override
            public void refuse() {
                services.countShed();
                answer.onError(ErrorMapper.notBegun(name));
            }
        });
    }

    private void answer(StreamObserver<WriteResponse> answer, RequestOptions.Id name, WriteResult result) {
        WriteResponse response;
        try {
            response = ApiMapper.result(result, services.node().ringDigest());
        } catch (RuntimeException e) {
            answer.onError(ErrorMapper.ofWrite(e, name, true));
            return;
        }
        answer.onNext(response);
        answer.onCompleted();
    }
}
