package io.dynamo.core.versioning;

import io.dynamo.api.Expiry;
import io.dynamo.api.WriteId;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.spi.ByteStore.Attempt;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Describes a put or delete to its coordinator, which mints a version from it (Dynamo §4.1, §4.5).
 *
 * @param id the id under which the write can be retried
 * @param seen the context that the writer has read
 * @param blind whether the writer passed no context
 * @param seenTimestamp the highest timestamp that the writer has seen
 * @param value the new value; null to delete the key
 * @param attempt whether an earlier attempt may have been applied, and where
 * @param restored whether the limits of a restore apply
 * @param sinceMillis see {@link io.dynamo.spi.ByteStore.Write#sinceMillis}
 * @param tombstoneMetadata see {@link Version#tombstoneMetadata}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record WriteCommand(
        WriteId id,
        CausalContext seen,
        boolean blind,
        long seenTimestamp,
        byte @Nullable [] value,
        Expiry expiry,
        Attempt attempt,
        boolean restored,
        long sinceMillis,
        byte @Nullable [] tombstoneMetadata) {
    private static final long LATE_MICROS_MAX = TimeUnit.SECONDS.toMicros(10);

    public NodeEvent.Operation operation() {
        return value == null ? NodeEvent.Operation.DELETE : NodeEvent.Operation.PUT;
    }

    public boolean isRetry() {
        return attempt.isRetry();
    }

    /** Returns the same write as another attempt. */
    public WriteCommand as(Attempt other) {
        return new WriteCommand(
                id, seen, blind, seenTimestamp, value, expiry, other, restored, sinceMillis, tombstoneMetadata);
    }

    /** Returns the same delete with other tombstone metadata. */
    public WriteCommand leaving(byte @Nullable [] other) {
        return new WriteCommand(id, seen, blind, seenTimestamp, value, expiry, attempt, restored, sinceMillis, other);
    }

    /**
     * Returns the version of a retry. It depends on the write alone, so it is the same at each coordinator: the
     * timestamp is the last one of the millisecond in which the write got its id, or just above what the writer has
     * seen.
     *
     * @param skewMicrosMax how far that may be ahead
     */
    public Version retryVersion(long skewMicrosMax) {
        Dot dot = Dot.ofRetry(id);
        // A client that has read its own write before it retries it has seen this very timestamp.
        long below = seen.contains(dot) ? seenTimestamp - 1 : seenTimestamp;
        long floor = below > HybridClock.at(namedMicros() + skewMicrosMax) ? 0 : below;
        return version(dot, HybridClock.next(namedMicros(), floor), id.epochMillis());
    }

    /** Returns the timestamp of the moment at which the write got its id, or of ten seconds ago if that is later. */
    public long named(long wallMicros) {
        return HybridClock.at(Math.max(namedMicros(), wallMicros - LATE_MICROS_MAX));
    }

    private long namedMicros() {
        return TimeUnit.MILLISECONDS.toMicros(id.epochMillis() + 1) - 1;
    }

    /** Returns the version. Its expiry is fixed here for all replicas (traps T11). */
    public Version version(Dot dot, long timestamp, long bornMillis) {
        return value == null
                ? new Version(
                        dot, timestamp, 0, id, null, tombstoneMetadata == null ? null : Slice.of(tombstoneMetadata))
                : new Version(dot, timestamp, expiry.endMillis(bornMillis), id, value);
    }
}
