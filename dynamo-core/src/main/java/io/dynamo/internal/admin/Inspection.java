package io.dynamo.internal.admin;

import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminResponse;
import java.util.concurrent.CompletableFuture;

/** Queries one member's own state, for the dashboard (ADR 0052). Implemented by the admin of a node or client. */
public interface Inspection {

    /** The maximum number of keys that one request for events may watch. */
    int WATCHED_MAX = 64;

    /**
     * Sends a request to a member. Thread-safe; does not block.
     *
     * @return the answer; fails if the member refuses, or is unresponsive for about two seconds. May not complete if
     *     the node or client is closed meanwhile
     */
    CompletableFuture<AdminResponse> ask(String member, AdminRequest request);

    /** Returns the store whose data the response reveals, which needs read permission, or "" if there is none. */
    static String revealedStore(AdminRequest request) {
        return switch (request.getRequestCase()) {
            case STATUS, MEMBERS, OWNERS, PLACES -> "";
            case EVENTS -> request.getWithValues() || request.getEvents().getKeysCount() > 0 ? request.getStore() : "";
            default -> request.getStore();
        };
    }
}
