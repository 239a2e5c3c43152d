package io.dynamo.internal.update;

import io.dynamo.api.Context;
import io.dynamo.spi.internal.SealingContext;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Combines two contexts for a {@link CoalescingPut} that was skipped in favour of a later put.
 *
 * <p>No single context suits both of its uses. As a session token, it must include the later put, or the caller could
 * read a value older than its own put. As the context of a write, it must not cover the later put, or the caller would
 * replace a value that it has never seen. So reads use {@code written}, the result of the later put. Writes use
 * {@code replaced}, the versions that the later put has overwritten.
 */
public final class OverwrittenContext extends Context {
    // Every other token begins with its format, which is positive.
    private static final byte MARK = -1;
    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    private final Context replaced;
    private final Context written;

    OverwrittenContext(Context replaced, Context written) {
        this.replaced = replaced;
        this.written = written;
    }

    /** The token is the mark, the length of the first part, and both parts. */
    @Override
    protected byte[] encoded() {
        byte[] first = replaced.toBytes();
        byte[] second = written.toBytes();
        return ByteBuffer.allocate(HEADER_BYTES + first.length + second.length)
                .put(MARK)
                .putInt(first.length)
                .put(first)
                .put(second)
                .array();
    }

    /** Returns the part of such a context that applies to a write or to a read. Returns any other context unchanged. */
    public static Context unwrap(Context context, boolean isWrite) {
        byte[] token = SealingContext.tokenOf(context);
        if (token.length <= HEADER_BYTES || token[0] != MARK) {
            return context;
        }
        int middle = HEADER_BYTES + ByteBuffer.wrap(token).getInt(1);
        if (middle < HEADER_BYTES || middle >= token.length) {
            return context;
        }
        return Context.ofBytes(
                isWrite
                        ? Arrays.copyOfRange(token, HEADER_BYTES, middle)
                        : Arrays.copyOfRange(token, middle, token.length));
    }
}
