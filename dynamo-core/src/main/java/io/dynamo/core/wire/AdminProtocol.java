package io.dynamo.core.wire;

import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminResponse;

/** Carries the Protobuf messages of the admin API between members, unchanged. */
public final class AdminProtocol {

    private AdminProtocol() {}

    /** Asks a member about its own state. */
    public record AskRequest(AdminRequest request) implements Message.PartitionRequest {

        /**
         * Returns an arbitrary partition: it only selects the {@linkplain io.dynamo.core.runtime.Lane lane}, and any
         * lane will do.
         */
        @Override
        public int partition() {
            return 0;
        }
    }

    /** Carries the answer back. */
    public record AskResponse(AdminResponse response) implements Message.Response {}
}
