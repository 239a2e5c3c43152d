package io.dynamo.internal.observe;

import org.jspecify.annotations.Nullable;

/** Learns when calls start and end. Implementations are thread-safe, and throw no exceptions of their own. */
public interface CallObserver {

    /** Runs on the caller's thread, before the call. */
    Span start(String store, String operation);

    /** One running call. */
    interface Span {
        /** Runs once, on any thread. The failure is null after a success; its messages may contain keys and values. */
        void end(@Nullable Throwable failure);

        /** Runs the callbacks of an asynchronous call in the context that its caller had. */
        void runAsCaller(Runnable callbacks);
    }
}
