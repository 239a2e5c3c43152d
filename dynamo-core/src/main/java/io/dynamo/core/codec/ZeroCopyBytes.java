package io.dynamo.core.codec;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.dynamo.core.versioning.Slice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Returns a protobuf field as a slice of the message's array, without copying. That array never changes. */
final class ZeroCopyBytes extends ByteOutput {

    private @Nullable Slice found;
    private boolean isCopied;

    private ZeroCopyBytes() {}

    static Slice of(ByteString bytes) {
        ZeroCopyBytes out = new ZeroCopyBytes();
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Slice found = out.found;
        return found == null || out.isCopied ? Slice.of(bytes.toByteArray()) : found;
    }

    @Override
    public void writeLazy(byte[] value, int offset, int length) {
        isCopied |= found != null;
        found = new Slice(value, offset, length);
    }

    @Override
    public void write(byte value) {
        isCopied = true;
    }

    @Override
    public void write(byte[] value, int offset, int length) {
        isCopied = true;
    }

    @Override
    public void write(ByteBuffer value) {
        isCopied = true;
    }

    @Override
    public void writeLazy(ByteBuffer value) {
        isCopied = true;
    }
}
