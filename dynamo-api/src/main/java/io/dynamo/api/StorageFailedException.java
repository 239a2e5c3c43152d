package io.dynamo.api;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the node's storage failed or must not be used, for example because the disk is full, a block is corrupt,
 * or an old copy of the data directory was restored. A storage failure is never reported as a missing value.
 */
public final class StorageFailedException extends DynamoException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message what failed, where, and what to do
     * @param cause the underlying failure, if any
     */
    public StorageFailedException(String message, @Nullable Throwable cause) {
        super(message, Outcome.NOT_APPLIED, cause);
    }
}
