package io.dynamo.transport.service;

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
import io.dynamo.client.proto.WriteIdentity;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.client.proto.WriteResponse;
import io.dynamo.internal.operation.Failures;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Write;
import io.dynamo.spi.internal.FieldQuery;
import io.dynamo.spi.internal.TurnRefusal;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Implements the gRPC service {@code dynamo.v1.KeyValue}: reads and writes for remote clients. Every call except a long
 * poll first waits for {@link Admission}, the overload control. A write has an identity: an id by which nodes recognize
 * its retries, and whether it is one. Thread: called on event loops; never blocks.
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
        services.admit(
                request,
                /* timeoutMillis= */ 0,
                answer,
                call -> {
                    ByteStore store = services.store(request.getCluster(), request.getStore(), request.getMode());
                    if (request.getForDocuments()) {
                        store.declareDocuments();
                    } else if (request.getForClaims()) {
                        store.declareClaims();
                    }
                    store.declareIndexes(request.getIndexedFieldsList());
                    if (request.hasDropsIndex()) {
                        store.dropIndex(request.getDropsIndex());
                    }
                    return CompletableFuture.completedFuture(OpenResponse.newBuilder()
                            .setGeneration(store.generation())
                            .setReconciler(store.reconciler())
                            .setRefusesBlindPuts(store.refusesBlindPuts())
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
            long leftNanos = call.leftNanos(store.timeoutNanos(options, /* isWrite= */ false));
            if (request.hasEndsTurnOf()) {
                store.endTurn(request.getKey(), request.getEndsTurnOf());
                return CompletableFuture.completedFuture(
                        GetResponse.newBuilder().setRing(node.ringDigest()).build());
            }
            if (request.getComplete()) { // a read that needs a response from every member
                return store.getComplete(request.getKey(), leftNanos)
                        .thenApply(read -> ApiMapper.siblings(read.siblings(), node.ringDigest()).toBuilder()
                                .setCompleteBeforeMillis(read.beforeMillis())
                                .build());
            }
            if (request.getOptions().getPr() == RequestOptions.MAJORITY) { // the read of a claim
                return store.getTimed(request.getKey(), options, leftNanos)
                        .thenApply(read -> ApiMapper.siblings(read.siblings(), node.ringDigest()).toBuilder()
                                .setEarliestMillis(read.earliestMillis())
                                .setLatestMillis(read.latestMillis())
                                .setLifetimeMillis(read.lifetimeMillis())
                                .build());
            }
            // Versions that a long poll or a scan has reported to the client. The read must include them.
            Context announced = Context.ofBytes(request.getAnnounced().toByteArray());
            var found = announced.isNone()
                    ? store.get(request.getKey(), options, leftNanos)
                    : store.getAnnounced(request.getKey(), announced, options, leftNanos);
            return found.thenApply(read -> ApiMapper.siblings(read, node.ringDigest()));
        });
    }

    @Override
    public void longPoll(LongPollRequest request, StreamObserver<LongPollResponse> answer) {
        services.longPolls().serve(request, answer);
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
                            call.leftNanos(store.timeoutNanos(options, /* isWrite= */ false)))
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
            long leftNanos = call.leftNanos(store.timeoutNanos(options, /* isWrite= */ false));
            byte[] start = request.getPage().toByteArray();
            if (request.hasQuery()) {
                return store.find(toQuery(request), request.getQuery().getDeclaresIndex(), start, options, leftNanos)
                        .thenApply(page -> ApiMapper.page(page, node.ringDigest()));
            } else if (request.getOnlyCount()) {
                return store.count(request.getPrefix(), start, options, leftNanos)
                        .thenApply(page -> ScanResponse.newBuilder()
                                .setCount(page.items().getFirst())
                                .setNextPage(ByteString.copyFrom(page.next()))
                                .setRing(node.ringDigest())
                                .build());
            }
            return store.scan(request.getPrefix(), start, options, leftNanos)
                    .thenApply(page -> ApiMapper.page(page, node.ringDigest()));
        });
    }

    private static FieldQuery toQuery(ScanRequest request) {
        if (request.getOnlyCount() || !request.getPrefix().isEmpty()) {
            throw new IllegalArgumentException("query is set with prefix or only_count; allowed: a query alone");
        }
        var query = request.getQuery();
        return new FieldQuery(query.getField(), query.getJson(), query.getIncludesAbsent());
    }

    @Override
    public void put(PutRequest request, StreamObserver<WriteResponse> answer) {
        write(request, request.getOptions(), request.getName(), answer, (call, identity) -> {
            ByteStore store = services.store(request.getCluster(), request.getStore(), request.getMode());
            RequestOptions options = OptionMapper.options(Verb.PUT, request.getOptions(), identity);
            Write put = toWrite(request, options, identity.id(), attempt(request.getName(), identity));
            return store.write(request.getKey(), put, options, call.leftNanos(store.timeoutNanos(options, true)));
        });
    }

    static Write toWrite(PutRequest put, RequestOptions options, WriteId id, Attempt attempt) {
        Context seen = ApiMapper.context(put.getSeen());
        long sinceMillis = put.getOptions().getSinceMillis();
        return new Write(
                put.getValue().toByteArray(),
                seen,
                options.expiry(),
                id,
                attempt,
                sinceMillis,
                null,
                put.getByKey(),
                put.getIsRemoval());
    }

    static Write toWrite(DeleteRequest delete, WriteId id, Attempt attempt) {
        return new Write(
                /* value= */ null,
                ApiMapper.context(delete.getSeen()),
                /* expiry= */ null,
                id,
                attempt,
                delete.getOptions().getSinceMillis(),
                ApiMapper.tombstoneMetadata(delete.getTombstoneMetadata()),
                delete.getByKey(),
                /* isRemoval= */ false);
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<WriteResponse> answer) {
        write(request, request.getOptions(), request.getName(), answer, (call, identity) -> {
            ByteStore store = services.store(request.getCluster(), request.getStore(), request.getMode());
            RequestOptions options = OptionMapper.options(Verb.DELETE, request.getOptions(), identity);
            Write delete = toWrite(request, identity.id(), attempt(request.getName(), identity));
            return store.write(request.getKey(), delete, options, call.leftNanos(store.timeoutNanos(options, true)));
        });
    }

    /** Returns whether this is a first attempt or a retry. It is anonymous if the client sent no id. */
    private static Attempt attempt(WriteIdentity given, RequestOptions.Id identity) {
        if (!given.hasId()) {
            return Attempt.ANONYMOUS;
        }
        return identity.isRetry() ? Attempt.RETRY_ELSEWHERE : Attempt.FIRST;
    }

    /** Runs a put or delete once it is admitted. Its errors carry the write id, so that the client can retry it. */
    private void write(
            MessageLite request,
            WriteOptions options,
            WriteIdentity given,
            StreamObserver<WriteResponse> answer,
            BiFunction<AdmittedCall, RequestOptions.Id, CompletionStage<WriteResult>> work) {
        RequestOptions.Id identity;
        try {
            identity = ApiMapper.idOrNew(given, services::newWriteId);
        } catch (RuntimeException e) {
            // Without a valid id nothing was written, so this is reported like a failed read.
            answer.onError(ErrorMapper.ofRead(e));
            return;
        }
        admission.offer(new AdmittedCall(admission, services.loop(), request, options.getTimeoutMillis(), answer) {
            @Override
            CompletionStage<?> serve() {
                return Failures.attempt(() -> work.apply(this, identity)).whenComplete((result, failure) -> {
                    if (failure == null) {
                        sendWriteResult(answer, identity, result);
                    } else if (Failures.unwrap(failure) instanceof TurnRefusal refusal) {
                        sendRefusal(answer, identity, refusal);
                    } else {
                        answer.onError(ErrorMapper.ofWrite(failure, identity, /* succeeded= */ false));
                    }
                });
            }

            @Override
            public void refuse() {
                services.countShed();
                answer.onError(ErrorMapper.notBegun(identity));
            }
        });
    }

    private void sendRefusal(StreamObserver<WriteResponse> answer, RequestOptions.Id identity, TurnRefusal refusal) {
        WriteResponse response;
        try {
            response = ApiMapper.refusal(refusal, services.node().ringDigest());
        } catch (RuntimeException e) {
            answer.onError(ErrorMapper.ofWrite(e, identity, /* succeeded= */ false));
            return;
        }
        answer.onNext(response);
        answer.onCompleted();
    }

    private void sendWriteResult(StreamObserver<WriteResponse> answer, RequestOptions.Id identity, WriteResult result) {
        WriteResponse response;
        try {
            response = ApiMapper.result(result, services.node().ringDigest());
        } catch (RuntimeException e) {
            answer.onError(ErrorMapper.ofWrite(e, identity, /* succeeded= */ true));
            return;
        }
        answer.onNext(response);
        answer.onCompleted();
    }
}
