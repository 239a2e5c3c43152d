package io.dynamo.spi;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Finds the group of a key. Nodes and clients place a key by its group, so that the keys of a group share a partition.
 *
 * <p><b>Internal:</b> only the modules of this library use it, and any release may change it.
 *
 * @hidden
 */
public final class KeyGroups {
    /** The size at which a long poll on a group ends its page of changes. The last change may exceed it. */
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
