package io.dynamo.internal.store;

import io.dynamo.api.Entry;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.internal.claim.StoreClaims;
import io.dynamo.proto.ClusterStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The kind of a store's values. The readers of documents and claims would fail on the plain values that a tool may write. */
public enum StoreContent {
    PLAIN,
    DOCUMENTS,
    CLAIMS;

    /** Judges a store by its first entry, or by what the application has declared if it is empty. Blocks. */
    public static StoreContent of(Store<byte[]> store, Supplier<StoreContent> declared) {
        try (Stream<Entry<byte[]>> entries = store.scan("")) {
            return entries.findFirst().map(first -> of(first.read())).orElseGet(declared);
        }
    }

    private static StoreContent of(ReadResult<byte[]> read) {
        if (read.siblings().stream().anyMatch(StoreClaims::isClaim)) {
            return CLAIMS;
        }
        return read.siblings().stream().anyMatch(StoreContent::isDocument) ? DOCUMENTS : PLAIN;
    }

    /** Returns what an application has opened a store for. */
    public static StoreContent declaredIn(ClusterStatus status, String name) {
        if (MembershipMapper.isClaimStore(status, name)) {
            return CLAIMS;
        }
        return MembershipMapper.isDocumentStore(status, name) ? DOCUMENTS : PLAIN;
    }

    /** Merges the siblings of a record, counter or cart. Empty unless there are some, and each is a {@link Document}. */
    public static Optional<Document> mergedDocument(List<byte[]> siblings) {
        try {
            return siblings.stream().map(Document.CODEC::decode).reduce(Document.RECONCILER::merge);
        } catch (IllegalArgumentException notADocument) {
            return Optional.empty();
        }
    }

    public static boolean isClaim(byte[] value) {
        return StoreClaims.isClaim(value);
    }

    /** Returns whether a value can be decoded. Any binary value may begin like a document by chance. */
    public static boolean isDocument(byte[] value) {
        try {
            return Document.isEncoded(value) && Document.CODEC.decode(value) != null;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
