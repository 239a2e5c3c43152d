package io.dynamo.client.service;

import com.google.protobuf.ByteString;
import io.dynamo.api.Option;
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
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.Seen;
import io.dynamo.client.proto.WriteName;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.client.proto.WriteResponse;
import io.dynamo.spi.ByteStore;
import io.dynamo.spi.ByteStore.Attempt;
import io.dynamo.spi.ByteStore.Write;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.RequestOptions;
import io.dynamo.spi.RequestOptions.Verb;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Implements the gRPC service {@code dynamo.v1.KeyValue}: reads and writes for remote clients. Thread: called on event
 * loops; never blocks.
 */
final class KeyValueService extends KeyValueGrpc.KeyValueImplBase {

    private final RemoteServices services;

    KeyValueService(RemoteServices services) {
        this.services = services;
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> answer) {
        read(answer, request.getCluster(), node -> {
            ByteStore store = node.store(request.getStore());
            RequestOptions options = RequestOptions.of(Verb.GET, OptionMapper.options(request.getOptions()));
            return store.get(request.getKey(), options, store.timeoutNanos(options, false))
                    .thenApply(read -> ApiMapper.siblings(read, node.ringDigest()));
        });
    }

    @Override
    public void put(PutRequest request, StreamObserver<WriteResponse> answer) {
        write(
                answer,
                request.getCluster(),
                request.getName(),
                (node, name) -> write(
                        node.store(request.getStore()),
                        request.getKey(),
                        request.getValue().toByteArray(),
                        request.getSeen(),
                        request.getOptions(),
                        name));
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<WriteResponse> answer) {
        write(
                answer,
                request.getCluster(),
                request.getName(),
                (node, name) -> write(
                        node.store(request.getStore()),
                        request.getKey(),
                        null,
                        request.getSeen(),
                        request.getOptions(),
                        name));
    }

    private static CompletionStage<WriteResult> write(
            ByteStore store, String key, byte @Nullable [] value, Seen seen, WriteOptions given, Option.Id name) {
        RequestOptions options =
                RequestOptions.of(value == null ? Verb.DELETE : Verb.PUT, OptionMapper.options(given, name));
        Attempt attempt = name.repeated() ? Attempt.RETRY_ELSEWHERE : Attempt.FIRST;
        Write write = new Write(value, ApiMapper.context(seen), options.expiry(), name.id(), attempt);
        return store.write(key, write, options, store.timeoutNanos(options, true));
    }

    @Override
    public void keys(KeysRequest request, StreamObserver<KeysResponse> answer) {
        read(answer, request.getCluster(), node -> {
            ByteStore store = node.store(request.getStore());
            RequestOptions options = RequestOptions.of(Verb.KEYS, OptionMapper.options(request.getOptions()));
            return store.keys(request.getPage().toByteArray(), options, store.timeoutNanos(options, false))
                    .thenApply(page -> KeysResponse.newBuilder()
                            .addAllKeys(page.keys())
                            .setNextPage(ByteString.copyFrom(page.next()))
                            .setRing(node.ringDigest())
                            .build());
        });
    }

    private <A> void read(StreamObserver<A> answer, String cluster, Function<ClientService, CompletionStage<A>> call) {
        CompletionStage<A> stage;
        try {
            stage = call.apply(services.node(cluster));
        } catch (RuntimeException e) {
            answer.onError(ErrorMapper.ofRead(e));
            return;
        }
        var unused = stage.whenComplete((done, failure) -> {
            if (failure == null) {
                answer.onNext(done);
                answer.onCompleted();
            } else {
                answer.onError(ErrorMapper.ofRead(failure));
            }
        });
    }

    private void write(
            StreamObserver<WriteResponse> answer,
            String cluster,
            WriteName given,
            BiFunction<ClientService, Option.Id, CompletionStage<WriteResult>> call) {
        Option.Id name;
        try {
            name = ApiMapper.named(given, services::newWriteId);
        } catch (RuntimeException e) {
            // Without a valid id nothing was written, so this is reported like a failed read.
            answer.onError(ErrorMapper.ofRead(e));
            return;
        }
        CompletionStage<WriteResult> stage;
        ClientService node;
        try {
            node = services.node(cluster);
            stage = call.apply(node, name);
        } catch (RuntimeException e) {
            answer.onError(ErrorMapper.ofWrite(e, name, false));
            return;
        }
        var unused = stage.whenComplete((result, failure) -> {
            if (failure != null) {
                answer.onError(ErrorMapper.ofWrite(failure, name, false));
            } else {
                answer(answer, node, name, result);
            }
        });
    }

    private static void answer(
            StreamObserver<WriteResponse> answer, ClientService node, Option.Id name, WriteResult result) {
        WriteResponse response;
        try {
            response = ApiMapper.result(result, node.ringDigest());
        } catch (RuntimeException e) {
            answer.onError(ErrorMapper.ofWrite(e, name, true));
            return;
        }
        answer.onNext(response);
        answer.onCompleted();
    }
}
