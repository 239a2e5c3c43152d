package io.dynamo.json;

import io.dynamo.api.document.Document;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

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

    /** The changes of one update. */
    final class Edit {
        final Document stored;
        Document changed;
        private final Map<String, String> defaults = new LinkedHashMap<>();
        /** Whether the new record was made without looking at the old one. */
        private final boolean isPut;

        Edit(Document stored, boolean isPut) {
            this.isPut = isPut;
            this.stored = stored;
            this.changed = stored;
        }

        void set(String path, String value) {
            changed = changed.set(path, value);
        }

        void remove(String parent, String name) {
            changed = changed.remove(Document.path(parent, name));
        }

        /**
         * Stores an unchanged value that is not stored yet, so that a different initial record cannot change it later.
         */
        void keep(String path, String value) {
            if (stored.get(path).isEmpty() && stored.sum(path) == 0) {
                defaults.put(path, value);
            }
        }

        /** Replaces a part by a value. Returns whether that changes it. */
        boolean replace(String path, JsonNode before, String value) {
            if (!before.isMissingNode() && value.equals(Jackson.text(before))) {
                keep(path, value);
                if (before.isNull()) {
                    // A concurrent change inside the part lies hidden below the null.
                    stored.children(path).forEach(name -> remove(path, name));
                }
                return false;
            }
            set(path, value);
            return true;
        }

        /** Creates an object or replaces it by null, as needed. Passes on the state that its members are compared with. */
        void enter(String path, JsonNode before, JsonNode after, Consumer<JsonNode> members) {
            if (after.isNull()) {
                replace(path, before, "null");
            } else if (path.isEmpty() || (before.isObject() && StoredForm.isObject(stored, path))) {
                members.accept(before);
            } else if (before.isObject() && stored.get(path).isEmpty()) {
                keep(path, Document.BRANCH);
                members.accept(before);
            } else if (!before.isObject() || !Jackson.text(before).equals(Jackson.text(after))) {
                // The object is new, or another class has stored it whole.
                set(path, Document.BRANCH);
                members.accept(MissingNode.getInstance());
            }
        }

        /** Defaults come last, so that the parent of a real change is not a default. */
        Document finish() {
            defaults.forEach((path, value) -> changed = changed.setDefault(path, value));
            return changed;
        }
    }

    /** A value that is replaced whole; the later change wins. */
    record Value(JavaType type) implements Shape {
        @Override
        public void write(Edit edit, String path, JsonNode before, JsonNode after) {
            String text = Jackson.text(after);
            if (edit.replace(path, before, text)) {
                check(path, text);
            }
        }

        /** Refuses a value that would be read back differently, such as a subclass with more fields. */
        void check(String path, String text) {
            String read;
            try {
                read = asThisClassWrites(text);
            } catch (JacksonException e) {
                read = "an error: " + e.getOriginalMessage();
            }
            Jackson.checkReadBack(read.equals(text), path, text, read);
        }

        /** Another class or language may have written a value with other fields, or 1 for 1.0. */
        String asThisClassWrites(String text) {
            Object value = Jackson.MAPPER.readValue(text, type);
            return Jackson.text(Jackson.MAPPER.writerFor(type).valueToTree(value));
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
            BigInteger total = StoredForm.count(value);
            // A merge cannot refuse concurrent adds that overflow an int.
            return isInt && total.bitLength() >= Integer.SIZE
                    ? Jackson.NODES.numberNode(total.signum() > 0 ? Integer.MAX_VALUE : Integer.MIN_VALUE)
                    : Jackson.NODES.numberNode(total);
        }

        @Override
        public void write(Edit edit, String path, JsonNode before, JsonNode after) {
            BigInteger from = StoredForm.count(before);
            BigInteger to = StoredForm.count(after);
            if (edit.isPut && !to.equals(from)) {
                // The record may have shown another total than the stored one, such as the largest int.
                from = StoredForm.count(StoredForm.read(edit.changed, path));
            } else if (isInt && to.subtract(from).bitLength() >= Integer.SIZE) {
                // The function's own arithmetic has wrapped around.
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

    /** A field of a record. */
    record Field(String name, Shape shape) {}

    /** A record. It neither reads nor writes the paths of fields that its class does not have. */
    record Fields(List<Field> fields) implements Shape {
        @Override
        public JsonNode read(Document stored, String path, JsonNode initial) {
            if (!StoredForm.isObject(stored, path)) {
                return StoredForm.read(stored, path, initial);
            }
            ObjectNode object = Jackson.NODES.objectNode();
            for (Field field : fields) {
                JsonNode absent = path.isEmpty() ? initial.path(field.name) : MissingNode.getInstance();
                object.set(field.name, field.shape.read(stored, Document.path(path, field.name), absent));
            }
            // AddedFields supplies what a nested record lacks, so that it reads the same here as in a collection.
            return object.removeIf(JsonNode::isMissingNode);
        }

        @Override
        public void write(Edit edit, String path, JsonNode before, JsonNode after) {
            edit.enter(path, before, after, old -> {
                for (Field field : fields) {
                    String name = field.name;
                    field.shape.write(edit, Document.path(path, name), old.path(name), after.path(name));
                }
            });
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
            edit.enter(path, before, after, old -> {
                old.propertyNames().stream().filter(key -> !after.has(key)).forEach(key -> edit.remove(path, key));
                after.forEachEntry((key, value) -> values.write(edit, Document.path(path, key), old.path(key), value));
            });
        }

        @Override
        public void checkInitial(String field, JsonNode initial) {
            require(initial.isEmpty(), field, initial, "an empty map");
        }
    }

    /** A set. Each element is a whole value. */
    record Elements(Value element) implements Shape {
        /** A set has lost its marker if a delete was concurrent with an update of it. */
        @Override
        public JsonNode read(Document stored, String path, JsonNode initial) {
            return StoredForm.isSet(stored, path) || StoredForm.isObject(stored, path)
                    ? Jackson.NODES.rawValueNode(new RawValue("[" + String.join(",", stored.children(path)) + "]"))
                    : StoredForm.read(stored, path, initial);
        }

        @Override
        public void write(Edit edit, String path, JsonNode before, JsonNode after) {
            if (after.isNull()) {
                edit.replace(path, before, "null");
                return;
            }
            Set<String> old = texts(before);
            Set<String> wanted = texts(after);
            if (before.isArray() && old.equals(wanted)) {
                edit.keep(path, StoredForm.SET);
                return;
            }
            if (StoredForm.isAbsent(before) || !StoredForm.isSet(edit.stored, path)) {
                edit.set(path, StoredForm.SET);
            } else {
                edit.stored.children(path).stream()
                        .filter(name -> !wanted.contains(name) && !wanted.contains(element.asThisClassWrites(name)))
                        .forEach(name -> edit.remove(path, name));
                wanted.removeAll(old);
            }
            for (String text : wanted) {
                element.check(path, text);
                edit.changed = StoredForm.addElement(edit.changed, path, text);
            }
        }

        private static Set<String> texts(JsonNode elements) {
            Set<String> texts = new LinkedHashSet<>();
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
