package io.dynamo.internal.operation;

import io.dynamo.internal.runtime.StackReserve;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * Limits the operations in flight on a node or client, and with them all the work that they queue. Thread-safe.
 *
 * <p>It counts the operations, and also the bytes of the values that pending writes hold, because a few large values can
 * exhaust the heap. An operation that exceeds either limit is rejected at once, since waiting would hold the same
 * memory. A value always fits if no other is counted, so that a small heap does not rule out large values.
 *
 * <p>More operations may be queued in a {@link RequestWindow}. They are counted separately, so that a burst of writes
 * leaves room for reads, and the reverse.
 */
public final class OperationLimit {

    /** How long a rejected caller should wait before it retries. */
    public static final Duration RETRY_AFTER = Duration.ofMillis(100);

    /** The most bytes in pending writes. It is low because each value is copied repeatedly. */
    public static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

    public static final String BYTES_REFUSAL =
            "the values of pending writes already fill 1/16 of the heap: retry later";

    private final int operationsMax;
    final boolean isForClient;
    private final String setting;
    private final Runnable onRejected;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger queued = new AtomicInteger();
    private final AtomicLong reservedBytes = new AtomicLong();
    private final StackReserve stack = new StackReserve();

    /**
     * Creates a limit with no operation in flight.
     *
     * @param setting the name of the setting that configures {@code operationsMax}
     * @param onRejected called for each rejected operation
     */
    public OperationLimit(int operationsMax, String setting, Runnable onRejected) {
        this(operationsMax, setting, onRejected, /* isForClient= */ false);
    }

    /** Creates the limit of a client, whose gets must also fit into the queues of the nodes. */
    public static OperationLimit ofClient(int operationsMax) {
        return new OperationLimit(operationsMax, "client.in-flight", () -> {}, /* isForClient= */ true);
    }

    private OperationLimit(int operationsMax, String setting, Runnable onRejected, boolean isForClient) {
        this.isForClient = isForClient;
        this.setting = setting;
        this.operationsMax = operationsMax;
        this.onRejected = onRejected;
    }

    /** Returns the check for free stack space. It is needed because a caller's thread also runs the node's tasks. */
    public StackReserve stack() {
        return stack;
    }

    /** Counts a new operation, or returns false if there is no room. After true, {@link #leave} must follow. */
    public boolean enter() {
        int now = inFlight.get();
        // Do not increment and undo: that would reject others while there is room.
        while (now - queued.get() < operationsMax) {
            if (inFlight.compareAndSet(now, now + 1)) {
                return true;
            }
            now = inFlight.get();
        }
        onRejected.run();
        return false;
    }

    /** Returns whether {@link #enter} would succeed, and counts a rejection if not. */
    boolean hasRoom() {
        boolean hasRoom = inFlight.get() - queued.get() < operationsMax;
        if (!hasRoom) {
            onRejected.run();
        }
        return hasRoom;
    }

    /** Counts a value if there is room, or if it is the only one; {@link #release} must follow. */
    public boolean reserve(int bytes) {
        LongPredicate fits = reserved -> reserved == 0 || reserved + bytes <= BYTES_MAX;
        if (fits.test(reservedBytes.getAndUpdate(now -> fits.test(now) ? now + bytes : now))) {
            return true;
        }
        onRejected.run();
        return false;
    }

    public void release(int bytes) {
        reservedBytes.addAndGet(-bytes);
    }

    /** Counts an operation that was rejected before it reached this limit. */
    public void countRejected() {
        onRejected.run();
    }

    /** Ends an operation. */
    public void leave() {
        inFlight.decrementAndGet();
    }

    /**
     * Counts work that continues after its caller has given up, even above the limit. Otherwise a caller that retries
     * again and again could pile it up.
     */
    public void keepUntil(CompletionStage<?> work) {
        inFlight.incrementAndGet();
        var unused = work.whenComplete((done, failure) -> leave());
    }

    public int inFlight() {
        return inFlight.get();
    }

    /** Counts an operation as queued ({@code change} is 1), or as running again (-1). */
    void countQueued(int change) {
        queued.addAndGet(change);
    }

    int operationsMax() {
        return operationsMax;
    }

    public String refusalMessage() {
        return operationsMax + " operations are already in flight (" + setting + "): retry later";
    }
}
