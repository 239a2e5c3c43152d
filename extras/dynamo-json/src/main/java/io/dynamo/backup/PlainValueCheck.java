package io.dynamo.backup;

import io.dynamo.api.document.Document;
import io.dynamo.internal.store.DocumentStores;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the plain values of a file, which the readers of a store of records could not decode. Not thread-safe. */
final class PlainValueCheck {
    // By store, the first key whose value is not a document.
    private final Map<String, String> firstPlainKeys = new TreeMap<>();
    private final Set<String> storesWithDocuments = new TreeSet<>();

    void add(SavedKey saved) {
        for (SavedKey.Value value : saved.values()) {
            byte[] bytes = value.bytes().array();
            if (!Document.isEncoded(bytes)) {
                firstPlainKeys.putIfAbsent(saved.store(), saved.key());
            } else if (!hasDocuments(saved.store()) && DocumentStores.isDocument(bytes)) {
                storesWithDocuments.add(saved.store());
            }
        }
    }

    Set<String> storesWithPlainValues() {
        return firstPlainKeys.keySet();
    }

    boolean hasDocuments(String store) {
        return storesWithDocuments.contains(store);
    }

    IllegalArgumentException refusal(String store, String target) {
        return new IllegalArgumentException("store " + target + " holds records, and their readers would fail on the"
                + " file's plain values, such as that of key " + firstPlainKeys.get(store)
                + ": import them with Records.putAll in Java, or restore them --into another store."
                + " If the store should hold plain values, drop it first");
    }
}
