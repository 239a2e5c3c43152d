package io.dynamo.core.antientropy;

import io.dynamo.core.merkle.PartitionSummary;
import org.jspecify.annotations.Nullable;

/**
 * The result of comparing a partition with another owner.
 *
 * @param hashes the number of digests sent
 * @param repaired the number of records repaired on one replica or both
 * @param isPeerRecovering whether the other owner has lost data and is recovering itself
 * @param here the summary of this node's trees at the start
 * @param there the summary of the other owner's trees at the start
 */
public record ExchangeResult(
        State state,
        long hashes,
        long repaired,
        boolean isPeerRecovering,
        PartitionSummary here,
        PartitionSummary there) {

    /**
     * Returns whether this node now has all versions that the other owner had.
     *
     * @return false if some may be missing
     */
    public boolean hasAll() {
        return state == State.EQUAL || state == State.COMPLETE || state == State.TAKEN;
    }

    /** Returns whether each owner now has all versions that the other one had. */
    boolean isComplete() {
        return state == State.EQUAL || state == State.COMPLETE;
    }

    /**
     * Returns whether the other owner has confirmed the partition: its count and Merkle root match this node's.
     *
     * <p>Under writes, the roots may never be equal at the same moment. The owner's count must then cover the records
     * of the earlier exchange, and it must have acknowledged each record that differs now.
     *
     * @param earlier the last exchange in which that owner accepted all records; null if there was none
     */
    boolean isConfirmed(@Nullable ExchangeResult earlier) {
        if (state == State.EQUAL) {
            return there.equals(here);
        }
        return state == State.COMPLETE
                && earlier != null
                && !here.equals(earlier.here)
                && there.records() >= earlier.here.records();
    }

    /** How the exchange ended. */
    public enum State {
        /** The replicas were equal. */
        EQUAL,
        /** All records that differed were repaired on both nodes. */
        COMPLETE,
        /** This node has all of the peer's versions, but the peer has not accepted all of this node's. */
        TAKEN,
        /** There were too many differences for one exchange, some records could not be compared, or ranges were copied. */
        PARTIAL,
        /** One of the two nodes must build its Merkle tree first, or copy ranges. */
        BUSY,
        /** The other node did not answer, or refused. */
        GIVEN_UP
    }
}
