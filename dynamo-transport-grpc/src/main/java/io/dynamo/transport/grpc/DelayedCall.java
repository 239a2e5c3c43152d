package io.dynamo.transport.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts a gRPC call later, and keeps its events in order until then. gRPC reports one event at a time. */
final class DelayedCall<Q> extends ServerCall.Listener<Q> {
    private final Context context = Context.current();
    private final ServerCall<Q, ?> call;

    /** Completes when the call has started, and has handled all events so far. */
    private CompletableFuture<ServerCall.Listener<Q>> handled;

    <A> DelayedCall(
            CompletableFuture<Void> ready, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        this.call = call;
        this.handled = ready.thenApplyAsync(
                        _ -> next.startCall(call, headers), context.fixedContextExecutor(Runnable::run))
                .whenComplete(this::closeAfterFailure);
    }

    /** On an event loop, gRPC would do this itself. */
    private void closeAfterFailure(ServerCall.@Nullable Listener<Q> listener, @Nullable Throwable failure) {
        if (failure != null) {
            call.close(Status.UNKNOWN.withCause(failure), new Metadata());
        }
    }

    private void report(Consumer<ServerCall.Listener<Q>> event) {
        if (handled.isDone()) {
            event.accept(handled.join());
        } else {
            handled = handled.thenApply(listener -> {
                        context.run(() -> event.accept(listener));
                        return listener;
                    })
                    .whenComplete(this::closeAfterFailure);
        }
    }

    @Override
    public void onMessage(Q message) {
        report(listener -> listener.onMessage(message));
    }

    @Override
    public void onHalfClose() {
        report(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onCancel() {
        report(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
        report(ServerCall.Listener::onComplete);
    }

    @Override
    public void onReady() {
        report(ServerCall.Listener::onReady);
    }
}
