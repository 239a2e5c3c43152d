package io.dynamo.internal.admin;

import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminResponse;
import java.util.concurrent.CompletableFuture;

/** Asks single members about their own state, for the dashboard (ADR 0052). The admin of a node or a client implements it. */
public interface Inspection {

    /** The most keys that a feed of events watches. */
    int WATCHED_MAX = 64;

    /**
     * Asks a member. Thread-safe; does not block.
     *
     * @return the answer; fails if the member refuses, or is silent for about two seconds. May not complete if the node
     *     or client is closed meanwhile
     */
    CompletableFuture<AdminResponse> ask(String member, AdminRequest request);

    /** Returns the store that the caller must be allowed to read; empty if the response reveals no store's contents. */
    static String reveals(AdminRequest request) {
        return switch (request.getRequestCase()) {
            case STATUS, MEMBERS, OWNERS, PLACES -> "";
            case EVENTS -> request.getWithValues() || request.getEvents().getKeysCount() > 0 ? request.getStore() : "";
            default -> request.getStore();
        };
    }
}
