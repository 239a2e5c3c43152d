package io.dynamo.api;

import java.util.Map;

/**
 * Thrown when {@link Store#putAll} has not stored every entry: a key failed, or the call made no progress, was
 * interrupted or cancelled, or its node or client was closed. The outcome is {@link Outcome#UNKNOWN}, unless every
 * attempted entry was refused. {@link #failures()} has the reason and the outcome of each failed key.
 *
 * <p>To continue, write the failed keys again, and all entries after the first {@link #attempted()}. The call may have
 * taken one of those later entries from the stream, so use a new stream.
 */
public final class BulkWriteException extends UnavailableException {
    private static final long serialVersionUID = 1L;

    private final long attempted;
    private final long stored;
    private final Map<String, DynamoException> failures;

    /**
     * Creates the exception.
     *
     * @param reason why the call ended
     * @param attempted the number of entries whose write was started
     * @param stored the number of those entries that were written
     * @param failures the keys that failed
     */
    public BulkWriteException(
            UnavailableException reason, long attempted, long stored, Map<String, DynamoException> failures) {
        super(
                reason.getMessage() + "; " + stored + " of the first " + attempted
                        + " entries are known to be stored, and no later entry was written",
                areAllRefused(attempted, failures) ? Outcome.NOT_APPLIED : Outcome.UNKNOWN,
                null,
                reason.getCause());
        this.attempted = attempted;
        this.stored = stored;
        this.failures = failures;
    }

    private static boolean areAllRefused(long attempted, Map<String, DynamoException> failures) {
        return attempted > 0
                && attempted == failures.size()
                && failures.values().stream().allMatch(failure -> failure.outcome() == Outcome.NOT_APPLIED);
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
     * Returns how many of the attempted entries are known to be stored.
     *
     * @return the number of entries
     */
    public long stored() {
        return stored;
    }

    /**
     * Returns the keys that failed. A key that occurs several times in the stream is listed if its last attempted write
     * failed. Its outcome is unknown if that write or the previous one has an unknown outcome.
     *
     * @return the failure of each key. A write that was still in flight has the outcome {@link Outcome#UNKNOWN} and no
     *     write id, and continues in the background
     */
    public Map<String, DynamoException> failures() {
        return failures;
    }
}
