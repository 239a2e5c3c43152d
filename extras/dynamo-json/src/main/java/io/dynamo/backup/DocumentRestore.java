package io.dynamo.backup;

import io.dynamo.api.document.Document;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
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
        if (!values.stream().allMatch(value -> Document.isEncoded(value.bytes().array()))) {
            return Optional.empty();
        }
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
        return change(current, current, saved, "");
    }

    private Document change(Document draft, Document current, Document saved, String parent) {
        NavigableSet<String> names = new TreeSet<>(saved.children(parent));
        names.addAll(current.children(parent));
        int changesBefore = added.size();
        for (String name : names.descendingSet()) {
            String path = Document.path(parent, name);
            Optional<String> value = saved.get(path);
            if (!value.equals(current.get(path))) {
                written.put(path, value);
            }
            // A list's marker comes last. Every change in the list must set it again (ADR 0068).
            boolean marksChange = name.isEmpty()
                    && added.size() > changesBefore
                    && value.orElse("").startsWith("list");
            boolean differs = marksChange || written.containsKey(path) || saved.sum(path) != current.sum(path);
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
