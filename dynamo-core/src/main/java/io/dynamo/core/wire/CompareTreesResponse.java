package io.dynamo.core.wire;

import io.dynamo.core.merkle.PartitionSummary;
import java.util.List;

/**
 * Lists the stores in which two replicas differ.
 *
 * @param request the request id
 * @param state whether the trees could be compared
 * @param differing the responder's roots that differ; empty if the replicas are equal
 * @param recovering whether the responder has lost data and is still copying it back
 * @param summary the count and the Merkle root of the responder; empty unless the trees were compared
 */
public record CompareTreesResponse(
        long request, State state, List<TreeNode> differing, boolean recovering, PartitionSummary summary)
        implements Message.Response {

    /** Tells whether the trees could be compared. The numbers are part of the protocol. */
    public enum State {
        /** The trees were compared. */
        READY(0),
        /** The responder is still building its tree, or is about to copy the partition in ranges: try again later. */
        BUILDING(1),
        /** The responder computes digests differently: comparing works only between equal versions. */
        OTHER_FORMAT(2);

        private final int number;

        State(int number) {
            this.number = number;
        }

        int number() {
            return number;
        }
    }

    public CompareTreesResponse {
        differing = List.copyOf(differing);
    }
}
