package io.dynamo.internal.store;

import io.dynamo.api.Entry;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Recognizes the stores of {@link Document}s, whose readers would fail on the plain values that a tool may write. */
public final class DocumentStores {

    private DocumentStores() {}

    /** Judges a store by its first entry, or by what the application has declared if it is empty. Blocks. */
    public static boolean holdsDocuments(Store<byte[]> store, BooleanSupplier isDeclared) {
        try (Stream<Entry<byte[]>> entries = store.scan("")) {
            return entries.findFirst()
                    .map(first -> first.read().siblings().stream().anyMatch(DocumentStores::isDocument))
                    .orElseGet(isDeclared::getAsBoolean);
        }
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
