package io.dynamo.core.replica;

import io.dynamo.core.versioning.Truncation;
import io.dynamo.spi.Durability;

/**
 * Defines how replicas store the records of a store.
 *
 * @param durability what an acknowledgement of a write guarantees
 * @param lastWriteOnly whether readers see only the version with the highest timestamp
 * @param entriesMax the number of entries in a record's context above which a write drops the oldest (clock truncation,
 *     Dynamo §4.4); {@link Truncation#OFF} to keep all
 * @param isRaised whether this write asks for more durability than the store's default, so that the record on disk may
 *     be less durable than required
 * @param aheadMax the size of the write buffer: how many writes this node may acknowledge before they are in the
 *     storage engine (Dynamo §6.1); 0 for none
 */
public record RecordPolicy(
        Durability durability, boolean lastWriteOnly, int entriesMax, boolean isRaised, int aheadMax) {

    /** Returns this policy with synced writes. */
    public RecordPolicy synced() {
        return durability == Durability.SYNC
                ? this
                : new RecordPolicy(Durability.SYNC, lastWriteOnly, entriesMax, true, 0);
    }

    /** Returns this policy without the write buffer: writes are acknowledged when the storage engine has them. */
    public RecordPolicy unbuffered() {
        return aheadMax == 0 ? this : new RecordPolicy(durability, lastWriteOnly, entriesMax, isRaised, 0);
    }
}
