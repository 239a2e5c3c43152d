package io.dynamo.core.codec;

/** Thrown for a well-formed frame with a kind of message that a later version has added. */
public final class UnknownMessageException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final String from;

    UnknownMessageException(String from) {
        super("unknown kind of message; the sender runs a newer version");
        this.from = from;
    }

    /** Returns the node id that the frame names as its sender. */
    public String from() {
        return from;
    }
}
