package io.dynamo.internal.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;

/**
 * Creates threads that inherit no {@link InheritableThreadLocal}. Any caller may happen to start a thread of the
 * library, which then works for all other callers too.
 */
public final class Threads {
    private Threads() {}

    /** Returns a factory of daemon threads with the given name. */
    public static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(null, task, name, 0, false);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Wraps a factory whose threads always inherit, such as Netty's. It is called on a thread that has no values. */
    public static ThreadFactory withoutInheritance(ThreadFactory factory) {
        ThreadFactory parents = daemons("dynamo-thread-factory");
        return task -> CompletableFuture.supplyAsync(
                        () -> factory.newThread(task),
                        create -> parents.newThread(create).start())
                .join();
    }
}
