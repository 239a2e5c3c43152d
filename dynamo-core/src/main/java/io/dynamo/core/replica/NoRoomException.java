package io.dynamo.core.replica;

/**
 * The node has no room for a write, because its hints or its write queue are full. Nothing was applied, and another node
 * may take the write.
 */
public final class NoRoomException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public NoRoomException(String message) {
        super(message);
    }
}
