package io.dynamo.backup;

import io.dynamo.api.DynamoException;
import io.dynamo.api.document.Document;
import io.dynamo.internal.store.StoreContent;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the values of a file that the readers of a store of records or claims could not decode. Not thread-safe. */
final class PlainValueCheck {
    // By store, the first key whose value is not a document, and the first whose value is not a claim.
    private final Map<String, String> firstNonDocuments = new TreeMap<>();
    private final Map<String, String> firstNonClaims = new TreeMap<>();
    private final Set<String> storesWithDocuments = new TreeSet<>();
    private final Set<String> storesWithClaims = new TreeSet<>();
    private final Set<String> stores = new TreeSet<>();

    void add(SavedKey saved) {
        for (SavedKey.Value value : saved.values()) {
            stores.add(saved.store());
            byte[] bytes = value.bytes().array();
            if (StoreContent.isClaim(bytes)) {
                storesWithClaims.add(saved.store());
            } else {
                firstNonClaims.putIfAbsent(saved.store(), saved.key());
            }
            if (!Document.isEncoded(bytes)) {
                firstNonDocuments.putIfAbsent(saved.store(), saved.key());
            } else if (!storesWithDocuments.contains(saved.store()) && StoreContent.isDocument(bytes)) {
                storesWithDocuments.add(saved.store());
            }
        }
    }

    Set<String> stores() {
        return stores;
    }

    /** Returns whether the file has values for a store that the readers of that content cannot decode. */
    boolean hasOtherThan(StoreContent content, String store) {
        return content != StoreContent.PLAIN && firstOtherThan(content).containsKey(store);
    }

    boolean has(StoreContent content, String store) {
        return (content == StoreContent.CLAIMS ? storesWithClaims : storesWithDocuments).contains(store);
    }

    private Map<String, String> firstOtherThan(StoreContent content) {
        return content == StoreContent.CLAIMS ? firstNonClaims : firstNonDocuments;
    }

    IllegalArgumentException refusal(StoreContent content, String store, String target) {
        boolean isClaims = content == StoreContent.CLAIMS;
        return new IllegalArgumentException("store " + target + " holds " + (isClaims ? "claims" : "records")
                + ", and their readers would fail on the file's other values, such as that of key "
                + DynamoException.escape(String.valueOf(firstOtherThan(content).get(store))) + ": import them with "
                + (isClaims ? "Claims.claim" : "Records.putAll") + " in Java, or restore them --into another store."
                + " If the store should hold plain values, drop it first");
    }
}
