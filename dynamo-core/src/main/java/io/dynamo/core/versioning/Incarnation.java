package io.dynamo.core.versioning;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32;

/**
 * One run of a node's process on one data directory. It creates the {@linkplain Actor actors} under which the node
 * counts its writes in version vectors. Each start creates a new incarnation, because the directory may be a restored
 * copy whose next counters were already used. So does a failed commit to disk, which may lose used counters too.
 *
 * <p>Its id has 128 bits, kept in {@code high} and {@code low}. They are, in this order:
 *
 * <ul>
 *   <li>48 bits of start time in milliseconds, so that incarnations sort by age;
 *   <li>the member's <em>tag</em>, a 32-bit hash of its id, by which {@link EndedIncarnations} recognizes the
 *       incarnations of one member, even on different directories;
 *   <li>48 random bits, which distinguish starts of a member in the same millisecond.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class Incarnation {

    // The tag is split: its upper 16 bits follow the time in high, and its lower 16 bits begin low.
    private static final int MILLIS_SHIFT = 16;
    private static final long MILLIS_MAX = -1L >>> MILLIS_SHIFT;
    private static final int TAG_SHIFT = 48;
    private static final long RANDOM_MASK = -1L >>> (Long.SIZE - TAG_SHIFT);

    private final long high;
    private final long low;
    private final AtomicLong actorCount = new AtomicLong();

    Incarnation(long high, long low) {
        this.high = high;
        this.low = low;
    }

    /**
     * Creates an incarnation. It must be durable before it creates its first actor.
     *
     * @param startedMillis the start, in milliseconds since 1970; above that of all earlier incarnations of the
     *     directory
     * @param tag the member's tag
     * @param randomBits random bits, of which 48 are used
     */
    public static Incarnation of(long startedMillis, int tag, long randomBits) {
        long started = Math.min(MILLIS_MAX, Math.max(0, startedMillis));
        long bits = Integer.toUnsignedLong(tag);
        return new Incarnation(
                started << MILLIS_SHIFT | bits >>> MILLIS_SHIFT, bits << TAG_SHIFT | (randomBits & RANDOM_MASK));
    }

    /** Returns the tag of a member. A CRC never gives one tag to ids that differ only in four adjacent bytes. */
    public static int tagOf(String member) {
        CRC32 crc = new CRC32();
        crc.update(member.getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue();
    }

    /** Returns the tag of a data directory, the first 32 bits of its id. It is distinct from the member's tag. */
    public static int tagOf(byte[] directory) {
        return ByteBuffer.wrap(Arrays.copyOf(directory, Integer.BYTES)).getInt();
    }

    /** Returns the tag of the member that created an actor. */
    public static int tagOf(Actor actor) {
        return (int) (actor.incarnationHigh() << MILLIS_SHIFT | actor.incarnationLow() >>> TAG_SHIFT);
    }

    /** Returns the start of an actor's incarnation, in milliseconds since 1970 by its own clock. */
    public static long startedMillis(Actor actor) {
        return actor.incarnationHigh() >>> MILLIS_SHIFT;
    }

    public Actor newActor() {
        return new Actor(high, low, actorCount.incrementAndGet());
    }

    /** Returns whether this incarnation created an actor. */
    public boolean hasCreated(Actor actor) {
        return actor.incarnationHigh() == high && actor.incarnationLow() == low;
    }

    /** Returns the start time, in milliseconds since 1970. */
    public long startedMillis() {
        return high >>> MILLIS_SHIFT;
    }

    public long high() {
        return high;
    }

    public long low() {
        return low;
    }
}
