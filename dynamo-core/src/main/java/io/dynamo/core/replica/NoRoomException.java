package io.dynamo.core.replica;

/**
 * Thrown if a node has no room for a write, because its hint storage or its write queue is full. Nothing was applied,
 * and another node may accept the write.
 */
public final class NoRoomException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public NoRoomException(String message) {
        super(message);
    }
}
