package io.dynamo.core.embedded;

import io.dynamo.api.InvalidContextException;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.versioning.ContextTokens.Seen;
import io.dynamo.internal.operation.TombstoneMetadata;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ByteStore.Write;
import io.dynamo.spi.internal.ExpiredDocument;
import java.util.List;
import java.util.Optional;

/**
 * Builds the {@link TombstoneMetadata} for the delete of a document whose caller has only a context token (ADR 0045).
 * Without it, a concurrent update would bring back everything that was deleted.
 *
 * @param seen the verified context of the delete
 */
record TokenDelete(NodeCore node, Write delete, Seen seen) {
    /** Returns the delete for a token that carries an outline of the documents; empty for any other token. */
    Optional<Write> fromOutline() {
        return seen.attachment().flatMap(TombstoneMetadata::decode).map(this::clearing);
    }

    /**
     * Returns the delete for a token without an outline, given a new read of its key.
     *
     * @param name the store and the key
     * @throws InvalidContextException if the documents that the token has seen are no longer known
     * @throws QuorumException if they may be on an unreachable member
     */
    Write fromRead(Siblings read, String name) {
        Seen current = (Seen) read.context();
        Optional<Document> document = ExpiredDocument.mergeInto(TombstoneMetadata.mergedDocument(read), read);
        boolean isUpToDate = current.causal().covers(seen.causal());
        if (!isUpToDate && !node.health().missing().isEmpty()) {
            String problem = "delete " + name + ": no reachable replica has the document of this context";
            throw new QuorumException(problem, Outcome.NOT_APPLIED, 1, 0, List.of(), null);
        }
        if (isUpToDate && (delete.isByKey() || seen.causal().covers(current.causal()))) {
            Write cleared = document.map(this::clearing).orElse(delete);
            return delete.isByKey() ? cleared.after(current) : cleared;
        }
        // A later delete, or an earlier attempt of this one, has already removed the documents.
        if (isUpToDate && (document.isEmpty() || TombstoneMetadata.isAbsent(read))) {
            return delete;
        }
        throw new InvalidContextException("delete " + name + ": the document has changed since this context, which does"
                + " not record what to remove; read the key again, and delete it with the context of that read");
    }

    private Write clearing(Document document) {
        long lowWatermarkMillis = node.services().lowWatermark().writersMillis();
        // Attempts share their id. Those that make different changes must not share an actor.
        long variant = (lowWatermarkMillis << Integer.SIZE) ^ document.hashCode();
        WriteId stamp = new WriteId(delete.id().epochMillis(), delete.id().random() ^ variant);
        Document cleared = delete.isByKey() ? document.clear().markWhole() : document.clear();
        return delete.leaving(cleared.stamp(stamp, lowWatermarkMillis, /* previous= */ null));
    }
}
