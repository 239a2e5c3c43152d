package io.dynamo.core.codec;

import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.wire.Envelope;
import io.dynamo.internal.admin.ProtoFrame;
import io.dynamo.spi.Frame;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A frame that contains the message object and encodes it only when a transport needs bytes. */
public final class MessageFrame implements Frame {

    private final Envelope envelope;
    // The node id of the recipient; empty if any node may receive the frame.
    private final String receiver;
    private final String expectedNode;
    // Null until first needed. Not synchronized, because racing threads compute the same bytes.
    private @Nullable Frame encoded;

    public MessageFrame(Envelope envelope) {
        this(envelope, /* receiver= */ "", /* expectedNode= */ "");
    }

    public MessageFrame(Envelope envelope, String receiver, String expectedNode) {
        this.envelope = envelope;
        this.receiver = receiver;
        this.expectedNode = expectedNode;
    }

    /**
     * Returns the message of a frame, decoding it if necessary.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static Envelope open(Frame frame) {
        return frame instanceof MessageFrame local ? local.envelope : MessageCodec.decode(frame.bytes());
    }

    /** Like {@link #open}, but first limits the number of fields, so that a non-member cannot exhaust the heap. */
    public static Envelope openUntrusted(Frame frame) {
        try {
            if (!(frame instanceof MessageFrame)) {
                ProtoFrame.checkFieldCount(new ByteArrayInputStream(frame.bytes()), Wire.Envelope.getDescriptor());
            }
            return open(frame);
        } catch (IOException e) {
            throw new IllegalArgumentException("malformed message: " + e.getMessage(), e);
        }
    }

    @Override
    public byte[] bytes() {
        Frame frame = encoded();
        if (frame instanceof ProtoFrame) {
            // Keep the serialized bytes, so that later calls do not serialize again.
            frame = Frame.of(frame.bytes());
            encoded = frame;
        }
        return frame.bytes();
    }

    @Override
    public Frame encoded() {
        Frame frame = encoded;
        if (frame == null) {
            frame = MessageCodec.encode(envelope);
            encoded = frame;
        }
        return frame;
    }

    @Override
    public String receiver() {
        return receiver;
    }

    @Override
    public String expectedNode() {
        return expectedNode;
    }

    @Override
    public String toString() {
        return envelope.from() + ": " + envelope.message();
    }
}
