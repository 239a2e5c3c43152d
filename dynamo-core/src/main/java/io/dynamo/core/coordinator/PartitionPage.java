package io.dynamo.core.coordinator;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds a page of the keys of a partition that have a value. It ends at the last key that all asked replicas have
 * reached, so it may be empty although more follow.
 *
 * @param after the key after which the next page begins; null if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record PartitionPage(List<Entry> entries, byte @Nullable [] after) {

    /**
     * A key and its merged versions.
     *
     * @param read in a key listing, it has only the values of documents, and is empty if the key certainly exists
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Entry(byte[] key, CoordinatedRead read) {}
}
