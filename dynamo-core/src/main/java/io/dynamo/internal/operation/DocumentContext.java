package io.dynamo.internal.operation;

import io.dynamo.api.Context;
import io.dynamo.spi.ByteStore.Siblings;

/**
 * A context that also holds the documents (CRDT values) of its read. A delete records in its {@link TombstoneMetadata}
 * which of their changes it has seen, and cannot read them again, because the replicas may have replaced them by then.
 */
public final class DocumentContext extends Context {
    public final Siblings read;

    private DocumentContext(Siblings read) {
        this.read = read;
    }

    public static Context of(Siblings read) {
        boolean hasDocument = !read.tombstoneMetadata().isEmpty()
                || read.values().stream().anyMatch(one -> TombstoneMetadata.startsLikeADocument(one.bytes()));
        return hasDocument ? new DocumentContext(read) : read.context();
    }

    @Override
    protected byte[] encoded() {
        return read.context().toBytes();
    }
}
