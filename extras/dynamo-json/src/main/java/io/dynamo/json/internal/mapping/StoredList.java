package io.dynamo.json.internal.mapping;

import io.dynamo.api.document.Document;
import io.dynamo.api.document.SlotTable;
import io.dynamo.json.internal.jackson.Jackson;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Reads the elements of a list from a document, a CRDT tree of paths (ADR 0068). The list's node has a <em>marker</em>
 * child with an empty name, whose value names the {@code @Id} field, if any. Each other child is an element, which
 * stores its {@link Position} (sort key). An element is named by its value (left) or by its id (right):
 *
 * <pre>
 * /tags/          = list         /tasks/            = list:id
 * /tags/"a"       = position     /tasks/id="7"/     = position
 * /tags/"a"#1     = position     /tasks/id="7"/text = "scout"
 * /tags/"a"#k3x.0 = position     /tasks/id="7"/id   = position after a move
 * </pre>
 *
 * <p>Equal values get a suffix after {@code #}. A put only numbers them, so that equal puts store the same elements. An
 * update also adds a random tag, so that equal concurrent inserts are different elements. Other versions of the record
 * class may have named elements the other way, or stored a <em>whole array</em> (one JSON text). A list can mix these.
 *
 * @param id the field that identifies an element; null if elements are identified by their value
 * @param items the elements, sorted by position
 * @param isUniform whether each child but the marker is an element, and all are named as {@code id} says
 */
record StoredList(@Nullable String id, List<Item> items, boolean isUniform) {
    /** The marker's value. It is not valid JSON, so a map entry with an empty key is not mistaken for a marker. */
    private static final String MARKER = "list";

    private static final String ID_MARKER = MARKER + ":";

    /** An element. Its value or id comes from its name, since the nodes for those hold positions instead. */
    static final class Item {
        private final StoredNode node;
        private final Position position;
        private final @Nullable String id;
        private @Nullable String identity;

        private Item(StoredNode node, Position position, @Nullable String id) {
            this.node = node;
            this.position = position;
            this.id = id;
        }

        /** Returns its child of the list. That has no content if the element is part of a whole array. */
        StoredNode node() {
            return node;
        }

        Position position() {
            return position;
        }

        /** Returns the field that it is named by; null if it is named by its value. */
        @Nullable
        String id() {
            return id;
        }

        String name() {
            return node.name();
        }

        boolean isRecord() {
            return id != null;
        }

        /** Returns the JSON of its id. */
        String idText() {
            return name().substring(name().indexOf('=') + 1);
        }

        /** Returns the element as it would be stored outside a list, but with its name in the list. */
        StoredNode content() {
            if (id == null) {
                return node.with(identity(), List.of());
            }
            List<StoredNode> fields = new ArrayList<>(node.children());
            fields.removeIf(field -> field.isNameless() || field.name().equals(id));
            fields.add(node.child(id).with(idText(), List.of()));
            fields.sort(Comparator.comparing(StoredNode::name));
            return node.with(Document.BRANCH, fields);
        }

        /** Returns the value as a tree, even if it is stored whole. */
        JsonNode json() {
            return isRecord() ? StoredForm.read(content(), MissingNode.getInstance()) : StoredForm.parse(identity());
        }

        /** Returns the name that the element would have if {@code field} were the id; null if it lacks that field. */
        @Nullable
        String nameBy(String field) {
            String text = isRecord() ? content().child(field).value() : null;
            return isRecord() ? (text == null ? null : field + "=" + text) : StoredList.name(field, json());
        }

        /** Returns the name without the number of a duplicate. */
        String identity() {
            if (identity == null) {
                // In JSON text, a # can occur only inside a string.
                int end = isRecord() ? -1 : name().lastIndexOf('#');
                identity = end >= 0 && end > name().lastIndexOf('"') ? name().substring(0, end) : name();
            }
            return identity;
        }
    }

    static String marker(@Nullable String id) {
        return id == null ? MARKER : ID_MARKER + id;
    }

    /** Returns whether a node is a list. If a concurrent write gave it another value, it must have an element too. */
    static boolean isList(StoredNode node) {
        StoredNode first = node.firstChild();
        if (first == null || !first.isNameless() || node.path().isEmpty() || !isMarker(first.value())) {
            return false;
        }
        return node.is(Document.BRANCH)
                || node.is(StoredForm.SET)
                || node.children().size() > 1;
    }

    private static boolean isMarker(@Nullable String value) {
        return value != null && (value.equals(MARKER) || value.startsWith(ID_MARKER));
    }

    /** Returns whether a child is an element, which has a position, rather than the marker. */
    private static boolean isElement(StoredNode child) {
        return !child.isNameless() && (child.is(Document.BRANCH) ? child.child("") : child).hasValue();
    }

    /** Returns the name of an element in a list with ids; null if it has no id. */
    static @Nullable String name(String id, JsonNode element) {
        return element.hasNonNull(id) ? id + "=" + Jackson.text(element.get(id)) : null;
    }

    /** Returns the name for the next occurrence of a value, and counts that occurrence in {@code counts}. */
    static String claimNextName(String text, String tag, Map<String, Integer> counts) {
        int number = counts.merge(text, 1, Integer::sum) - 1;
        return number == 0 && tag.isEmpty() ? text : text + "#" + tag + number;
    }

    /** Returns the array that a node stores as one JSON text; a missing node if it stores none. */
    static JsonNode wholeArray(StoredNode node) {
        String text = node.is(Document.BRANCH) ? null : node.value();
        return text != null && text.startsWith("[") ? StoredForm.parse(text) : MissingNode.getInstance();
    }

    /** Reads a list. {@link StoredNode#list} does that only once. */
    static StoredList of(StoredNode node) {
        List<Item> items = new ArrayList<>(node.children().size());
        for (StoredNode child : node.children()) {
            if (isElement(child)) {
                items.add(readItem(child));
            }
        }
        boolean isUniform =
                items.size() == node.children().size() - (node.child("").slot() == SlotTable.NONE ? 0 : 1);
        // Add the elements of a whole array, except those that are also stored as children.
        Map<String, Integer> counts = new HashMap<>();
        long index = 0;
        for (JsonNode element : wholeArray(node)) {
            StoredNode child = node.child(claimNextName(Jackson.text(element), "", counts));
            index++;
            isUniform = false;
            if (!child.hasValue()) {
                items.add(new Item(child, new Position(index), /* id= */ null));
            }
        }
        String marker = String.valueOf(node.child("").value());
        String id = marker.startsWith(ID_MARKER) ? marker.substring(ID_MARKER.length()) : null;
        for (int i = 0; id == null && i < items.size(); i++) {
            id = items.get(i).id;
        }
        for (int i = 0; isUniform && i < items.size(); i++) {
            isUniform = Objects.equals(id, items.get(i).id);
        }
        if (!isUniform && id != null) {
            dropDuplicates(node, id, items);
        }
        items.sort((a, b) -> {
            int side = a.position.compareTo(b.position);
            return side != 0 ? side : a.name().compareTo(b.name());
        });
        return new StoredList(id, items, isUniform);
    }

    /** Drops the duplicates that arise when writers insert the same element in different forms. */
    private static void dropDuplicates(StoredNode node, String id, List<Item> items) {
        items.removeIf(item -> {
            String name = id.equals(item.id) ? null : item.nameBy(id);
            return name != null && isElement(node.child(name));
        });
    }

    private static Item readItem(StoredNode child) {
        int idEnd = child.is(Document.BRANCH) ? child.name().indexOf('=') : -1;
        if (idEnd <= 0) {
            return new Item(child, Position.parse(child.value()), /* id= */ null);
        }
        String id = child.name().substring(0, idEnd);
        String moved = child.child(id).value(); // the position after a move; null if the element was never moved
        return new Item(
                child, Position.parse(moved != null ? moved : child.child("").value()), id);
    }
}
