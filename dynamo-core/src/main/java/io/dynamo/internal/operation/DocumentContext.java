package io.dynamo.internal.operation;

import io.dynamo.api.Context;
import io.dynamo.api.document.Document;
import io.dynamo.spi.ByteStore.Siblings;
import java.nio.ByteBuffer;

/** Keeps the documents of a read with its context. A delete needs them, and the replicas may have replaced them by then. */
public final class DocumentContext extends Context {
    public final Siblings read;

    private DocumentContext(Siblings read) {
        this.read = read;
    }

    public static Context of(Siblings read) {
        boolean hasDocument =
                !read.tombstoneMetadata().isEmpty() || read.values().stream().anyMatch(one -> isDocument(one.bytes()));
        return hasDocument ? new DocumentContext(read) : read.context();
    }

    /** The first bytes decide, so a large value is not copied. */
    private static boolean isDocument(ByteBuffer value) {
        byte[] start = new byte[Math.min(value.remaining(), Long.BYTES)];
        value.get(value.position(), start);
        return Document.isEncoded(start);
    }

    @Override
    protected byte[] encoded() {
        return read.context().toBytes();
    }
}
