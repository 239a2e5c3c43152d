package io.dynamo.backup;

import io.dynamo.api.document.Document;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Restores a {@link Document} (a CRDT) by changing the current one until it has the saved content. Putting the saved
 * bytes would not be safe: their timestamps are old, so they would lose the merge with any concurrent update.
 */
final class DocumentRestore {
    // The values (empty for a removal) and the sums that the latest change has written, by path.
    private final Map<String, Optional<String>> writtenValues = new HashMap<>();
    private final Map<String, Long> addedSums = new HashMap<>();

    /** Returns the merged siblings; empty unless all are documents. */
    static Optional<Document> merge(List<SavedKey.Value> values) {
        try {
            return values.stream()
                    .map(value -> Document.CODEC.decode(value.bytes().array()))
                    .reduce(Document.RECONCILER::merge);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Changes only the paths that differ, so that concurrent changes of the others survive. */
    Document change(Document current, Document saved) {
        writtenValues.clear();
        addedSums.clear();
        // Create the root (path "") explicitly, because a saved document may have no other path that would create it.
        return change(current.exists() ? current : current.renew(""), current, saved, "");
    }

    private Document change(Document draft, Document current, Document saved, String parent) {
        Set<String> names = new TreeSet<>(saved.children(parent));
        names.addAll(current.children(parent));
        for (String name : names) {
            String path = Document.path(parent, name);
            Optional<String> value = saved.get(path);
            if (!value.equals(current.get(path))) {
                writtenValues.put(path, value);
            }
            boolean differs = writtenValues.containsKey(path) || saved.sum(path) != current.sum(path);
            if (differs) {
                draft = value.isPresent() ? draft.set(path, value.get()) : draft.remove(path);
                draft = draft.add(path, saved.sum(path));
                addedSums.put(path, saved.sum(path));
            }
            // set() and remove() have cleared everything below the path, so compare its children with nothing.
            draft = change(draft, differs ? Document.EMPTY : current, saved, path);
        }
        return draft;
    }

    /**
     * Returns whether a document still has the values that the change wrote. Sums may have changed since, but one that
     * has exactly doubled suggests that another restore has added it too.
     */
    boolean isPreservedIn(Document later) {
        return writtenValues.entrySet().stream()
                        .allMatch(path -> path.getValue().equals(later.get(path.getKey())))
                && addedSums.entrySet().stream()
                        .noneMatch(sum -> sum.getValue() != 0 && later.sum(sum.getKey()) == 2 * sum.getValue());
    }
}
