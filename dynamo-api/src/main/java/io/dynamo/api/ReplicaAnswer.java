package io.dynamo.api;

import java.io.Serializable;
import java.time.Duration;

/**
 * Describes how one replica responded to a request.
 *
 * @param elapsed the time from the start of the request to the response, or to the end of waiting
 * @param detail the cause of a failure, as human-readable text; empty otherwise
 */
public record ReplicaAnswer(String node, Status status, Duration elapsed, String detail) implements Serializable {

    /** The kinds of response. */
    public enum Status {
        /** Stored as durably as the store promises. */
        ACKNOWLEDGED,
        /** Stored by a fallback node, with a hint for the replica that it belongs to. */
        HINTED,
        /** A value was read. */
        VALUE,
        /** The key was deleted; the tombstone is still known. */
        TOMBSTONE,
        /** The replica has no record of the key. */
        NOT_FOUND,
        /** The replica rejected the request or failed. Never counted as a missing value. */
        FAILED,
        /** The request could not be sent. */
        UNREACHABLE,
        /** No response arrived before the request ended. */
        NO_ANSWER
    }

    @Override
    public String toString() {
        return node + "=" + status + (detail.isEmpty() ? "" : " (" + detail + ")");
    }
}
