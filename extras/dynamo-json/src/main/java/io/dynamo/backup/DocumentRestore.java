package io.dynamo.backup;

import io.dynamo.api.document.Document;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Changes a document to match the content of a saved one. The saved bytes themselves would lose the merge with a
 * concurrent update, which writes all the newer fields again (ADR 0049).
 */
final class DocumentRestore {
    private final Map<String, Optional<String>> written = new HashMap<>();
    private final Map<String, Long> added = new HashMap<>();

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
        written.clear();
        added.clear();
        // A saved document may consist of only its root.
        return change(current.exists() ? current : current.renew(""), current, saved, "");
    }

    private Document change(Document draft, Document current, Document saved, String parent) {
        Set<String> names = new TreeSet<>(saved.children(parent));
        names.addAll(current.children(parent));
        for (String name : names) {
            String path = Document.path(parent, name);
            Optional<String> value = saved.get(path);
            if (!value.equals(current.get(path))) {
                written.put(path, value);
            }
            boolean differs = written.containsKey(path) || saved.sum(path) != current.sum(path);
            if (differs) {
                draft = value.isPresent() ? draft.set(path, value.get()) : draft.remove(path);
                draft = draft.add(path, saved.sum(path));
                added.put(path, saved.sum(path));
            }
            draft = change(draft, differs ? Document.EMPTY : current, saved, path);
        }
        return draft;
    }

    /**
     * Returns whether a document still has the values that the change wrote. Sums may have changed since, but one that
     * has exactly doubled suggests that another restore has added it too.
     */
    boolean holdsIn(Document later) {
        return written.entrySet().stream().allMatch(path -> path.getValue().equals(later.get(path.getKey())))
                && added.entrySet().stream()
                        .noneMatch(sum -> sum.getValue() != 0 && later.sum(sum.getKey()) == 2 * sum.getValue());
    }
}
