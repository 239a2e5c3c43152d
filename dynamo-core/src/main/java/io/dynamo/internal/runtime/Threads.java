package io.dynamo.internal.runtime;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardOldestPolicy;
import java.util.concurrent.TimeUnit;

/**
 * Creates threads that inherit no {@link InheritableThreadLocal}. Any caller may happen to start a thread of the
 * library, and that caller's values must not leak into the thread's work for other callers.
 */
public final class Threads {
    private Threads() {}

    /** Returns a factory of daemon threads with the given name, and the context class loader of this caller. */
    public static ThreadFactory daemons(String name) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return task -> {
            Thread thread = new Thread(null, task, name, 0, false);
            thread.setDaemon(true);
            thread.setContextClassLoader(loader);
            return thread;
        };
    }

    /**
     * Returns an executor for tasks that may hang, and of which only the latest matters. It runs one task at a time, and
     * a new task replaces the waiting one. It needs no shutdown, because it has no thread while it is idle.
     */
    public static Executor latestOnly(String name) {
        return new ThreadPoolExecutor(
                0, 1, 1, TimeUnit.MILLISECONDS, new ArrayBlockingQueue<>(1), daemons(name), new DiscardOldestPolicy());
    }

    /** Wraps a factory whose threads always inherit, such as Netty's, by calling it on a thread without values. */
    public static ThreadFactory withoutInheritance(ThreadFactory factory) {
        ThreadFactory parents = daemons("dynamo-thread-factory");
        return task -> CompletableFuture.supplyAsync(
                        () -> factory.newThread(task),
                        create -> parents.newThread(create).start())
                .join();
    }
}
