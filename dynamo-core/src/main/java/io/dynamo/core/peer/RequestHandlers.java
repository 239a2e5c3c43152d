package io.dynamo.core.peer;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.wire.Message;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Passes each request from another node to the handler for its type. Confined to one {@link Lane}. */
public final class RequestHandlers {

    private final Map<Class<?>, Entry> byType = new LinkedHashMap<>();

    /** Serves one kind of request about a key. */
    @FunctionalInterface
    public interface KeyHandler<R> {
        void serve(Caller caller, StoredKey key, R request);
    }

    private interface Entry {
        void serve(Caller caller, @Nullable StoredKey key, Message.Request request);
    }

    public <R extends Message.PartitionRequest> void on(Class<R> type, BiConsumer<Caller, R> handler) {
        byType.put(type, (caller, key, request) -> handler.accept(caller, type.cast(request)));
    }

    public <R extends Message.KeyRequest> void onKey(Class<R> type, KeyHandler<R> handler) {
        byType.put(
                type, (caller, key, request) -> handler.serve(caller, Objects.requireNonNull(key), type.cast(request)));
    }

    /** Serves a request. {@code key} is null unless the request is about a key. */
    public void serve(Caller caller, @Nullable StoredKey key, Message.Request request) {
        Objects.requireNonNull(byType.get(request.getClass())).serve(caller, key, request);
    }
}
