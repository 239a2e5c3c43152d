package io.dynamo.internal;

import io.dynamo.api.document.Document;
import io.dynamo.spi.ByteStore.Sibling;
import io.dynamo.spi.ByteStore.Siblings;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges the remains of deleted documents. Remains are the cleared document that a tombstone carries. Merged into a
 * concurrent update, they remove everything that the delete has seen (ADR 0045).
 */
public final class Remains {
    private Remains() {}

    /** Returns a value without what was deleted. A value that is not a document stays as it is. */
    public static byte[] applyTo(byte[] value, Document remains) {
        return decode(value)
                .map(live -> Document.CODEC.encode(Document.RECONCILER.merge(live, remains)))
                .orElse(value);
    }

    /** Drops remains that exceed the value size limit, so that a key can always be deleted. */
    public static byte @Nullable [] within(int bytesMax, byte @Nullable [] remains) {
        return remains == null || remains.length > bytesMax ? null : remains;
    }

    /** Merges the values that are documents; empty if none is. */
    public static Optional<Document> merge(Stream<byte[]> values) {
        return values.flatMap(value -> decode(value).stream()).reduce(Document.RECONCILER::merge);
    }

    /** Merges the documents that a read has seen, live or deleted. */
    static Optional<Document> seenBy(Siblings read) {
        return merge(Stream.concat(read.values().stream().map(Sibling::value), Stream.ofNullable(read.remains())));
    }

    static Optional<Document> decode(byte[] value) {
        try {
            return Optional.of(value).filter(Document::isEncoded).map(Document.CODEC::decode);
        } catch (IllegalArgumentException e) {
            // An arbitrary value may start with a document's magic bytes. It must still be readable and deletable.
            return Optional.empty();
        }
    }
}
