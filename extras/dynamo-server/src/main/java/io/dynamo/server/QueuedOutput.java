package io.dynamo.server;

import io.dynamo.internal.runtime.Threads;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Queues a standard stream, so that a server drops output instead of waiting for its reader (ADR 0074). */
final class QueuedOutput extends OutputStream {

    private static final int QUEUED_BYTES_MAX = 1 << 20;
    // One thread writes both streams, which keeps their lines in order.
    private static final Executor WRITER = Executors.newSingleThreadExecutor(Threads.daemons("dynamo-log"));

    private final PrintStream target;
    private final Semaphore freeBytes = new Semaphore(QUEUED_BYTES_MAX);
    private final AtomicLong droppedBytes = new AtomicLong();

    private QueuedOutput(PrintStream target) {
        this.target = target;
    }

    /** Replaces standard output and standard error for the life of the process, and returns the former. */
    static OutputStream install() {
        System.setOut(new PrintStream(new QueuedOutput(System.out), true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(new QueuedOutput(System.err), true, StandardCharsets.UTF_8));
        Runtime.getRuntime().addShutdownHook(new Thread(QueuedOutput::drain, "drain-log"));
        return System.out;
    }

    /** Waits up to two seconds for the queued output. A shutdown hook that prints must end with this call. */
    static void drain() {
        CompletableFuture.runAsync(() -> {}, WRITER)
                .completeOnTimeout(null, 2, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public void write(int oneByte) {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        if (freeBytes.tryAcquire(length)) {
            byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
            WRITER.execute(() -> {
                target.write(copy, 0, length);
                freeBytes.release(length);
            });
        } else if (droppedBytes.getAndAdd(length) == 0) {
            WRITER.execute(() -> target.println("WARN the log was not read in time: " + droppedBytes.getAndSet(0)
                    + " bytes of output were dropped"));
        }
    }
}
