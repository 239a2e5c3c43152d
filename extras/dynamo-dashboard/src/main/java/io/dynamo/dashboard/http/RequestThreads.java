package io.dynamo.dashboard.http;

import io.dynamo.internal.runtime.Threads;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs HTTP requests on a bounded number of threads. The JDK's server blocks a thread for as long as its client neither
 * sends nor reads. So when no thread is free, the clients that have stalled the longest are disconnected.
 */
final class RequestThreads extends ThreadPoolExecutor {
    private static final int THREADS_MAX = 64;
    private static final long IDLE_SECONDS = 10;
    private static final long WAIT_MILLIS = 20;

    private final Semaphore freeThreads = new Semaphore(THREADS_MAX);
    /** The threads that read a request or write a response, oldest first. */
    private final Set<Thread> transferring = new LinkedHashSet<>();

    RequestThreads() {
        super(THREADS_MAX, THREADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
        setThreadFactory(Threads.daemons("dynamo-http"));
        allowCoreThreadTimeOut(true);
    }

    /** Blocks until a thread is free. Meanwhile the server accepts no connections. */
    @Override
    public void execute(Runnable request) {
        try {
            while (!isShutdown() && !freeThreads.tryAcquire(WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                disconnectStalled();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RejectedExecutionException(e);
        }
        super.execute(request);
    }

    /**
     * Interrupts all transfers but the newest 32, which closes their connections. A thread that is blocked on its
     * socket is in native code. Any other thread is only waiting for the CPU, and is not interrupted.
     */
    private synchronized void disconnectStalled() {
        ThreadMXBean jvm = ManagementFactory.getThreadMXBean();
        transferring.stream()
                .limit(Math.max(0, transferring.size() - THREADS_MAX / 2))
                .filter(thread -> jvm.getThreadInfo(thread.threadId()).isInNative())
                .forEach(Thread::interrupt);
    }

    /** Records that the current thread starts to read from or write to its client, and so may be interrupted. */
    synchronized void beginTransfer() {
        transferring.add(Thread.currentThread());
    }

    /** Ends the transfer, and clears an interrupt that came too late to close the connection. */
    synchronized void endTransfer() {
        transferring.remove(Thread.currentThread());
        Thread.interrupted();
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable request) {
        beginTransfer();
    }

    @Override
    protected void afterExecute(Runnable request, Throwable failure) {
        endTransfer();
        freeThreads.release();
    }
}
