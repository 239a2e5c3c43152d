package io.dynamo.core.versioning;

import io.dynamo.api.document.Document;
import io.dynamo.spi.internal.ExpiredDocument;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Recognizes the versions that hold a {@link Document}. Their key can read as absent although it has values. */
public final class StoredDocuments {
    private StoredDocuments() {}

    /** Returns whether a version has tombstone metadata, or a value that begins like a document. */
    public static boolean isAnyIn(VersionSet set) {
        for (Version version : set.versions()) {
            if (version.tombstoneMetadata() != null || isDocument(version.content())) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the values include documents whose merge has no root. It decodes none of their other paths. */
    public static boolean lackRoot(VersionSet set) {
        List<ByteBuffer> documents = documents(set);
        try {
            return !documents.isEmpty() && !Document.exists(documents);
        } catch (IllegalArgumentException notADocument) {
            return false;
        }
    }

    /**
     * Returns the metadata of the tombstones that a reader sees. An {@link ExpiredDocument} may be the only record of an
     * earlier delete. It then counts as that delete, if all documents that are still alive have missed it.
     */
    public static List<byte[]> tombstoneMetadata(VersionSet unexpired) {
        List<byte[]> metadata = unexpired.tombstoneMetadataSeenBy(unexpired.context());
        if (!metadata.isEmpty() && unexpired.hasValue()) {
            metadata.replaceAll(one -> ExpiredDocument.decode(one)
                    .filter(expired -> allMissDeleteIn(expired, unexpired))
                    .map(Document.CODEC::encode)
                    .orElse(one));
        }
        return metadata;
    }

    private static boolean allMissDeleteIn(Document expired, VersionSet set) {
        try {
            return documents(set).stream().map(Document::decodeRoot).allMatch(root -> root.missesDeleteIn(expired));
        } catch (IllegalArgumentException notADocument) {
            return false;
        }
    }

    private static List<ByteBuffer> documents(VersionSet set) {
        List<ByteBuffer> documents = new ArrayList<>(0);
        for (Version version : set.versions()) {
            Slice value = version.content();
            if (value != null && isDocument(value)) {
                documents.add(ByteBuffer.wrap(value.array(), value.from(), value.length()));
            }
        }
        return documents;
    }

    /** Returns whether a value begins like a document. */
    static boolean isDocument(@Nullable Slice value) {
        return value != null
                && Document.isEncoded(Arrays.copyOfRange(
                        value.array(), value.from(), value.from() + Math.min(value.length(), Long.BYTES)));
    }
}
