package io.dynamo.internal;

import io.dynamo.api.Context;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Marks the context that a coalesced put returns when a later put has overwritten it (ADR 0061). As a session token it
 * demands the later put. As the context of a write it replaces nothing, because its caller has not seen that put.
 */
public final class OverwrittenContext {
    // Every other token begins with its format, which is at least 1.
    private static final byte MARK = 0;

    private OverwrittenContext() {}

    static Context of(Context later) {
        byte[] token = later.toBytes();
        return Context.ofBytes(
                ByteBuffer.allocate(1 + token.length).put(MARK).put(token).array());
    }

    /** Returns the context of the later put, or the argument itself if it has no mark. */
    public static Context unwrap(Context context) {
        byte[] token = context.toBytes();
        return token.length > 1 && token[0] == MARK
                ? Context.ofBytes(Arrays.copyOfRange(token, 1, token.length))
                : context;
    }
}
