package io.dynamo.core.replica;

import io.dynamo.api.Context;
import io.dynamo.api.Trace;
import io.dynamo.api.document.Document;
import io.dynamo.core.versioning.Slice;
import io.dynamo.core.versioning.StoredDocuments;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.internal.operation.TombstoneMetadata;
import io.dynamo.spi.internal.ByteStore.Sibling;
import io.dynamo.spi.internal.ByteStore.Siblings;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Finds the <em>leftovers</em> of a record: documents that have lost to a concurrent delete, but are still stored as its
 * siblings. Each holds the whole deleted content, so no interface may show it. {@link TombstoneMetadata} decides what has
 * lost. Expired values must have been replaced by their tombstones.
 */
public final class Leftovers {
    private Leftovers() {}

    /** Returns the versions that have lost to a delete. It decodes only the roots of documents. */
    public static List<Version> in(VersionSet set) {
        boolean mayHaveLost = set.versions().size() == 1 ? StoredDocuments.lackRoot(set) : StoredDocuments.isAnyIn(set);
        if (!mayHaveLost || !set.hasValue()) {
            return List.of();
        }
        Siblings read = asRead(set);
        List<Version> values = values(set);
        return TombstoneMetadata.isAbsent(read)
                ? values
                : TombstoneMetadata.lostToDeletes(read).mapToObj(values::get).toList();
    }

    /**
     * Returns the history that a tombstone must keep if it replaces the whole record; empty if the key still has a value.
     */
    public static Optional<Document> history(VersionSet set, List<Version> leftovers) {
        return leftovers.size() == values(set).size()
                ? TombstoneMetadata.mergedDocument(asRead(set))
                : Optional.empty();
    }

    private static List<Version> values(VersionSet set) {
        return set.versions().stream().filter(one -> !one.isTombstone()).toList();
    }

    private static Siblings asRead(VersionSet set) {
        return new Siblings(
                set.versions().stream()
                        .flatMap(version -> Optional.ofNullable(version.content()).stream())
                        .map(Leftovers::sibling)
                        .toList(),
                Context.none(),
                /* isConverged= */ false,
                /* mayMissDelete= */ false,
                /* sessionExpired= */ false,
                /* answered= */ List.of(),
                Trace.EMPTY,
                /* lowWatermarkMillis= */ 0,
                StoredDocuments.tombstoneMetadata(set));
    }

    private static Sibling sibling(Slice value) {
        return new Sibling(ByteBuffer.wrap(value.array(), value.from(), value.length()), /* expiresAtMillis= */ 0);
    }
}
