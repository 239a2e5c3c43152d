package io.dynamo.core.embedded;

/** Chooses the number of a node's {@linkplain io.dynamo.core.runtime.Lane lanes}. */
final class LaneCount {

    /** With many lanes, a busy one delays only a few keys. */
    private static final int LANES_PER_CORE = 8;

    /**
     * Each lane remembers replaced writes and recent records in up to 1.5 MiB. A container without a CPU limit sees all cores of its host,
     * and their lanes would fill a small heap.
     */
    private static final long HEAP_BYTES_PER_LANE = 16 << 20;

    private static final int LANES_OF_SMALL_HEAP = 16;

    private LaneCount() {}

    static int of(int cores, long heapBytes) {
        return (int)
                Math.min((long) LANES_PER_CORE * cores, Math.max(LANES_OF_SMALL_HEAP, heapBytes / HEAP_BYTES_PER_LANE));
    }
}
