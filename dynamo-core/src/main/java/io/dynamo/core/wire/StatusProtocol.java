package io.dynamo.core.wire;

import io.dynamo.api.admin.NodeStatus;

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

    /** Carries a question of the dashboard to a member (ADR 0052). */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record InspectRequest(byte[] question) implements Message.PartitionRequest {

        /** Any lane could serve it. */
        @Override
        public int partition() {
            return 0;
        }
    }

    /**
     * Carries the answer back.
     *
     * @param problem why there is no answer; empty if there is one
     * @param isInvalid whether the question itself is at fault
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record InspectResponse(byte[] answer, String problem, boolean isInvalid) implements Message.Response {}
}
