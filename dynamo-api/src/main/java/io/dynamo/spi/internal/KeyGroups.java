package io.dynamo.spi.internal;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Finds the group of a key, which is a prefix in braces: <code>{alice}17</code> is in the group {@code alice}. Nodes
 * and clients hash the group instead of the key, so that the keys of a group share a partition.
 */
public final class KeyGroups {
    /** The size limit for the changes that one long poll of a group returns. The last change may exceed it. */
    public static final int CHANGE_PAGE_BYTES = 8 << 10;

    private KeyGroups() {}

    /**
     * Returns the group of a key or a prefix: the bytes between a leading brace and the first closing one.
     *
     * @return null if there is no such pair of braces, or nothing between them
     */
    public static byte @Nullable [] of(byte[] key) {
        if (key.length > 0 && key[0] == '{') {
            for (int end = 1; end < key.length; end++) {
                if (key[end] == '}') {
                    return end == 1 ? null : Arrays.copyOfRange(key, 1, end);
                }
            }
        }
        return null;
    }
}
