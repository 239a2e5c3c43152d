package io.dynamo.client.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.dynamo.api.Option;
import io.dynamo.api.Plugins;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.ValueException;
import io.dynamo.api.document.Document;
import io.dynamo.client.mapping.OptionMapper;
import io.dynamo.client.proto.DeleteDocumentRequest;
import io.dynamo.client.proto.DeleteDocumentResponse;
import io.dynamo.client.proto.DocumentChange;
import io.dynamo.client.proto.DocumentsGrpc;
import io.dynamo.client.proto.GetDocumentRequest;
import io.dynamo.client.proto.GetDocumentResponse;
import io.dynamo.client.proto.PatchRequest;
import io.dynamo.client.proto.PatchResponse;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.HeapReservation;
import io.dynamo.internal.operation.Remains;
import io.dynamo.internal.runtime.Threads;
import io.dynamo.internal.store.Stores;
import io.dynamo.proto.Mode;
import io.dynamo.spi.ByteStore;
import io.dynamo.spi.ByteStore.Siblings;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.JsonDocuments;
import io.dynamo.spi.JsonDocuments.Patch;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** Implements the gRPC service {@code dynamo.v1.Documents}. Thread: called on event loops, which neither parse nor render JSON. */
final class DocumentsService extends DocumentsGrpc.DocumentsImplBase {
    private static final int CHANGES_MAX = 100;
    private static final int THREADS = Math.max(2, Runtime.getRuntime().availableProcessors());

    private final RemoteServices services;
    private final JsonDocuments json;
    // The admission bounds the queue; idle threads end.
    private final ThreadPoolExecutor rendering = new ThreadPoolExecutor(
            THREADS, THREADS, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Threads.daemons("dynamo-json"));

    DocumentsService(RemoteServices services, JsonDocuments json) {
        this.services = services;
        this.json = json;
        rendering.allowCoreThreadTimeOut(true);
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
        admit(request, request.getOptions().getTimeoutMillis(), answer, (call, heap) -> {
            // Without a mode, so that a read defines no store.
            ByteStore store = services.store(request.getCluster(), request.getStore(), Mode.MODE_UNSPECIFIED);
            RequestOptions options =
                    OptionMapper.options(Verb.GET, request.getOptions()).build();
            long leftNanos = call.leftNanos(store.timeoutNanos(options, false));
            return (request.getComplete()
                            ? store.getComplete(request.getKey(), leftNanos).thenApply(ByteStore.CompleteRead::siblings)
                            : store.get(request.getKey(), options, leftNanos))
                    .thenApply(heap::cover)
                    .thenApplyAsync(this::merged, rendering);
        });
    }

    private GetDocumentResponse merged(Siblings read) {
        Optional<Document> document =
                Remains.applyTo(read).stream().map(Document.CODEC::decode).reduce(Document.RECONCILER::merge);
        return GetDocumentResponse.newBuilder()
                .setJson(document.map(json::show).orElse(""))
                .setContext(ByteString.copyFrom(read.context().toBytes()))
                .setSessionExpired(read.sessionExpired())
                .build();
    }

    @Override
    public void patch(PatchRequest request, StreamObserver<PatchResponse> answer) {
        admit(request, request.getOptions().getTimeoutMillis(), answer, (call, heap) -> {
            ClientService node = services.node(request.getCluster());
            if (request.getChangesCount() > CHANGES_MAX) {
                throw new IllegalArgumentException(
                        "changes: " + request.getChangesCount() + "; allowed: at most " + CHANGES_MAX);
            }
            // A tiny field takes about twice as many bytes in a document as in JSON.
            heap.cover(2L * request.getSerializedSize());
            Option[] options = options(call, request.getCluster(), request.getStore(), request.getOptions());
            Store<Document> store = node.documents(request.getStore());
            PatchResponse.Builder response = PatchResponse.newBuilder();
            UnaryOperator<Optional<Document>> apply = old -> {
                Patch patch = json.patch(old.orElse(Document.EMPTY), node.valueBytesMax(), Stores.millis(store));
                request.getChangesList().forEach(change -> apply(patch, change));
                // Before the write, so that nothing is stored that cannot be shown.
                response.setJson(patch.show());
                return Optional.of(patch.document());
            };
            return Stores.reserving(heap, store)
                    .update(request.getKey(), apply, options)
                    .exceptionallyCompose(DocumentsService::restated)
                    .thenApply(changed -> response.build());
        });
    }

    @Override
    public void delete(DeleteDocumentRequest request, StreamObserver<DeleteDocumentResponse> answer) {
        admit(
                request,
                request.getOptions().getTimeoutMillis(),
                answer,
                (call, heap) -> Stores.reserving(
                                heap, services.node(request.getCluster()).documents(request.getStore()))
                        .delete(
                                request.getKey(),
                                options(call, request.getCluster(), request.getStore(), request.getOptions()))
                        .thenApply(deleted -> DeleteDocumentResponse.getDefaultInstance()));
    }

    private <A> void admit(
            MessageLite request,
            int timeoutMillis,
            StreamObserver<A> answer,
            BiFunction<AdmittedCall, HeapReservation, CompletionStage<A>> work) {
        services.admit(
                request,
                timeoutMillis,
                answer,
                call -> HeapReservation.run(heap -> {
                    if (call.isCancelled()) {
                        throw new UnavailableException("the call was cancelled while it waited for memory");
                    }
                    return work.apply(call, heap);
                }));
    }

    private Option[] options(AdmittedCall call, String cluster, String store, WriteOptions wanted) {
        Option given = RequestOptions.asOption(options -> OptionMapper.fill(options, wanted));
        long timeoutNanos = services.store(cluster, store, Mode.MODE_SIBLINGS)
                .timeoutNanos(RequestOptions.of(Verb.UPDATE, given), true);
        return new Option[] {given, Option.timeoutAtMost(Duration.ofNanos(call.leftNanos(timeoutNanos)))};
    }

    /** A key that holds no document is the client's mistake. */
    private static <T> CompletionStage<T> restated(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        return CompletableFuture.failedStage(
                cause instanceof ValueException ? Objects.requireNonNull(cause.getCause()) : cause);
    }

    private static void apply(Patch patch, DocumentChange change) {
        String path = change.getPath();
        switch (change.getChangeCase()) {
            case SET -> patch.set(path, change.getSet());
            case REMOVE -> {
                if (!change.getRemove()) {
                    throw new IllegalArgumentException("the change of " + path + " has remove = false; allowed: true");
                }
                patch.remove(path);
            }
            case ADD_ELEMENT -> patch.addElement(path, change.getAddElement());
            case REMOVE_ELEMENT -> patch.removeElement(path, change.getRemoveElement());
            case INCREMENT -> patch.increment(path, change.getIncrement());
            case ENSURE_LIST -> patch.ensureList(path, change.getEnsureList());
            case CHANGE_NOT_SET ->
                throw new IllegalArgumentException("the change of " + path
                        + " is empty; allowed: set, remove, add_element, remove_element, increment or ensure_list");
        }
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
