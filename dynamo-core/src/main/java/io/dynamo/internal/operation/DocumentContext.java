package io.dynamo.internal.operation;

import io.dynamo.api.Context;
import io.dynamo.spi.ByteStore.Siblings;

/** Keeps the documents of a read with its context. A delete needs them, and the replicas may have replaced them by then. */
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
