package io.dynamo.core.wire;

import io.dynamo.api.NodeStatus;

/** The messages with which a node collects the state of all members for an operator. */
public final class StatusProtocol {

    private StatusProtocol() {}

    /** Asks a member for its state. */
    public record StatusRequest() implements Message.PartitionRequest {

        /** Any lane could serve it. */
        @Override
        public int partition() {
            return 0;
        }
    }

    /** Reports the state of a member. */
    public record StatusResponse(NodeStatus status) implements Message.Response {}
}
