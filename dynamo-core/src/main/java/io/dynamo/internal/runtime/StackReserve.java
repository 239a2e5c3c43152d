package io.dynamo.internal.runtime;

/**
 * Refuses an operation whose caller has used up its stack, before the operation touches anything that other threads
 * need. Such a caller gets the {@link StackOverflowError} a little earlier than it otherwise would.
 *
 * <p>Thread-safe.
 */
public final class StackReserve {

    /** Enough levels for an operation whose code is compiled: 16 to 100 bytes each, about 2 to 12 KiB. */
    private static final int LEVELS = 128;

    /** Enough levels for code that is not compiled yet, or is loaded by the operation. */
    private static final int LEVELS_COLD = 2_048;

    /** The number of operations after which their code is compiled. */
    private static final int COLD_OPERATIONS = 50_000;

    // Unsynchronized, because the number need not be exact.
    private int operations;

    /** Creates a reserve for a node or client that has not run yet. */
    public StackReserve() {}

    /**
     * Checks the calling thread's stack. Call it first in each operation of the application.
     *
     * @throws StackOverflowError if the stack has too little room
     */
    public void check() {
        int levels = LEVELS;
        if (operations < COLD_OPERATIONS) {
            // This method is not compiled at first either, and then needs far more stack for each level.
            levels = Math.min(LEVELS_COLD, LEVELS + operations);
            operations++;
        }
        var unused = descend(levels);
    }

    private static int descend(int levels) {
        return levels == 0 ? 0 : descend(levels - 1) + 1;
    }
}
