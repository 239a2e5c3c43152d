package io.dynamo.api;

/** Indicates whether a failed write may have been applied. */
public enum Outcome {
    /** Nothing was stored or sent, so the write will never become visible. It is safe to write again. */
    NOT_APPLIED,
    /**
     * The write was not acknowledged by enough replicas. It may become visible now, later or never. Retry it with its
     * {@link WriteId} to resolve the outcome without writing twice.
     */
    UNKNOWN
}
