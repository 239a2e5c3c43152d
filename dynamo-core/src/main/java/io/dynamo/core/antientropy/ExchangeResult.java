package io.dynamo.core.antientropy;

import io.dynamo.core.merkle.PartitionSummary;
import org.jspecify.annotations.Nullable;

/**
 * The result of an {@link Exchange} with another primary replica, the peer.
 *
 * @param hashes the number of digests sent
 * @param repaired the number of records repaired on one replica or both
 * @param isPeerRecovering whether the other primary has lost data and is recovering itself
 * @param here the summary of this node's trees at the start
 * @param there the summary of the other primary's trees at the start
 */
public record ExchangeResult(
        State state,
        long hashes,
        long repaired,
        boolean isPeerRecovering,
        PartitionSummary here,
        PartitionSummary there) {

    /** Returns whether this node now has all versions that the other primary had. */
    public boolean hasAllPeerVersions() {
        return state == State.EQUAL || state == State.COMPLETE || state == State.TAKEN;
    }

    /** Returns whether each primary now has all versions that the other one had. */
    boolean isComplete() {
        return state == State.EQUAL || state == State.COMPLETE;
    }

    /**
     * Returns whether this exchange confirms that the other primary holds all of this node's records. Normally, that
     * requires equal record counts and Merkle roots.
     *
     * <p>While clients are writing, the roots may never be equal at the same moment. So a complete exchange is also
     * enough if this node's records have changed since an earlier exchange, and the other primary has at least as many
     * records as this node had then.
     *
     * @param earlier the previous exchange with that primary that ended as EQUAL or COMPLETE; null if there was none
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
        /** Differences may remain: there were too many, some could not be repaired, or a bulk copy ran instead. */
        PARTIAL,
        /** Nothing was compared: one of the nodes must first build its Merkle tree, or copy the records in bulk. */
        BUSY,
        /** The other node did not answer, or refused. */
        GIVEN_UP
    }
}
