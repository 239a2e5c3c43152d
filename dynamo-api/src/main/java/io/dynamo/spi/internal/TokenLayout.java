package io.dynamo.spi.internal;

import io.dynamo.api.Context;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Defines the parts of a context token that clients need to know. A token is its format (1 byte), a summary of the
 * expiry with its length (1 byte) before it, the versions, and a MAC. The format {@link #PLAIN} has no summary.
 */
public final class TokenLayout {
    /** The format of a token that has only versions. */
    public static final int PLAIN = 1;

    /** The format of a token that also has a summary. */
    public static final int WITH_SUMMARY = 2;

    /** Added to either format if the versions include a document. */
    public static final int HAS_DOCUMENT = 4;

    /** The format of a token that wraps another one, and adds an attachment; see {@link SealingContext}. */
    public static final int SEALED = 8;

    static final int SEALED_HEADER_BYTES = 1 + Integer.BYTES;

    /** The length of the MAC. */
    public static final int MAC_BYTES = 12;

    private TokenLayout() {}

    /** {@return whether two contexts of a key cover the same versions} Their summaries may differ, as time passes. */
    public static boolean haveSameVersions(Context one, Context other) {
        return Arrays.equals(versions(withoutAttachment(one.toBytes())), versions(withoutAttachment(other.toBytes())));
    }

    /** {@return the token that a sealed token wraps; any other token, or a malformed one, as it is} */
    public static byte[] withoutAttachment(byte[] token) {
        boolean isSealed = token.length > SEALED_HEADER_BYTES && token[0] == SEALED;
        int length = isSealed ? ByteBuffer.wrap(token).getInt(1) : 0;
        return length > 0 && length <= token.length - SEALED_HEADER_BYTES
                ? Arrays.copyOfRange(token, SEALED_HEADER_BYTES, SEALED_HEADER_BYTES + length)
                : token;
    }

    private static byte[] versions(byte[] token) {
        int end = token.length - MAC_BYTES;
        int start = end > 1 && (token[0] & ~HAS_DOCUMENT) == WITH_SUMMARY ? 2 + Byte.toUnsignedInt(token[1]) : 1;
        return start <= end ? Arrays.copyOfRange(token, start, end) : token;
    }
}
