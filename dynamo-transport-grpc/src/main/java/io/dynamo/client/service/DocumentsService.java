package io.dynamo.client.service;

import com.google.protobuf.ByteString;
import io.dynamo.api.Option;
import io.dynamo.api.Plugins;
import io.dynamo.api.StoreMode;
import io.dynamo.api.ValueException;
import io.dynamo.api.document.Document;
import io.dynamo.client.mapping.OptionMapper;
import io.dynamo.client.proto.DocumentChange;
import io.dynamo.client.proto.DocumentsGrpc;
import io.dynamo.client.proto.GetDocumentRequest;
import io.dynamo.client.proto.GetDocumentResponse;
import io.dynamo.client.proto.PatchRequest;
import io.dynamo.client.proto.PatchResponse;
import io.dynamo.internal.Failures;
import io.dynamo.spi.ByteStore;
import io.dynamo.spi.ByteStore.Siblings;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.JsonDocuments;
import io.dynamo.spi.RequestOptions;
import io.dynamo.spi.RequestOptions.Verb;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Implements the gRPC service {@code dynamo.v1.Documents}. Thread: called on event loops; never blocks. */
final class DocumentsService extends DocumentsGrpc.DocumentsImplBase {
    /** A change may read the document, which replays the changes before it. */
    private static final int CHANGES_MAX = 100;

    private final RemoteServices services;
    private final JsonDocuments json;

    DocumentsService(RemoteServices services, JsonDocuments json) {
        this.services = services;
        this.json = json;
    }

    /** Returns the service, or one that names the missing module. */
    static DocumentsGrpc.DocumentsImplBase of(RemoteServices services) {
        return Plugins.load(JsonDocuments.class)
                .findFirst()
                .<DocumentsGrpc.DocumentsImplBase>map(json -> new DocumentsService(services, json))
                .orElseGet(WithoutJson::new);
    }

    @Override
    public void get(GetDocumentRequest request, StreamObserver<GetDocumentResponse> answer) {
        services.admit(request, request.getOptions().getTimeoutMillis(), answer, call -> {
            // Without a mode, so that a read defines no store.
            ByteStore store = services.store(request.getCluster(), request.getStore(), StoreMode.UNDECIDED);
            RequestOptions options = RequestOptions.of(Verb.GET, OptionMapper.options(request.getOptions()));
            return store.get(request.getKey(), options, call.leftNanos(store.timeoutNanos(options, false)))
                    .thenApply(this::merged);
        });
    }

    private GetDocumentResponse merged(Siblings read) {
        Optional<Document> document = read.values().stream()
                .map(sibling -> Document.CODEC.decode(sibling.value()))
                .reduce(Document.RECONCILER::merge);
        return GetDocumentResponse.newBuilder()
                .setJson(document.map(json::show).orElse(""))
                .setContext(ByteString.copyFrom(read.context().toBytes()))
                .build();
    }

    @Override
    public void patch(PatchRequest request, StreamObserver<PatchResponse> answer) {
        services.admit(request, request.getOptions().getTimeoutMillis(), answer, call -> {
            ClientService node = services.node(request.getCluster());
            if (request.getChangesCount() > CHANGES_MAX) {
                throw new IllegalArgumentException(
                        "changes: " + request.getChangesCount() + "; allowed: at most " + CHANGES_MAX);
            }
            Option[] given = OptionMapper.options(request.getOptions());
            long timeoutNanos = services.store(request.getCluster(), request.getStore(), StoreMode.SIBLINGS)
                    .timeoutNanos(RequestOptions.of(Verb.UPDATE, given), true);
            Option[] options = Arrays.copyOf(given, given.length + 1);
            options[given.length] = Option.timeoutAtMost(Duration.ofNanos(call.leftNanos(timeoutNanos)));
            return node.documents(request.getStore())
                    .update(request.getKey(), old -> Optional.of(apply(old.orElse(Document.EMPTY), request)), options)
                    .exceptionallyCompose(DocumentsService::restated)
                    .thenApply(changed -> PatchResponse.newBuilder()
                            .setJson(json.show(changed.orElseThrow()))
                            .build());
        });
    }

    /** A key that holds no document is the client's mistake. */
    private static <T> CompletionStage<T> restated(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        return CompletableFuture.failedStage(
                cause instanceof ValueException ? Objects.requireNonNull(cause.getCause()) : cause);
    }

    private Document apply(Document stored, PatchRequest request) {
        Document document = stored;
        for (DocumentChange change : request.getChangesList()) {
            String path = change.getPath();
            document = switch (change.getChangeCase()) {
                case SET -> json.set(document, path, change.getSet());
                case REMOVE -> change.getRemove() ? document.remove(path) : document;
                case ADD_ELEMENT -> json.addElement(document, path, change.getAddElement());
                case REMOVE_ELEMENT -> json.removeElement(document, path, change.getRemoveElement());
                case INCREMENT -> json.increment(document, path, change.getIncrement());
                case CHANGE_NOT_SET ->
                    throw new IllegalArgumentException("the change of " + path
                            + " is empty; allowed: set, remove, add_element, remove_element or increment");
            };
        }
        return document;
    }

    private static final class WithoutJson extends DocumentsGrpc.DocumentsImplBase {
        private static final Status MISSING = Status.UNIMPLEMENTED.withDescription(
                "this node serves no documents: add dynamo-json to its class path");

        @Override
        public void get(GetDocumentRequest request, StreamObserver<GetDocumentResponse> answer) {
            answer.onError(MISSING.asRuntimeException());
        }

        @Override
        public void patch(PatchRequest request, StreamObserver<PatchResponse> answer) {
            answer.onError(MISSING.asRuntimeException());
        }
    }
}
