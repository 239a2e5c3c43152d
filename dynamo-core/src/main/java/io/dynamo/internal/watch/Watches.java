package io.dynamo.internal.watch;

import io.dynamo.api.LimitExceededException;
import io.dynamo.internal.ForeignText;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.runtime.NodeRuntime;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the watches of one node or client, and paces their reads so that they do not crowd out the application's
 * requests. Thread-safe.
 *
 * <p>A <em>loop</em> ({@link WatchLoop} or {@link GroupLoop}) keeps rereading a watched key or group of keys. Each of
 * its reads queues for one of a few permits, called <em>turns</em>. Each loop also polls periodically, at its own
 * offset within the period, its <em>phase</em>. The more loops there are, the longer are the period and the pause after
 * a failure.
 */
public final class Watches {
    private static final int OPEN_MAX = 10_000;
    private static final int RETRIES_PER_SECOND_MAX = 2_000;
    private static final int POLLS_PER_SECOND_MAX = 100;
    private static final long POLL_SECONDS = 5;

    /** The number of turns. It is half of the lowest limit of concurrent calls that a node can be configured with. */
    private static final int TURNS_MAX = 8;

    /** Retries have separate turns, which they keep until they end, because they may last until the timeout. */
    private static final int RETRY_TURNS_MAX = 4;

    /** The most reads in flight apart from retries, including slow ones that have given up their turn. */
    private static final int READS_MAX = 32;

    /** After this time a read frees its turn but keeps running, so that a slow replica does not delay other keys. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    // WatchLoop maintains these three, under the lock of this object. A GroupLoop also counts as a loop.
    final Map<KeyWatch<?, ?>, WatchLoop> loopByWatch = new HashMap<>();
    final Map<WatchLoop.Position, WatchLoop> loopByPosition = new HashMap<>();
    int loopCount;

    /** The stores that are known to support session tokens. Weak, as a store may be dropped. */
    final Set<StoreHandle<?>> storesWithSessions =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    final WatchProblems problems;
    final BiConsumer<String, @Nullable Throwable> warn;

    private final NodeRuntime runtime;
    private final Queue<Runnable> queued = new ArrayDeque<>();
    private final Queue<Runnable> queuedRetries = new ArrayDeque<>();
    private int openCount;
    private int runningReads;
    private int runningRetries;
    private int turnsInUse;
    private long phaseSequence;

    public Watches(NodeRuntime runtime, BiConsumer<String, @Nullable Throwable> warn) {
        this.runtime = runtime;
        this.warn = (line, e) -> warn.accept(ForeignText.oneLine(line), e == null ? null : ForeignText.loggable(e));
        this.problems = new WatchProblems(line -> this.warn.accept(line, null));
    }

    /** Returns the number of open watches that have a problem. */
    public int failingCount() {
        return problems.count();
    }

    synchronized void registerWatch(String name) {
        if (openCount == OPEN_MAX) {
            throw new LimitExceededException(name + ": a node or client may have " + OPEN_MAX
                    + " watches open: close some, or share one watch among the users of a key");
        }
        openCount++;
    }

    /** Returns the phase of a new loop, for {@link #untilPollNanos}. */
    synchronized long nextPhase() {
        // Repeatedly adding a large odd constant scatters the upper bits, which become the phase.
        phaseSequence += 0x9E3779B97F4A7C15L;
        // Phases are whole seconds, so that polls start together and share network messages, which is much cheaper.
        return TimeUnit.SECONDS.toNanos(phaseSequence >> Integer.SIZE);
    }

    synchronized void unregisterWatch() {
        openCount--;
    }

    /** Returns the pause after a failure: one second for each 2,000 loops. */
    synchronized long retryNanos() {
        return TimeUnit.SECONDS.toNanos(1 + (loopCount - 1) / RETRIES_PER_SECOND_MAX);
    }

    /** Returns the time until a loop's next periodic read. The phases keep the loops from all reading at once. */
    synchronized long untilPollNanos(long ownPhase) {
        // The period is 5 seconds for each 500 loops, so that at most 100 polls start per second.
        long steps = 1 + (loopCount - 1) / (POLL_SECONDS * POLLS_PER_SECOND_MAX);
        long periodNanos = TimeUnit.SECONDS.toNanos(steps * POLL_SECONDS);
        // Waits at least TURN_NANOS. Otherwise a poll that ends just before its phase would be repeated at once.
        return TURN_NANOS + Math.floorMod(ownPhase - runtime.nanoTime() - TURN_NANOS, periodNanos);
    }

    /** Starts a read when it is its turn, in order of arrival. */
    synchronized void enqueueRead(boolean isRetry, Supplier<CompletableFuture<?>> read) {
        if (isRetry) {
            queuedRetries.add(() -> releaseAfter(read.get(), () -> runningRetries--));
        } else {
            queued.add(() -> {
                CompletableFuture<?> running = read.get();
                CompletableFuture<?> turn = running.copy();
                NodeRuntime.Cancellable timer = runtime.schedule(TURN_NANOS, () -> turn.complete(null));
                releaseAfter(running, () -> runningReads--);
                releaseAfter(turn, () -> {
                    timer.cancel();
                    turnsInUse--;
                });
            });
        }
        startNext();
    }

    private void releaseAfter(CompletableFuture<?> step, Runnable release) {
        var unused = step.whenComplete((done, failure) -> {
            synchronized (this) {
                release.run();
                startNext();
            }
        });
    }

    private void startNext() {
        if (runningRetries < RETRY_TURNS_MAX && !queuedRetries.isEmpty()) {
            runningRetries++;
            runtime.answers().execute(queuedRetries.remove());
        }
        // While retries are queued, slow reads are likely to fail too, so fewer reads may be in flight.
        while (turnsInUse < TURNS_MAX
                && runningReads < (queuedRetries.isEmpty() ? READS_MAX : TURNS_MAX)
                && !queued.isEmpty()) {
            turnsInUse++;
            runningReads++;
            runtime.answers().execute(queued.remove());
        }
    }
}
