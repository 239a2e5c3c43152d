package io.dynamo.transport.frames;

import io.dynamo.spi.Frame;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ProtocolException;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the protobuf message {@code dynamo.internal.v1.Batch}, a list of frames (byte strings). Each
 * frame is written as a tag, its length as a varint, and its content. This is done by hand so that a frame is copied
 * only once when it is sent or received; generated code would copy it twice.
 */
public final class FrameBatchMarshaller implements MethodDescriptor.Marshaller<FrameBatch> {

    /** The protobuf tag of a frame: field 1, length-delimited. */
    private static final int TAG = 0x0A;

    private final int maxFrameBytes;

    public FrameBatchMarshaller(int maxFrameBytes) {
        this.maxFrameBytes = maxFrameBytes;
    }

    @Override
    public InputStream stream(FrameBatch batch) {
        return new Encoded(batch);
    }

    @Override
    public FrameBatch parse(InputStream in) {
        try {
            FrameBatch batch = new FrameBatch();
            for (int tag = in.read(); tag != -1; tag = in.read()) {
                if (tag != TAG || batch.frames.size() == FrameBatch.FRAMES_MAX) {
                    throw malformed("a batch holds field 1 only, at most " + FrameBatch.FRAMES_MAX + " times");
                }
                batch.add(readFrame(in));
            }
            return batch;
        } catch (ProtocolException e) {
            // Return the error instead of throwing it, because gRPC would log a stack trace for each malformed message.
            return FrameBatch.malformed(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private byte[] readFrame(InputStream in) throws IOException {
        int length = readLength(in);
        // Checked before allocating: the sender could announce any length.
        if (length < 0 || length > maxFrameBytes || length > in.available()) {
            throw malformed("a frame of " + Integer.toUnsignedString(length) + " bytes; at most " + maxFrameBytes
                    + ", and " + in.available() + " are left in the message");
        }
        byte[] frame = new byte[length];
        if (in.readNBytes(frame, 0, length) != length) {
            throw malformed("a frame ends early");
        }
        return frame;
    }

    /** Reads a varint: 7 bits per byte, lowest first, with the top bit set in all bytes but the last. */
    private static int readLength(InputStream in) throws IOException {
        int length = 0;
        for (int shift = 0; shift < Integer.SIZE; shift += 7) {
            int next = in.read();
            if (next == -1) {
                throw malformed("a length ends early");
            }
            length |= (next & 0x7f) << shift;
            if (next < 0x80) {
                return length;
            }
        }
        throw malformed("a length of more than 32 bits");
    }

    private static IOException malformed(String reason) {
        return new ProtocolException("malformed batch: " + reason);
    }

    /** Writes a batch directly into gRPC's output buffer. */
    private static final class Encoded extends InputStream implements Drainable, KnownLength {
        private final FrameBatch batch;
        /** A copy of the encoded batch, created only if gRPC reads this stream instead of draining it. */
        private @Nullable InputStream bufferedCopy;

        Encoded(FrameBatch batch) {
            this.batch = batch;
        }

        @Override
        public int drainTo(OutputStream out) throws IOException {
            // Write the header in one call, because each write to gRPC's stream has a fixed cost.
            byte[] header = new byte[FrameBatch.HEADER_BYTES_MAX];
            header[0] = TAG;
            for (Frame frame : batch.frames) {
                int end = 1;
                int length = frame.size();
                for (; length >= 0x80; length >>>= 7) {
                    header[end++] = (byte) (length | 0x80);
                }
                header[end++] = (byte) length;
                out.write(header, 0, end);
                frame.writeTo(out);
            }
            return batch.encodedBytes();
        }

        @Override
        public int available() throws IOException {
            return bufferedCopy == null ? batch.encodedBytes() : bufferedCopy.available();
        }

        @Override
        public int read() throws IOException {
            return bufferedCopy().read();
        }

        @Override
        public int read(byte[] to, int offset, int length) throws IOException {
            return bufferedCopy().read(to, offset, length);
        }

        private InputStream bufferedCopy() throws IOException {
            InputStream open = bufferedCopy;
            if (open == null) {
                ByteArrayOutputStream out = new ByteArrayOutputStream(batch.encodedBytes());
                drainTo(out);
                open = new ByteArrayInputStream(out.toByteArray());
                bufferedCopy = open;
            }
            return open;
        }
    }
}
