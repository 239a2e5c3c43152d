package io.dynamo.internal.admin;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.dynamo.spi.Frame;
import java.io.IOException;
import java.io.OutputStream;

/** Writes and parses protobuf messages without copying their large values (ADR 0007). */
public final class ProtoFrame implements Frame {

    /** Twice the buffer that protobuf allocates to write to a stream. */
    private static final int LARGE_BYTES = 8 << 10;

    private final MessageLite message;

    private ProtoFrame(MessageLite message) {
        this.message = message;
    }

    /** Encodes a small message now, and a large one when it is written. */
    public static Frame of(MessageLite message) {
        return message.getSerializedSize() < LARGE_BYTES ? Frame.of(message.toByteArray()) : new ProtoFrame(message);
    }

    /** Parses a message whose fields of bytes point into the array, which must never change. */
    public static <M> M parse(Parser<M> parser, byte[] bytes) throws InvalidProtocolBufferException {
        CodedInputStream input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
        input.enableAliasing(true);
        M message = parser.parseFrom(input);
        input.checkLastTagWas(0);
        return message;
    }

    @Override
    public byte[] bytes() {
        return message.toByteArray();
    }

    @Override
    public int size() {
        return message.getSerializedSize();
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        message.writeTo(out);
    }
}
