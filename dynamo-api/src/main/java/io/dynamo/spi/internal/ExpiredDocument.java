package io.dynamo.spi.internal;

import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Encodes what remains of an expired {@link Document} in its tombstone: the cleared document, which has no names or
 * values (ADR 0029). A delete or put that finds the key expired continues from it, and so removes the old content from a
 * concurrent renewal.
 *
 * <p>An expiry is no delete, and must not win over a renewal by itself. So the encoding begins with a byte of its own,
 * and the readers that apply the metadata of deletes do not take it for a document.
 */
public final class ExpiredDocument {
    private static final byte MARKER = 'x';

    private ExpiredDocument() {}

    /**
     * Returns the tombstone metadata for an expired value; empty if the value is not a document. All replicas compute
     * the same bytes.
     *
     * @param write the id of the write that has stored the value
     */
    public static Optional<byte[]> encode(byte[] value, WriteId write) {
        // The write may have used its own id for a stamp.
        WriteId stamp = new WriteId(write.epochMillis(), ~write.random());
        return decodeDocument(value)
                .map(document -> Document.CODEC.encode(document.expired(stamp)))
                .map(cleared -> ByteBuffer.allocate(1 + cleared.length)
                        .put(MARKER)
                        .put(cleared)
                        .array());
    }

    /** Returns the cleared document; empty for the metadata of a delete. */
    public static Optional<Document> decode(byte[] tombstoneMetadata) {
        return tombstoneMetadata.length > 0 && tombstoneMetadata[0] == MARKER
                ? decodeDocument(Arrays.copyOfRange(tombstoneMetadata, 1, tombstoneMetadata.length))
                : Optional.empty();
    }

    /** Returns a document with the history of the expired documents of a read merged into it. */
    public static Optional<Document> mergeInto(Optional<Document> history, ByteStore.Siblings read) {
        return Stream.concat(history.stream(), read.tombstoneMetadata().stream().flatMap(one -> decode(one).stream()))
                .reduce(Document.RECONCILER::merge);
    }

    private static Optional<Document> decodeDocument(byte[] bytes) {
        try {
            return Optional.of(Document.CODEC.decode(bytes));
        } catch (IllegalArgumentException notADocument) {
            return Optional.empty();
        }
    }
}
