package io.dynamo.core.versioning;

import io.dynamo.api.Expiry;
import io.dynamo.api.WriteId;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.spi.internal.ByteStore.Attempt;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Describes a put or delete to its coordinator, which creates a version from it (Dynamo §4.1, §4.5).
 *
 * @param id the id under which the write can be retried
 * @param seen the context that the writer has read
 * @param blind whether the writer passed no context
 * @param seenTimestamp the highest timestamp that the writer has seen
 * @param value the new value; null to delete the key
 * @param attempt whether an earlier attempt may have been applied, and where
 * @param restored whether the write restores a backup, to which other size limits apply
 * @param sinceMillis the time of the oldest CRDT change in the write, or 0 for no check. The write is refused if CRDT
 *     metadata of that age may already have been compacted
 * @param tombstoneMetadata for the delete of a CRDT, the emptied CRDT that its tombstone carries; otherwise null
 * @param lifetime where the expiry of the value comes from
 * @param precedence for a delete that removes only what it has seen from a last-write-wins store, the
 *     {@linkplain Version#precedence precedence} of its tombstone; otherwise 0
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
        byte @Nullable [] tombstoneMetadata,
        Lifetime lifetime,
        long precedence) {
    // The longest assumed delay between the creation of a write's id and the creation of its version.
    private static final long LATE_MICROS_MAX = TimeUnit.SECONDS.toMicros(10);

    public NodeEvent.Operation operation() {
        return value == null ? NodeEvent.Operation.DELETE : NodeEvent.Operation.PUT;
    }

    /** Returns the length of the value, or of the metadata of a tombstone. */
    public int contentBytes() {
        return value != null ? value.length : tombstoneMetadata != null ? tombstoneMetadata.length : 0;
    }

    public boolean isRetry() {
        return attempt.isRetry();
    }

    public WriteCommand withAttempt(Attempt other) {
        return new WriteCommand(
                id,
                seen,
                blind,
                seenTimestamp,
                value,
                expiry,
                other,
                restored,
                sinceMillis,
                tombstoneMetadata,
                lifetime,
                precedence);
    }

    /** Returns the same delete with other tombstone metadata. */
    public WriteCommand withTombstoneMetadata(byte @Nullable [] other) {
        return new WriteCommand(
                id,
                seen,
                blind,
                seenTimestamp,
                value,
                expiry,
                attempt,
                restored,
                sinceMillis,
                other,
                lifetime,
                precedence);
    }

    /**
     * Returns the version of a retry. It depends on the write alone, so it is the same at each coordinator: the
     * timestamp is the last one of the millisecond in which the write got its id, or just above what the writer has
     * seen.
     *
     * @param skewMicrosMax how far the seen timestamp may be ahead of the write id; beyond that it is ignored
     */
    public Version retryVersion(long skewMicrosMax) {
        Dot dot = Dot.ofRetry(id);
        // If the client has already read this retry, seenTimestamp may be the retry's own. Reproduce it, not exceed it.
        long toExceed = seen.contains(dot) ? seenTimestamp - 1 : seenTimestamp;
        long floor = toExceed > HybridClock.at(writeIdMicros() + skewMicrosMax) ? 0 : toExceed;
        return version(dot, HybridClock.next(writeIdMicros(), floor), id.epochMillis());
    }

    /** Returns the timestamp at which the write began: the time of its id, but at most ten seconds ago. */
    public long startTimestamp(long wallMicros) {
        return precedence != 0 ? precedence : HybridClock.at(Math.max(writeIdMicros(), wallMicros - LATE_MICROS_MAX));
    }

    /** Returns the timestamp above which this write removes an unseen version as coming from a wrong clock. */
    public long replacesAbove(long trustedMax) {
        return precedence != 0 ? Long.MAX_VALUE : trustedMax;
    }

    /** Returns the last microsecond of the millisecond in which the write id was created. */
    private long writeIdMicros() {
        return TimeUnit.MILLISECONDS.toMicros(id.epochMillis() + 1) - 1;
    }

    /** Creates this write's version. Its expiry time is computed here, from {@code startMillis}, for all replicas. */
    public Version version(Dot dot, long timestamp, long startMillis) {
        return new Version(
                dot,
                timestamp,
                value == null ? 0 : expiry.endMillis(startMillis),
                id,
                value == null ? null : Slice.of(value),
                value != null || tombstoneMetadata == null ? null : Slice.of(tombstoneMetadata),
                lifetime,
                precedence == 0 ? timestamp : Math.min(precedence, timestamp));
    }
}
