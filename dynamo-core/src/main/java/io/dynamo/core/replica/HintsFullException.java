package io.dynamo.core.replica;

/** The node has no room for another hint. Nothing was applied, and another fallback may take the write. */
public final class HintsFullException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /**
     * @param bytesMax the limit that is reached
     */
    public HintsFullException(long bytesMax) {
        super("no room for another hint: the limit hints.bytes = " + bytesMax + " bytes is reached");
    }
}
