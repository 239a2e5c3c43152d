package io.dynamo.spi;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * A message between two nodes, opaque to transports. A frame that a node creates is encoded only when its bytes are
 * first requested. A transport within one process passes the frame on without encoding it.
 *
 * <p>Thread-safe.
 */
public interface Frame {

    /**
     * Returns the bytes of the message.
     *
     * @return the frame's own array; do not change it
     */
    byte[] bytes();

    /** {@return the length of {@link #bytes()}} */
    default int size() {
        return bytes().length;
    }

    /**
     * Writes the bytes of the message.
     *
     * @throws IOException if the stream fails
     */
    default void writeTo(OutputStream out) throws IOException {
        out.write(bytes());
    }

    /**
     * Returns the message in a form that a transport can queue. Its {@link #size} and {@link #writeTo} methods do not
     * copy large values.
     *
     * @return a frame with the same bytes, whose {@link #receiver} may be empty
     */
    default Frame encoded() {
        return this;
    }

    /**
     * Returns the intended recipient of this frame. A transport that authenticates nodes must drop the frame if a
     * different node now has the address.
     *
     * @return the recipient's node id; empty if any node may receive the frame
     */
    default String receiver() {
        return "";
    }

    /**
     * Returns the node that the sender expects at the address, even if any node may receive this frame. A transport
     * that finds another node there should resolve the address again.
     *
     * @return the node id; empty if the sender expects no particular node, as at a seed
     */
    default String expectedNode() {
        return receiver();
    }

    /**
     * Wraps bytes that were received from the network.
     *
     * @param bytes exactly one message. The array is not copied, and decoded values point into it, so it must never
     *     change
     */
    static Frame of(byte[] bytes) {
        return new Frame() {
            @Override
            public byte[] bytes() {
                return bytes;
            }

            @Override
            public String toString() {
                return "Frame[" + ByteBuffer.wrap(bytes).remaining() + " bytes]";
            }
        };
    }
}
