package io.dynamo.json.internal.mapping;

import static io.dynamo.api.document.SlotTable.NONE;

import io.dynamo.api.document.AsciiScan;
import io.dynamo.api.document.Document;
import io.dynamo.api.document.SlotTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Shows one path of a document, whether or not anything is stored there. It decodes a name, a value or the children
 * only when they are asked for. Not thread-safe.
 */
final class StoredNode {
    /** A search among more children than this is faster by their path. */
    private static final int SCANNED_MAX = 16;

    /** What the nodes of a document share: its slots, and the lists that have been read, by slot. */
    private record Source(SlotTable table, Map<Integer, StoredList> lists) {}

    private final Source source;
    private final int slot;
    /** For a node without a slot, whose path is built only when it is needed. */
    private final @Nullable StoredNode parent;

    private @Nullable String path;
    private @Nullable String name;
    private @Nullable String value;
    private @Nullable List<StoredNode> children;

    private StoredNode(Source source, int slot, @Nullable StoredNode parent) {
        this.source = source;
        this.slot = slot;
        this.parent = parent;
    }

    /** Returns the node at a path. The root always has the value {@link Document#BRANCH}. */
    static StoredNode of(Document document, String path) {
        SlotTable table = document.table(path);
        StoredNode node = new StoredNode(new Source(table, new HashMap<>(0)), table.find(path), /* parent= */ null);
        node.path = path;
        node.value = path.isEmpty() ? Document.BRANCH : null;
        return node;
    }

    /** Returns the node of another slot of the same document. */
    StoredNode at(int other) {
        return new StoredNode(source, other, /* parent= */ null);
    }

    /** Returns a node at the same path that has only the given content. */
    StoredNode with(@Nullable String text, List<StoredNode> nodes) {
        StoredNode node = new StoredNode(source, NONE, parent);
        node.path = parent == null ? path() : path;
        node.name = name();
        node.value = text;
        node.children = nodes;
        return node;
    }

    SlotTable table() {
        return source.table;
    }

    /** Returns the index in the {@link #table}; {@code NONE} if the content is not stored there. */
    int slot() {
        return slot;
    }

    String path() {
        if (path == null) {
            path = parent == null ? table().path(slot) : Document.path(parent.path(), name());
        }
        return path;
    }

    /** Returns the last part of the path, without escapes. */
    String name() {
        if (name == null) {
            name = slot == NONE ? "" : table().name(slot);
        }
        return name;
    }

    boolean isNameless() {
        return slot == NONE ? name().isEmpty() : table().nameStart(slot) == table().nameEnd(slot);
    }

    @Nullable
    String value() {
        if (value == null && slot != NONE) {
            value = table().value(slot);
        }
        return value;
    }

    boolean hasValue() {
        return value != null || (slot != NONE && table().valueStart(slot) != NONE);
    }

    /** Returns whether the value is the given ASCII text. */
    boolean is(String ascii) {
        return (value != null || slot == NONE) ? ascii.equals(value) : hasValue(table(), slot, ascii);
    }

    static boolean hasValue(SlotTable table, int slot, String ascii) {
        return equalsAscii(table.bytes(), table.valueStart(slot), table.valueEnd(slot), ascii);
    }

    private static boolean equalsAscii(byte[] bytes, int from, int to, String text) {
        boolean isEqual = to - from == text.length();
        for (int i = 0; isEqual && i < text.length(); i++) {
            isEqual = bytes[from + i] == text.charAt(i);
        }
        return isEqual;
    }

    long sum() {
        return slot == NONE ? 0 : table().sum(slot);
    }

    boolean hasChildren() {
        return children != null ? !children.isEmpty() : slot != NONE && table().firstChild(slot) != NONE;
    }

    @Nullable
    StoredNode firstChild() {
        return !hasChildren() ? null : children != null ? children.get(0) : at(table().firstChild(slot));
    }

    /** Returns the children that have a value, or a sum other than 0, sorted by name. */
    List<StoredNode> children() {
        if (children == null) {
            children = new ArrayList<>(0);
            for (int child = slot == NONE ? NONE : table().firstChild(slot);
                    child != NONE;
                    child = table().nextSibling(child)) {
                children.add(at(child));
            }
        }
        return children;
    }

    /** Returns the child with a name. It has no content if none is stored. */
    StoredNode child(String childName) {
        StoredNode child = !hasChildren() ? null : slot == NONE ? given(childName) : stored(childName);
        if (child == null) {
            child = new StoredNode(source, NONE, this);
        }
        child.name = childName;
        return child;
    }

    private @Nullable StoredNode given(String childName) {
        for (StoredNode child : children()) {
            if (child.name().equals(childName)) {
                return child;
            }
        }
        return null;
    }

    private @Nullable StoredNode stored(String childName) {
        SlotTable table = table();
        int child = table.firstChild(slot);
        for (int left = SCANNED_MAX; child != NONE && left > 0; left--, child = table.nextSibling(child)) {
            int from = table.nameStart(child);
            int to = table.nameEnd(child);
            // A name with an escape, or outside ASCII, has more bytes than characters.
            if (to - from == childName.length()
                    ? !table.isEscaped(child) && equalsAscii(table.bytes(), from, to, childName)
                    : to - from > childName.length()
                            && !AsciiScan.isPlain(table.bytes(), from, to, '~', '~')
                            && table.name(child).equals(childName)) {
                return at(child);
            }
        }
        // The empty name would have been the first.
        child = child == NONE || childName.isEmpty() ? NONE : table.find(Document.path(path(), childName));
        return child == NONE ? null : at(child);
    }

    /** Returns the elements of a list, of a set, or of an array that is stored as one JSON text. */
    StoredList list() {
        return slot == NONE ? StoredList.of(this) : source.lists.computeIfAbsent(slot, unread -> StoredList.of(this));
    }
}
