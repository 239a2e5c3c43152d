package io.dynamo.internal.admin;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.dynamo.spi.Frame;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** A {@link Frame} that writes and parses protobuf without copying large values. */
public final class ProtoFrame implements Frame {

    /** Smaller messages are cheaper to copy: protobuf allocates a buffer of half this size to write to a stream. */
    private static final int LARGE_BYTES = 8 << 10;

    /** The limit for one message. A full batch of puts has about 40,000 fields, a heartbeat up to 4 per partition. */
    private static final int FIELDS_MAX = 300_000;

    /** An unknown field counts as this many fields, because the parser allocates much more memory for it. */
    private static final int UNKNOWN_FIELD_WEIGHT = 256;

    /** A field takes at least two bytes, so a message this small is within the limit even if all are unknown. */
    private static final int UNCHECKED_BYTES = 2 * (FIELDS_MAX / UNKNOWN_FIELD_WEIGHT);

    private final MessageLite message;

    private ProtoFrame(MessageLite message) {
        this.message = message;
    }

    /** Encodes a small message now, and a large one when it is written. */
    public static Frame of(MessageLite message) {
        return message.getSerializedSize() < LARGE_BYTES ? Frame.of(message.toByteArray()) : new ProtoFrame(message);
    }

    /** Parses a message without copying: its {@code bytes} fields share the array, which must never change. */
    public static <M> M parse(Parser<M> parser, byte[] bytes) throws InvalidProtocolBufferException {
        CodedInputStream input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
        input.enableAliasing(true);
        M message = parser.parseFrom(input);
        input.checkLastTagWas(0);
        return message;
    }

    /**
     * Refuses an untrusted message that would allocate too much when it is parsed: two bytes can become a whole object.
     * The stream must support marks and know its length, and is left at its start.
     */
    public static void checkFieldCount(InputStream message, Descriptor type) throws IOException {
        if (message.available() > UNCHECKED_BYTES) {
            message.mark(Integer.MAX_VALUE);
            countFields(CodedInputStream.newInstance(message), type, FIELDS_MAX);
            message.reset();
        }
    }

    /** Returns how many more fields are allowed. Rejects protobuf groups, as only they could nest without a limit. */
    private static int countFields(CodedInputStream in, Descriptor type, int allowed) throws IOException {
        int left = allowed;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean hasLength = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            // The parser keeps a field with the wrong wire type as an unknown one.
            if (field != null
                    && field.getLiteType().getWireType() != WireFormat.getTagWireType(tag)
                    && !(hasLength && field.isPackable())) {
                field = null;
            }
            int start = in.getTotalBytesRead();
            if (field != null && hasLength && field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outer = in.pushLimit(in.readRawVarint32());
                left = countFields(in, field.getMessageType(), left);
                in.popLimit(outer);
            } else if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP || !in.skipField(tag)) {
                throw new InvalidProtocolBufferException("the message contains a group, which is not allowed");
            }
            // Each byte of a packed field may be an element.
            left -= field == null ? UNKNOWN_FIELD_WEIGHT : field.isPackable() ? in.getTotalBytesRead() - start : 1;
            if (left < 0) {
                throw new InvalidProtocolBufferException("the message has too many fields; allowed: " + FIELDS_MAX);
            }
        }
        return left;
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
