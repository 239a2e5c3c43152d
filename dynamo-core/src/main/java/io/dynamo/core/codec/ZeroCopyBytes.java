package io.dynamo.core.codec;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.dynamo.core.versioning.Slice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Returns a protobuf field as a slice of the array that the message was parsed from, without copying it.
 *
 * <p>Protobuf exposes that array only by passing it to a {@link ByteOutput}. If the field arrives in a single call of
 * {@link #writeLazy(byte[], int, int)}, that slice is the result. In all other cases the field is copied.
 */
final class ZeroCopyBytes extends ByteOutput {

    private @Nullable Slice found;
    private boolean needsCopy;

    private ZeroCopyBytes() {}

    static Slice of(ByteString bytes) {
        ZeroCopyBytes out = new ZeroCopyBytes();
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Slice found = out.found;
        return found == null || out.needsCopy ? Slice.of(bytes.toByteArray()) : found;
    }

    @Override
    public void writeLazy(byte[] value, int offset, int length) {
        needsCopy |= found != null;
        found = new Slice(value, offset, length);
    }

    @Override
    public void write(byte value) {
        needsCopy = true;
    }

    @Override
    public void write(byte[] value, int offset, int length) {
        needsCopy = true;
    }

    @Override
    public void write(ByteBuffer value) {
        needsCopy = true;
    }

    @Override
    public void writeLazy(ByteBuffer value) {
        needsCopy = true;
    }
}
