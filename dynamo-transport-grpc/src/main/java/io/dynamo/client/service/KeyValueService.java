package io.dynamo.client.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.WriteResult;
import io.dynamo.client.mapping.ApiMapper;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.mapping.OptionMapper;
import io.dynamo.client.mapping.TraceMapper;
import io.dynamo.client.proto.DeleteRequest;
import io.dynamo.client.proto.GetRequest;
import io.dynamo.client.proto.GetResponse;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.KeysRequest;
import io.dynamo.client.proto.KeysResponse;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.Value;
import io.dynamo.client.proto.WriteName;
import io.dynamo.client.proto.WriteResponse;
import io.dynamo.spi.ClientService;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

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
        read(
                answer,
                request.getCluster(),
                node -> node.store(request.getStore())
                        .get(request.getKey(), OptionMapper.options(request.getOptions())),
                KeyValueService::response);
    }

    private static GetResponse response(ClientService node, ReadResult<byte[]> result) {
        GetResponse.Builder response = GetResponse.newBuilder()
                .setContext(UnsafeByteOperations.unsafeWrap(result.context().toBytes()))
                .setTrace(TraceMapper.toProto(result.trace()))
                .setRing(node.ringDigest())
                .setSessionExpired(result.sessionExpired());
        byte[] latest = result.value().orElse(null);
        for (byte[] value : result.siblings()) {
            if (value == latest) {
                response.setLatest(response.getValuesCount());
            }
            response.addValues(Value.newBuilder().setData(UnsafeByteOperations.unsafeWrap(value)));
        }
        return response.build();
    }

    @Override
    public void put(PutRequest request, StreamObserver<WriteResponse> answer) {
        write(answer, request.getCluster(), request.getName(), (node, name) -> {
            Context seen = ApiMapper.context(request.getSeen());
            Option[] options = OptionMapper.options(request.getOptions(), name);
            byte[] value = request.getValue().toByteArray();
            return node.store(request.getStore()).put(request.getKey(), value, seen, options);
        });
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<WriteResponse> answer) {
        write(answer, request.getCluster(), request.getName(), (node, name) -> {
            Context seen = ApiMapper.context(request.getSeen());
            Option[] options = OptionMapper.options(request.getOptions(), name);
            return node.store(request.getStore()).delete(request.getKey(), seen, options);
        });
    }

    @Override
    public void keys(KeysRequest request, StreamObserver<KeysResponse> answer) {
        read(
                answer,
                request.getCluster(),
                node -> node.keys(
                        request.getStore(),
                        request.getPage().toByteArray(),
                        OptionMapper.options(request.getOptions())),
                (node, page) -> KeysResponse.newBuilder()
                        .addAllKeys(page.keys())
                        .setNextPage(ByteString.copyFrom(page.next()))
                        .setRing(node.ringDigest())
                        .build());
    }

    private <T, A> void read(
            StreamObserver<A> answer,
            String cluster,
            Function<ClientService, CompletionStage<T>> call,
            BiFunction<ClientService, T, A> response) {
        CompletionStage<A> stage;
        try {
            ClientService node = services.node(cluster);
            stage = call.apply(node).thenApply(done -> response.apply(node, done));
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
