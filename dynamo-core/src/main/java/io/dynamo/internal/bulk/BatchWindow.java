package io.dynamo.internal.bulk;

/**
 * Limits the entries that a bulk call has in batches. The limit doubles with each round of fast batches, and is halved
 * by a round of slow or failed ones. Not thread-safe.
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

    /** Batches may always hold as many keys as the window of single operations, which they may have to feed. */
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
