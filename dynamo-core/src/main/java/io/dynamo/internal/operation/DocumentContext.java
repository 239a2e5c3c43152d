package io.dynamo.internal.operation;

import io.dynamo.api.Context;
import io.dynamo.api.document.Document;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ExpiredDocument;
import io.dynamo.spi.internal.SealingContext;

/**
 * A context that also holds the documents (CRDT values) of its read. A delete records in its {@link TombstoneMetadata}
 * which of their changes it has seen, and cannot read them again, because the replicas may have replaced them by then.
 * Its token carries their {@linkplain Document#outline outline} instead, {@linkplain SealingContext sealed}.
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

    /** Returns the context without its documents. Only a delete needs them, and sealing them takes time. */
    public static Context versionsOf(Context context) {
        if (context instanceof PutContext put) {
            return put.versions;
        }
        return context instanceof DocumentContext withDocuments ? withDocuments.read.context() : context;
    }

    @Override
    protected byte[] encoded() {
        return read.context() instanceof SealingContext sealing
                ? ExpiredDocument.mergeInto(TombstoneMetadata.mergedDocument(read), read)
                        .map(seen -> sealing.seal(Document.CODEC.encode(seen.outline())))
                        .orElseGet(sealing::toBytes)
                : read.context().toBytes();
    }
}
