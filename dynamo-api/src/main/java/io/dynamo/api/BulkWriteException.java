package io.dynamo.api;

/**
 * Thrown when {@link Store#putAll} ends early, because it made no progress, was interrupted or cancelled, or its node
 * or client was closed. The outcome is {@link Outcome#UNKNOWN}; {@link #result()} has the outcome of each failed key.
 *
 * <p>To continue, write the failed keys again, and all entries after the first {@link #attempted()}. The call may have
 * taken one of those later entries from the stream, so use a new stream.
 */
public final class BulkWriteException extends UnavailableException {
    private static final long serialVersionUID = 1L;

    private final long attempted;
    private final transient BulkWriteResult result;

    /**
     * Creates the exception.
     *
     * @param reason why the call ended
     * @param attempted the number of entries whose write was started
     * @param result the result of those entries
     */
    public BulkWriteException(UnavailableException reason, long attempted, BulkWriteResult result) {
        super(
                reason.getMessage() + "; " + result.stored() + " of the first " + attempted
                        + " entries are known to be stored, and no later entry was written",
                Outcome.UNKNOWN,
                null,
                reason.getCause());
        this.attempted = attempted;
        this.result = result;
    }

    /**
     * Returns how many entries, from the beginning of the stream, the call tried to write.
     *
     * @return the number of entries; no later entry was written
     */
    public long attempted() {
        return attempted;
    }

    /**
     * Returns the result of the attempted entries.
     *
     * @return the result. A write that was still in flight is a failure with the outcome {@link Outcome#UNKNOWN} and no
     *     write id, and continues in the background
     */
    public BulkWriteResult result() {
        return result;
    }
}
