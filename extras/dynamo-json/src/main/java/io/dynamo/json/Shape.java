package io.dynamo.json;

import io.dynamo.api.document.Document;
import java.math.BigInteger;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/** Says how one part of a record merges: it reads that part from a document as JSON, and writes what has changed. */
sealed interface Shape {

    /** Reads the part at a path; {@code initial} stands in for what was never set. */
    default JsonNode read(Document stored, String path, JsonNode initial) {
        return StoredForm.read(stored, path, initial);
    }

    /** Writes the difference between two states of the part; {@code before} is a missing node if the part is new. */
    void write(Edit edit, String path, JsonNode before, JsonNode after);

    /** Refuses an initial state with entries or sums: they are not stored, so no update could remove them. */
    default void checkInitial(String field, JsonNode initial) {}

    /** The changes of one update. Shapes read {@code stored}, as each read of {@code changed} would replay them. */
    final class Edit {
        final Document stored;
        Document changed;

        Edit(Document stored) {
            this.stored = stored;
            this.changed = stored;
        }

        void set(String path, String value) {
            changed = changed.set(path, value);
        }

        void remove(String parent, String name) {
            changed = changed.remove(Document.path(parent, name));
        }

        /** Creates an object or replaces it by null, as needed. Returns whether it has members to write. */
        boolean enter(String path, JsonNode before, JsonNode after) {
            if (after.isNull()) {
                Whole.VALUE.write(this, path, before, after);
            } else if (StoredForm.isAbsent(before)) {
                set(path, Document.BRANCH);
            }
            return !after.isNull();
        }
    }

    /** A value that is replaced whole; the later change wins. */
    enum Whole implements Shape {
        VALUE;

        @Override
        public void write(Edit edit, String path, JsonNode before, JsonNode after) {
            String text = Jackson.text(after);
            if (before.isMissingNode() || !text.equals(Jackson.text(before))) {
                edit.set(path, text);
            }
        }
    }

    /** A number with {@link Sum}. */
    record Count(boolean isInt) implements Shape {
        @Override
        public JsonNode read(Document stored, String path, JsonNode initial) {
            JsonNode value = StoredForm.read(stored, path);
            if (!StoredForm.isCount(value)) {
                throw new IllegalArgumentException(path + " = " + value + "; allowed for a sum: a whole number");
            }
            return Jackson.NODES.numberNode(StoredForm.count(value));
        }

        @Override
        public void write(Edit edit, String path, JsonNode before, JsonNode after) {
            BigInteger from = StoredForm.count(before);
            BigInteger to = StoredForm.count(after);
            // The function's own arithmetic has wrapped around.
            if (isInt && to.subtract(from).bitLength() >= Integer.SIZE) {
                throw new IllegalArgumentException(
                        "the sum " + path + " overflows an int, from " + from + " to " + to + ": declare it long");
            }
            edit.changed = StoredForm.count(edit.changed, path, from, to);
        }

        @Override
        public void checkInitial(String field, JsonNode initial) {
            require(StoredForm.count(initial).signum() == 0, field, initial, "0");
        }
    }

    /**
     * A field of a record.
     *
     * @param empty what it reads as if neither the document nor the initial record has it
     */
    record Field(String name, Shape shape, JsonNode empty) {}

    /** A record. It neither reads nor writes the paths of fields that its class does not have. */
    record Fields(List<Field> fields) implements Shape {
        @Override
        public JsonNode read(Document stored, String path, JsonNode initial) {
            if (!StoredForm.isObject(stored, path)) {
                return StoredForm.read(stored, path, initial);
            }
            ObjectNode object = Jackson.NODES.objectNode();
            for (Field field : fields) {
                JsonNode first = initial.has(field.name) ? initial.get(field.name) : field.empty;
                object.set(field.name, field.shape.read(stored, Document.path(path, field.name), first));
            }
            return object;
        }

        @Override
        public void write(Edit edit, String path, JsonNode before, JsonNode after) {
            if (edit.enter(path, before, after)) {
                for (Field field : fields) {
                    String name = field.name;
                    field.shape.write(edit, Document.path(path, name), before.path(name), after.path(name));
                }
            }
        }

        @Override
        public void checkInitial(String field, JsonNode initial) {
            if (initial.isObject()) {
                fields.forEach(each -> each.shape.checkInitial(field + "." + each.name, initial.path(each.name)));
            }
        }
    }

    /** A map. */
    record Entries(Shape values) implements Shape {
        @Override
        public JsonNode read(Document stored, String path, JsonNode initial) {
            if (!StoredForm.isObject(stored, path)) {
                return StoredForm.read(stored, path, initial);
            }
            ObjectNode object = Jackson.NODES.objectNode();
            for (String key : stored.children(path)) {
                JsonNode value = values.read(stored, Document.path(path, key), NullNode.getInstance());
                if (!(values instanceof Count) || StoredForm.count(value).signum() != 0) {
                    object.set(key, value);
                }
            }
            return object;
        }

        @Override
        public void write(Edit edit, String path, JsonNode before, JsonNode after) {
            if (edit.enter(path, before, after)) {
                before.propertyNames().stream().filter(key -> !after.has(key)).forEach(key -> edit.remove(path, key));
                after.forEachEntry(
                        (key, value) -> values.write(edit, Document.path(path, key), before.path(key), value));
            }
        }

        @Override
        public void checkInitial(String field, JsonNode initial) {
            require(initial.isEmpty(), field, initial, "an empty map");
        }
    }

    /** A set. Each element is a whole value. */
    record Elements(JavaType type) implements Shape {
        @Override
        public void write(Edit edit, String path, JsonNode before, JsonNode after) {
            if (after.isNull()) {
                Whole.VALUE.write(edit, path, before, after);
                return;
            }
            Set<String> old = texts(before);
            Set<String> wanted = texts(after);
            if (before.isArray() && old.equals(wanted)) {
                return;
            }
            if (StoredForm.isAbsent(before) || !StoredForm.isSet(edit.stored, path)) {
                edit.set(path, StoredForm.SET);
            } else {
                edit.stored.children(path).stream()
                        .filter(name -> !wanted.contains(name) && !wanted.contains(asThisClassWrites(name)))
                        .forEach(name -> edit.remove(path, name));
                wanted.removeAll(old);
            }
            wanted.forEach(element -> edit.changed = StoredForm.addElement(edit.changed, path, element));
        }

        /** Another class or language may have written an element with other fields, or 1 for 1.0. */
        private String asThisClassWrites(String element) {
            return Jackson.text(Jackson.MAPPER.valueToTree(Jackson.MAPPER.readValue(element, type)));
        }

        private static Set<String> texts(JsonNode elements) {
            Set<String> texts = new TreeSet<>();
            elements.forEach(element -> texts.add(Jackson.text(element)));
            return texts;
        }

        @Override
        public void checkInitial(String field, JsonNode initial) {
            require(initial.isEmpty(), field, initial, "an empty set");
        }
    }

    private static void require(boolean isAllowed, String field, JsonNode initial, String allowed) {
        if (!isAllowed) {
            throw new IllegalArgumentException(field + " = " + initial + " in the initial record; allowed: " + allowed);
        }
    }
}
