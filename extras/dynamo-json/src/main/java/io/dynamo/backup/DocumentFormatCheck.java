package io.dynamo.backup;

import io.dynamo.api.document.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the documents of a backup whose format this release cannot read.
 *
 * <p>A backup does not say what its bytes mean, and any binary value may begin like a document by chance. So a store is
 * refused only if all its values begin like documents. Not thread-safe.
 */
final class DocumentFormatCheck {
    private static final int FORMAT_OFFSET = 2; // after the magic number

    private final Set<Integer> readableFormats = new TreeSet<>(Set.of(format(Document.CODEC.encode(Document.EMPTY))));
    private final Set<String> storesWithOtherValues = new TreeSet<>();
    // By store and format, the first key that could not be decoded.
    private final Map<String, Map<Integer, String>> unreadable = new TreeMap<>();

    void add(SavedKey saved) {
        for (SavedKey.Value value : saved.values()) {
            byte[] bytes = value.bytes().array();
            if (!Document.isEncoded(bytes)) {
                storesWithOtherValues.add(saved.store());
            } else if (!readableFormats.contains(format(bytes))) {
                try {
                    Document.CODEC.decode(bytes);
                    readableFormats.add(format(bytes));
                } catch (IllegalArgumentException e) {
                    unreadable
                            .computeIfAbsent(saved.store(), store -> new TreeMap<>())
                            .putIfAbsent(format(bytes), saved.key());
                }
            }
        }
    }

    /** Throws if a store of documents has a format of which no value could be decoded. */
    void verify(Path file) throws IOException {
        for (Map.Entry<String, Map<Integer, String>> store : unreadable.entrySet()) {
            for (Map.Entry<Integer, String> first : store.getValue().entrySet()) {
                if (!storesWithOtherValues.contains(store.getKey()) && !readableFormats.contains(first.getKey())) {
                    throw new IOException(file + ": store " + store.getKey() + " has documents of format "
                            + first.getKey() + ", such as key " + first.getValue() + ", which this release cannot"
                            + " read: restore the file with the release that wrote it, or a later one. If these"
                            + " values are not documents, restore without verification (--no-verify)");
                }
            }
        }
    }

    private static int format(byte[] document) {
        return Byte.toUnsignedInt(document[FORMAT_OFFSET]);
    }
}
