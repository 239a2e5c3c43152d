package io.dynamo.core.link;

import java.util.Arrays;

/**
 * Remembers when this node sent its heartbeats, to bound the age of a received frame. Each frame names the last
 * heartbeat that its sender had heard, so it was sent after that. A heartbeat's time is that of the previous note, so
 * frames never look younger than they are.
 *
 * <p>Thread: one writes, any reads.
 */
public final class HeartbeatTimes {

    /** The number of notes within a lifetime. */
    private static final int NOTES = 256;

    private final long lifetimeNanos;
    private volatile Notes notes = new Notes(new long[0], new long[0]);

    /** The first heartbeat since each note, and the time of the note; both ascending. */
    @SuppressWarnings("ArrayRecordComponent") // never changed, never compared
    private record Notes(long[] numbers, long[] nanos) {

        Notes and(long number, long nowNanos, long lifetimeNanos) {
            int expired = 0;
            // Keep one note that is older than the lifetime, for the frames after it.
            while (expired + 1 < nanos.length && nowNanos - nanos[expired + 1] > lifetimeNanos) {
                expired++;
            }
            int count = nanos.length - expired;
            long[] first = Arrays.copyOfRange(numbers, expired, expired + count + 1);
            long[] at = Arrays.copyOfRange(nanos, expired, expired + count + 1);
            first[count] = number;
            at[count] = nowNanos;
            return new Notes(first, at);
        }
    }

    public HeartbeatTimes(long lifetimeNanos) {
        this.lifetimeNanos = lifetimeNanos;
    }

    /** Records that heartbeats from this number on are sent after this time. */
    public void note(long number, long nowNanos) {
        Notes known = notes;
        int last = known.nanos().length - 1;
        if (last < 0 || nowNanos - known.nanos()[last] >= lifetimeNanos / NOTES) {
            notes = known.and(number, nowNanos, lifetimeNanos);
        }
    }

    /**
     * Returns whether a frame that names this heartbeat may be older than the lifetime. Also true if it names none, or
     * a future one.
     */
    public boolean isTooOld(long number, long nowNanos) {
        Notes known = notes;
        int place = Arrays.binarySearch(known.numbers(), number);
        int index = place >= 0 ? place : -place - 2;
        return number <= 0 || index < 0 || nowNanos - known.nanos()[index] > lifetimeNanos;
    }
}
