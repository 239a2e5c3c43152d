package io.dynamo.core.link;

import io.dynamo.spi.Frame;
import java.util.Arrays;

/**
 * Bounds the age of a received {@link Frame} without comparing the clocks of two nodes. Each frame carries the number
 * of the last heartbeat that its sender had received from this node, so it is younger than that heartbeat.
 *
 * <p>To save memory, only samples of (heartbeat number, time) are kept. A heartbeat gets the time of the latest sample
 * before it, so a frame never looks younger than it is. One thread writes, and any thread may read.
 */
public final class HeartbeatTimes {

    /** The maximum number of samples within one message lifetime. */
    private static final int SAMPLES = 256;

    private final long lifetimeNanos;
    private volatile Samples samples = new Samples(new long[0], new long[0]);

    /** For each sample, the number of the first heartbeat after it, and its time. Both arrays are ascending. */
    @SuppressWarnings("ArrayRecordComponent") // never changed, never compared
    private record Samples(long[] numbers, long[] nanos) {

        Samples plus(long number, long nowNanos, long lifetimeNanos) {
            int expired = 0;
            // Keep one sample that is older than the lifetime, for the frames after it.
            while (expired + 1 < nanos.length && nowNanos - nanos[expired + 1] > lifetimeNanos) {
                expired++;
            }
            int count = nanos.length - expired;
            long[] first = Arrays.copyOfRange(numbers, expired, expired + count + 1);
            long[] at = Arrays.copyOfRange(nanos, expired, expired + count + 1);
            first[count] = number;
            at[count] = nowNanos;
            return new Samples(first, at);
        }
    }

    public HeartbeatTimes(long lifetimeNanos) {
        this.lifetimeNanos = lifetimeNanos;
    }

    /** Records that heartbeats from this number on are sent after this time. */
    public void recordSample(long number, long nowNanos) {
        Samples known = samples;
        int last = known.nanos().length - 1;
        if (last < 0 || nowNanos - known.nanos()[last] >= lifetimeNanos / SAMPLES) {
            samples = known.plus(number, nowNanos, lifetimeNanos);
        }
    }

    /**
     * Returns whether a frame that carries this heartbeat number may be older than the lifetime. Also true if the
     * number is 0 (no heartbeat), or is below all samples.
     */
    public boolean isTooOld(long number, long nowNanos) {
        Samples known = samples;
        int place = Arrays.binarySearch(known.numbers(), number);
        // Without an exact match, binarySearch returns -(insertion point) - 1; use the sample before that point.
        int index = place >= 0 ? place : -place - 2;
        return number <= 0 || index < 0 || nowNanos - known.nanos()[index] > lifetimeNanos;
    }
}
