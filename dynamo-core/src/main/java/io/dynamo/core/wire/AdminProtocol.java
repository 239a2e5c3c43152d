package io.dynamo.core.wire;

import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminResponse;

/** Carries the generated admin messages between members, unchanged (ADR 0052). */
public final class AdminProtocol {

    private AdminProtocol() {}

    /** Asks a member about its own state. */
    public record AskRequest(AdminRequest request) implements Message.PartitionRequest {

        /** Any lane could serve it. */
        @Override
        public int partition() {
            return 0;
        }
    }

    /** Carries the answer back. */
    public record AskResponse(AdminResponse response) implements Message.Response {}
}
