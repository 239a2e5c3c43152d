package io.dynamo.internal.watch;

import io.dynamo.api.LimitExceededException;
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

/** Limits the watches of one node or client, and paces their reads so that requests keep their room. Thread-safe. */
public final class Watches {
    private static final int OPEN_MAX = 10_000;
    private static final int RETRIES_PER_SECOND_MAX = 2_000;
    private static final int POLLS_PER_SECOND_MAX = 100;
    private static final long POLL_SECONDS = 5;

    /** Half of the fewest calls that a node admits. */
    private static final int TURNS_MAX = 8;

    /** Loops whose last read failed have turns of their own, and keep them: their reads may last until the timeout. */
    private static final int RETRY_TURNS_MAX = 4;

    /** The limit of all other reads, including those that have given up their turn. */
    private static final int READS_MAX = 32;

    /** A slower read gives up its turn, so that a distant or dead owner does not delay the watches of other keys. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    // WatchLoop maintains these three, under the lock of this object. A GroupLoop also counts as a loop.
    final Map<KeyWatch<?, ?>, WatchLoop> loopOf = new HashMap<>();
    final Map<WatchLoop.Position, WatchLoop> loopAt = new HashMap<>();
    int loops;

    /** The stores that are known to support session tokens. Weak, as a store may be dropped. */
    final Set<StoreHandle<?>> withSessions =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    final WatchProblems problems;
    final BiConsumer<String, @Nullable Throwable> warn;

    private final NodeRuntime runtime;
    private final Queue<Runnable> queued = new ArrayDeque<>();
    private final Queue<Runnable> queuedRetries = new ArrayDeque<>();
    private int open;
    private int reads;
    private int retries;
    private int turns;
    private long phase;

    public Watches(NodeRuntime runtime, BiConsumer<String, @Nullable Throwable> warn) {
        this.runtime = runtime;
        this.warn = warn;
        this.problems = new WatchProblems(line -> warn.accept(line, null));
    }

    /** Returns the number of open watches that have a problem. */
    public int failing() {
        return problems.count();
    }

    /** Counts a new watch. */
    synchronized void enter(String name) {
        if (open == OPEN_MAX) {
            throw new LimitExceededException(name + ": a node or client may have " + OPEN_MAX
                    + " watches open: close some, or share one watch among the users of a key");
        }
        open++;
    }

    /** Returns the phase of a new loop, for {@link #untilPollNanos}. */
    synchronized long nextPhase() {
        // Any large odd step scatters the phases.
        phase += 0x9E3779B97F4A7C15L;
        // Polls start on whole seconds, so that they share messages. Each by itself costs several times as much.
        return TimeUnit.SECONDS.toNanos(phase >> Integer.SIZE);
    }

    synchronized void leave() {
        open--;
    }

    /** Returns the pause after a failure: one second for each 2,000 loops. */
    synchronized long retryNanos() {
        return TimeUnit.SECONDS.toNanos(1 + (loops - 1) / RETRIES_PER_SECOND_MAX);
    }

    /** Returns the time until a loop reads without a wake-up. Loops that wake together still poll apart. */
    synchronized long untilPollNanos(long ownPhase) {
        long steps = 1 + (loops - 1) / (POLL_SECONDS * POLLS_PER_SECOND_MAX);
        long periodNanos = TimeUnit.SECONDS.toNanos(steps * POLL_SECONDS);
        // The margin keeps a wait that has ended slightly early from being followed by a tiny one.
        return TURN_NANOS + Math.floorMod(ownPhase - runtime.nanoTime() - TURN_NANOS, periodNanos);
    }

    /** Starts a read when it is its turn, in order of arrival. */
    synchronized void inTurn(boolean isRetry, Supplier<CompletableFuture<?>> read) {
        if (isRetry) {
            queuedRetries.add(() -> after(read.get(), () -> retries--));
        } else {
            queued.add(() -> {
                CompletableFuture<?> running = read.get();
                CompletableFuture<?> turn = running.copy();
                NodeRuntime.Cancellable timer = runtime.schedule(TURN_NANOS, () -> turn.complete(null));
                after(running, () -> reads--);
                after(turn, () -> {
                    timer.cancel();
                    turns--;
                });
            });
        }
        startNext();
    }

    private void after(CompletableFuture<?> step, Runnable release) {
        var unused = step.whenComplete((done, failure) -> {
            synchronized (this) {
                release.run();
                startNext();
            }
        });
    }

    private void startNext() {
        if (retries < RETRY_TURNS_MAX && !queuedRetries.isEmpty()) {
            retries++;
            runtime.answers().execute(queuedRetries.remove());
        }
        // While retries pile up, a slow read is likely to fail too.
        while (turns < TURNS_MAX && reads < (queuedRetries.isEmpty() ? READS_MAX : TURNS_MAX) && !queued.isEmpty()) {
            turns++;
            reads++;
            runtime.answers().execute(queued.remove());
        }
    }
}
