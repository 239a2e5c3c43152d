package io.dynamo.internal.runtime;

/**
 * Refuses an operation whose caller has nearly used up its stack. An overflow in the middle of an operation could
 * corrupt state that other threads need. The check therefore recurses to a fixed depth first, so that the
 * {@link StackOverflowError} is thrown before the operation has changed anything.
 *
 * <p>Thread-safe.
 */
public final class StackReserve {

    /** The recursion depth for JIT-compiled code. At 16 to 100 bytes per level, it reserves about 2 to 12 KiB. */
    private static final int LEVELS = 128;

    /** The largest depth for code that is still interpreted, or whose classes the operation has to load. */
    private static final int LEVELS_COLD = 2_048;

    /** The number of operations after which their code is assumed to be compiled. */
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
            // Until descend is compiled, each level takes far more stack, so the full depth would reserve too much.
            levels = Math.min(LEVELS_COLD, LEVELS + operations);
            operations++;
        }
        var unused = descend(levels);
    }

    private static int descend(int levels) {
        return levels == 0 ? 0 : descend(levels - 1) + 1;
    }
}
