package io.dynamo.spi;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a storage engine fails, for example because the disk is full or broken, a block is corrupt, or the engine
 * is closed.
 */
public final class StorageException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Whether stored bytes are wrong or gone. */
    private final boolean isDamage;

    /** Whether the write queue was full. */
    private final boolean isOverload;

    /**
     * Creates the exception.
     *
     * @param message what failed, where, and what to do
     * @param cause the underlying failure, if any
     */
    public StorageException(String message, @Nullable Throwable cause) {
        this(message, cause, /* isDamage= */ false, /* isOverload= */ false);
    }

    private StorageException(String message, @Nullable Throwable cause, boolean isDamage, boolean isOverload) {
        super(message, cause);
        this.isDamage = isDamage;
        this.isOverload = isOverload;
    }

    /**
     * {@return an exception for stored bytes that are corrupt or missing} The node may discard such data, so never use
     * it for a transient failure, such as an I/O error or a lack of file handles.
     *
     * @param message what failed, and where
     * @param cause the underlying failure, if any
     */
    public static StorageException damage(String message, @Nullable Throwable cause) {
        return new StorageException(message, cause, /* isDamage= */ true, /* isOverload= */ false);
    }

    /**
     * {@return an exception for a batch that was rejected because too many are waiting} The node reports this as
     * overload, and not as a failure of the storage. The engine must not have written any part of the batch.
     *
     * @param message which limit was reached
     */
    public static StorageException overload(String message) {
        return new StorageException(message, /* cause= */ null, /* isDamage= */ false, /* isOverload= */ true);
    }

    /** {@return whether a batch was rejected because too many are waiting, so that a later attempt may succeed} */
    public boolean isOverload() {
        return isOverload;
    }

    /** {@return whether stored bytes are corrupt or missing, so that another attempt will fail too} */
    public boolean isDamage() {
        return isDamage;
    }
}
