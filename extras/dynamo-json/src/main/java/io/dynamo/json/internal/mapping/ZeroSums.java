package io.dynamo.json.internal.mapping;

import io.dynamo.api.document.Document;
import java.util.ArrayList;
import java.util.List;

/**
 * Erases the names of map entries whose sum is 0. No read shows them, so an application cannot know that they are there.
 *
 * <p>The update that takes an entry to 0 must not remove it: of two such updates across a network partition, only one
 * would subtract. So {@code dynamo purge} does it, while all members are up. It has no class, and so cannot tell an entry
 * that a put has set from a field of a record. The update therefore marks that entry with a child.
 */
public final class ZeroSums {
    private static final String MARK = "zero";

    /** Like {@link StoredForm#SET}, it is not valid JSON, so that no other value is mistaken for it. */
    private static final String MARK_VALUE = "omitted";

    private ZeroSums() {}

    /** Marks an entry of a map of sums if a write leaves it at 0 with a value, and otherwise removes the mark. */
    static void mark(Edit edit, StoredNode entry, boolean isZero) {
        if (isZero && (entry.hasValue() || (edit.isPut && entry.sum() != 0))) {
            edit.setDefault(Document.path(entry.path(), MARK), MARK_VALUE);
        } else if (entry.hasChildren() && entry.child(MARK).is(MARK_VALUE)) {
            edit.remove(entry.child(MARK));
        }
    }

    /** Returns a document with the pending removal of those entries; the same instance if it has none. */
    public static Document erase(Document document) {
        List<String> paths = new ArrayList<>(document.hiddenSums());
        findMarked(StoredNode.of(document, ""), paths);
        Document erased = document;
        for (String path : paths) {
            erased = erased.remove(path);
        }
        return erased;
    }

    private static void findMarked(StoredNode node, List<String> paths) {
        for (StoredNode child : node.children()) {
            if (!child.name().equals(MARK) || !child.is(MARK_VALUE)) {
                findMarked(child, paths);
            } else if (StoredForm.isLong(String.valueOf(node.value()))
                    && Shape.Count.total(node).signum() == 0) {
                paths.add(node.path());
            }
        }
    }
}
