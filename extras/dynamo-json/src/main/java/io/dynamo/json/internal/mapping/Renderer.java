package io.dynamo.json.internal.mapping;

import static io.dynamo.api.document.SlotTable.NONE;

import io.dynamo.api.document.AsciiScan;
import io.dynamo.api.document.Document;
import io.dynamo.api.document.SlotTable;
import io.dynamo.json.internal.jackson.Jackson;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;

/**
 * Renders a document as the JSON of a record class. It copies names and values straight from the document's bytes. A
 * part that another class has stored in another form is rendered as {@link StoredForm} shows it, without regard to the
 * class.
 */
final class Renderer {
    private final StoredNode root;
    private final SlotTable table;
    private final byte[] bytes;
    private final Mode mode;

    private byte[] json;
    private int size;
    private boolean isRegular = true;
    private boolean hasUndeclared;

    /** How much care a renderer takes. */
    enum Mode {
        /** Quotes only the stored texts that could add a field. The parser finds the others that are not valid JSON. */
        TRUSTING,
        /** Quotes each stored text that is not valid JSON. */
        VALIDATING,
        /** Also shows the fields that the class does not declare. */
        COMPLETE
    }

    /** Renders a document. {@code initial} supplies the top-level fields that were never set. */
    Renderer(StoredNode root, Shape.Fields shape, JsonNode initial, Mode mode) {
        this(root, root.table().bytes().length, mode);
        addFields(shape, root.slot(), initial, /* item= */ null);
    }

    private Renderer(StoredNode root, int expectedBytes, Mode mode) {
        this.root = root;
        this.table = root.table();
        this.bytes = table.bytes();
        this.mode = mode;
        this.json = new byte[expectedBytes];
    }

    /** Renders one element of a list. */
    static String text(Shape element, StoredList.Item item) {
        Renderer renderer = new Renderer(item.node(), /* expectedBytes= */ 0, Mode.VALIDATING);
        renderer.addItem(element, item);
        return renderer.text();
    }

    Object readWith(ObjectReader reader) {
        // Jackson limits the length of a name in the units of its input, and a write checks it in characters.
        return mode != Mode.TRUSTING ? reader.readValue(text()) : reader.readValue(json, 0, size);
    }

    String text() {
        return new String(json, 0, size, StandardCharsets.UTF_8);
    }

    /**
     * Returns whether every field is stored, and as its class would store it. A write then needs to touch only what
     * changes.
     */
    boolean isRegular() {
        return isRegular;
    }

    /** Returns whether a record has a stored field that its class does not declare. */
    boolean hasUndeclared() {
        return hasUndeclared;
    }

    private void add(Shape shape, int slot, JsonNode initial) {
        int child = table.firstChild(slot);
        boolean isLeaf = child == NONE && table.sum(slot) == 0;
        if (shape instanceof Shape.Value) {
            if (isLeaf && !has(slot, StoredForm.SET)) {
                addValue(bytes, table.valueStart(slot), table.valueEnd(slot));
                return;
            }
        } else if (shape instanceof Shape.Count count) {
            add(Long.toString(total(count, slot)));
            return;
        } else if (isLeaf && has(slot, "null")) {
            add("null");
            return;
        } else if (child != NONE
                && table.nameStart(child) == table.nameEnd(child)
                && StoredList.isList(root.at(slot))) {
            if (shape instanceof Shape.Sequence list) {
                addList(list, root.at(slot));
                return;
            }
        } else if (shape instanceof Shape.Elements && has(slot, StoredForm.SET)) {
            addElements(child);
            return;
        } else if (shape instanceof Shape.Entries map && has(slot, Document.BRANCH)) {
            addEntries(map.values(), child);
            return;
        } else if (shape instanceof Shape.Fields record && has(slot, Document.BRANCH)) {
            addFields(record, slot, MissingNode.getInstance(), /* item= */ null);
            return;
        }
        isRegular = false;
        add(StoredForm.text(root.at(slot), initial));
    }

    private long total(Shape.Count count, int slot) {
        isRegular &= table.firstChild(slot) == NONE && !has(slot, "null");
        return count.read(root.at(slot));
    }

    /**
     * Adds a record. {@link io.dynamo.json.internal.jackson.AddedFields} fills in the missing fields of a nested one.
     *
     * @param item the list element that it is, whose name holds the value of its id
     */
    private void addFields(Shape.Fields record, int slot, JsonNode initial, StoredList.@Nullable Item item) {
        String id = item == null ? null : item.id();
        int child = slot == NONE ? NONE : table.firstChild(slot);
        child = item == null ? child : table.nextSibling(child); // skips the position
        add('{');
        for (Shape.Field field : record.byName()) {
            int side = 1;
            while (child != NONE && (side = compareName(child, field)) < 0) {
                child = skipUndeclared(child);
            }
            boolean isId = field.name().equals(id);
            if (side == 0 || isId || field.shape() instanceof Shape.Count || initial.has(field.name())) {
                add(field.label(), 0, field.label().length);
                if (isId) {
                    addName(slot, field.utf8().length + 1, /* mayHaveSuffix= */ false);
                } else if (side == 0) {
                    add(field.shape(), child, initial.path(field.name()));
                } else {
                    add(field.shape() instanceof Shape.Count ? "0" : Jackson.text(initial.path(field.name())));
                }
                add(',');
            }
            isRegular &= isId
                    || (side == 0
                            && (!(field.shape() instanceof Shape.Count)
                                    || root.at(child).hasValue()));
            child = side == 0 ? table.nextSibling(child) : child;
        }
        while (child != NONE) {
            child = skipUndeclared(child);
        }
        close('}');
    }

    /** Returns the next field. */
    private int skipUndeclared(int field) {
        hasUndeclared = true;
        if (mode == Mode.COMPLETE) {
            addKey(field);
            add(StoredForm.text(root.at(field), NullNode.getInstance()) + ",");
        }
        return table.nextSibling(field);
    }

    private int compareName(int slot, Shape.Field field) {
        byte[] name = field.utf8();
        boolean isEqual = Arrays.equals(bytes, table.nameStart(slot), table.nameEnd(slot), name, 0, name.length);
        return isEqual && !table.isEscaped(slot) ? 0 : table.name(slot).compareTo(field.name());
    }

    private void addEntries(Shape values, int first) {
        add('{');
        for (int entry = first; entry != NONE; entry = table.nextSibling(entry)) {
            if (values instanceof Shape.Count count) {
                long total = total(count, entry);
                isRegular &= total != 0; // Reads omit it, and the next write removes it.
                if (total != 0) {
                    addKey(entry);
                    add(total + ",");
                }
            } else {
                addKey(entry);
                add(values, entry, NullNode.getInstance());
                add(',');
            }
        }
        close('}');
    }

    private void addKey(int slot) {
        if (!table.isEscaped(slot) && AsciiScan.isPlain(bytes, table.nameStart(slot), table.nameEnd(slot), '"', '\\')) {
            add('"');
            add(bytes, table.nameStart(slot), table.nameEnd(slot));
            add('"');
        } else {
            add(Jackson.quote(table.name(slot)));
        }
        add(':');
    }

    private void addElements(int first) {
        add('[');
        for (int element = first; element != NONE; element = table.nextSibling(element)) {
            addName(element, /* skipped= */ 0, /* mayHaveSuffix= */ false);
            add(',');
        }
        close(']');
    }

    private void addList(Shape.Sequence shape, StoredNode stored) {
        StoredList list = stored.list();
        isRegular &= list.isUniform() && Objects.equals(shape.id(), list.id()) && stored.is(Document.BRANCH);
        add('[');
        for (StoredList.Item item : list.items()) {
            addItem(shape.element(), item);
            add(',');
        }
        close(']');
    }

    private void addItem(Shape element, StoredList.Item item) {
        int slot = item.node().slot();
        if (item.isRecord() && element instanceof Shape.Fields record) {
            addFields(record, slot, MissingNode.getInstance(), item);
        } else if (item.isRecord() || slot == NONE) {
            add(StoredForm.text(item.content(), NullNode.getInstance()));
        } else {
            addName(slot, /* skipped= */ 0, /* mayHaveSuffix= */ true);
        }
    }

    /** Adds a name that is a JSON value. That of a list element may have a suffix; see {@link StoredList}. */
    private void addName(int slot, int skipped, boolean mayHaveSuffix) {
        boolean isEscaped = table.isEscaped(slot);
        byte[] text = isEscaped ? table.name(slot).getBytes(StandardCharsets.UTF_8) : bytes;
        int from = (isEscaped ? 0 : table.nameStart(slot)) + skipped;
        int to = isEscaped ? text.length : table.nameEnd(slot);
        int end = to - 1;
        while (mayHaveSuffix && end >= from && text[end] != '"' && text[end] != '#') {
            end--;
        }
        addValue(text, from, mayHaveSuffix && end >= from && text[end] == '#' ? end : to);
    }

    private void addValue(byte[] text, int from, int to) {
        boolean isPlainString = to - from > 1
                && text[from] == '"'
                && text[to - 1] == '"'
                && AsciiScan.isPlain(text, from + 1, to - 1, '"', '\\');
        if (isPlainString || (mode == Mode.TRUSTING && isAtMostOneValue(text, from, to))) {
            add(text, from, to);
        } else {
            add(StoredForm.toValidJson(new String(text, from, to - from, StandardCharsets.UTF_8)));
        }
    }

    /**
     * Returns false for a text such as {@code 1,"admin":true}, which would be valid JSON in its place, but add a field.
     */
    private static boolean isAtMostOneValue(byte[] text, int from, int to) {
        int depth = 0;
        for (int i = from; i < to && depth >= 0; i++) {
            byte next = text[i];
            if (next == '"') {
                do {
                    i += text[i] == '\\' ? 2 : 1;
                } while (i < to && text[i] != '"');
                depth = i < to ? depth : -1;
            } else if (next == '{' || next == '[') {
                depth++;
            } else if (next == '}' || next == ']' || (depth == 0 && (next == ',' || next == ':' || next <= ' '))) {
                depth--;
            }
        }
        return depth == 0 && to > from;
    }

    private boolean has(int slot, String value) {
        return StoredNode.hasValue(table, slot, value);
    }

    /** Ends an object or array, in place of the comma after its last member. */
    private void close(char bracket) {
        size -= json[size - 1] == ',' ? 1 : 0;
        add(bracket);
    }

    private void add(char ascii) {
        reserve(1);
        json[size++] = (byte) ascii;
    }

    private void add(String text) {
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        add(encoded, 0, encoded.length);
    }

    private void add(byte[] text, int from, int to) {
        reserve(to - from);
        System.arraycopy(text, from, json, size, to - from);
        size += to - from;
    }

    private void reserve(int more) {
        if (size + more > json.length) {
            json = Arrays.copyOf(json, 2 * (size + more));
        }
    }
}
