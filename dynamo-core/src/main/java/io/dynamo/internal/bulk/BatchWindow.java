package io.dynamo.internal.bulk;

/**
 * Limits the entries that a bulk call has in batches. Not thread-safe.
 *
 * <p>Large batches are efficient, but a batch that times out leaves all its writes with unknown outcomes. The limit is
 * therefore the number of single (unbatched) operations that the call may run at once, plus an allowance that starts at
 * zero. Each key that succeeds quickly adds one to the allowance, and any other key subtracts a half. So the limit
 * about doubles with each round of fast batches, and is about halved by a round of slow or failed ones.
 */
final class BatchWindow {
    private static final int EXTRA_KEYS_MAX = 4_096;
    private static final int BYTES_MAX = 2 << 20;

    private double extraKeys;
    private int keys;
    private long bytes;

    int keys() {
        return keys;
    }

    /** Returns whether another key may join. {@code singleWindow} is the current limit of single operations. */
    boolean hasRoom(int singleWindow) {
        return keys < singleWindow + (int) extraKeys && bytes < BYTES_MAX;
    }

    void enter(int valueBytes) {
        keys++;
        bytes += valueBytes;
    }

    void leave(int valueBytes, boolean wasStoredFast) {
        keys--;
        bytes -= valueBytes;
        extraKeys = wasStoredFast ? Math.min(EXTRA_KEYS_MAX, extraKeys + 1) : Math.max(0, extraKeys - 0.5);
    }
}
