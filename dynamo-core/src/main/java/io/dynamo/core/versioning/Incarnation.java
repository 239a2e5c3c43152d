package io.dynamo.core.versioning;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32;

/**
 * One run of a node's process on one data directory; draws the actors that mint dots. Each start creates a new
 * incarnation, because the directory may be a restored copy. So does a failed commit (traps T3, T5).
 *
 * <p>128 bits: 48 of the start time in milliseconds, so that incarnations sort by age; 32 of the member's tag, so
 * that a later incarnation of a member shows that earlier ones have ended, even on another directory
 * ({@link EndedIncarnations}); 48 random ones, which distinguish starts of a member in the same millisecond.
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
     * @param tag the member's tag
     * @param chance random bits, of which 48 are used
     */
    public static Incarnation of(long startedMillis, int tag, long chance) {
        long started = Math.min(MILLIS_MAX, Math.max(0, startedMillis));
        long bits = Integer.toUnsignedLong(tag);
        return new Incarnation(started << MILLIS_SHIFT | bits >>> MILLIS_SHIFT, bits << TAG_SHIFT | (chance & CHANCE));
    }

    /** Returns the tag of a member. A CRC never gives one tag to ids that differ only in four adjacent bytes. */
    public static int tagOf(String member) {
        CRC32 crc = new CRC32();
        crc.update(member.getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue();
    }

    /** Returns the first 32 bits of a directory's id. */
    public static int tagOf(byte[] directory) {
        return ByteBuffer.wrap(Arrays.copyOf(directory, Integer.BYTES)).getInt();
    }

    /** Returns the tag of the member that drew an actor. */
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
