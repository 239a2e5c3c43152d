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
    private final String receiver;
    // Not synchronized: a race encodes twice, to the same bytes.
    private @Nullable Frame encoded;

    public MessageFrame(Envelope envelope) {
        this(envelope, "");
    }

    public MessageFrame(Envelope envelope, String receiver) {
        this.envelope = envelope;
        this.receiver = receiver;
    }

    /**
     * Returns the message of a frame, decoding it if necessary.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static Envelope open(Frame frame) {
        return frame instanceof MessageFrame own ? own.envelope : MessageCodec.decode(frame.bytes());
    }

    /** Like {@link #open}, but also refuses a frame with too many fields, as any certificate may send one. */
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
    public String toString() {
        return envelope.from() + ": " + envelope.message();
    }
}
