package io.dynamo.core.versioning;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One run of a node's process on one data directory; draws the actors that mint dots. Each start creates a new
 * incarnation, because the directory may be a restored copy. So does a failed commit (traps T3, T5).
 *
 * <p>128 bits: 48 of the start time in milliseconds, so that incarnations sort by age; 32 of the directory's id, so
 * that a later incarnation of a directory shows that earlier ones have ended ({@link KnownIncarnations}); 48 random
 * ones, which distinguish copies of a directory that start in the same millisecond.
 *
 * <p>Thread-safe.
 */
public final class Incarnation {

    private static final int MILLIS_SHIFT = 16;
    private static final long MILLIS_MAX = -1L >>> MILLIS_SHIFT;
    private static final int TAG_SHIFT = 48;
    private static final long CHANCE = -1L >>> (Long.SIZE - TAG_SHIFT);

    private final long high;
    private final long low;
    private final AtomicLong drawn = new AtomicLong();

    Incarnation(long high, long low) {
        this.high = high;
        this.low = low;
    }

    /**
     * Creates an incarnation. It must be durable before it draws its first actor.
     *
     * @param startedMillis the start, in milliseconds since 1970; above that of all earlier incarnations of the
     *     directory
     * @param directory the directory's id
     * @param chance random bits, of which 48 are used
     */
    public static Incarnation of(long startedMillis, byte[] directory, long chance) {
        long started = Math.min(MILLIS_MAX, Math.max(0, startedMillis));
        long tag = tagOf(directory) & 0xffff_ffffL;
        return new Incarnation(started << MILLIS_SHIFT | tag >>> MILLIS_SHIFT, tag << TAG_SHIFT | (chance & CHANCE));
    }

    /** Returns the part of a directory's id that its incarnations contain. */
    public static int tagOf(byte[] directory) {
        return ByteBuffer.wrap(Arrays.copyOf(directory, Integer.BYTES)).getInt();
    }

    /** Returns the same part of the directory's id, taken from an actor. */
    public static int tagOf(Actor actor) {
        return (int) (actor.incarnationHigh() << MILLIS_SHIFT | actor.incarnationLow() >>> TAG_SHIFT);
    }

    /** Returns the start of an actor's incarnation, in milliseconds since 1970 by its own clock. */
    public static long startedMillis(Actor actor) {
        return actor.incarnationHigh() >>> MILLIS_SHIFT;
    }

    /** Draws a new actor. */
    public Actor draw() {
        return new Actor(high, low, drawn.incrementAndGet());
    }

    /** Returns whether this incarnation drew an actor. */
    public boolean drew(Actor actor) {
        return actor.incarnationHigh() == high && actor.incarnationLow() == low;
    }

    /**
     * Returns the start time.
     *
     * @return milliseconds since 1970
     */
    public long startedMillis() {
        return high >>> MILLIS_SHIFT;
    }

    /** Returns the upper half. */
    public long high() {
        return high;
    }

    /**
     * Returns the lower half.
     *
     * @return 64 bits, 48 of them random
     */
    public long low() {
        return low;
    }
}
