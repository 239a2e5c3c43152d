package io.dynamo.json;

import io.dynamo.api.document.Document;
import io.dynamo.api.document.Node;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;

/** Says how one part of a record merges: it reads that part from a document as JSON, and writes what has changed. */
sealed interface Shape {

    /**
     * Appends the part as one JSON value, with {@code initial} in place of what was never set. Appends nothing if that
     * is a missing node.
     */
    default void read(Node stored, JsonNode initial, StringBuilder out) {
        out.append(StoredForm.text(stored, initial));
    }

    /**
     * Writes the difference between two states of the part.
     *
     * @param before a missing node if the part is new
     * @return whether this adds something that a map around the part must keep if it is removed concurrently. An edit
     *     of an existing record does not, because the removal of a record wins
     */
    boolean write(Edit edit, Node stored, JsonNode before, JsonNode after);

    /** Refuses an initial state with entries or sums: they are not stored, so no update could remove them. */
    default void checkInitial(String field, JsonNode initial) {}

    /** The changes of one update. */
    final class Edit {
        /** Leaves 46 bits, which take nine characters. */
        private static final int TAG_SHIFT = 18;

        final long millis;
        Document changed;
        /** Whether the old record was not constructed. Its whole values then still have their undeclared fields. */
        boolean isRepair;

        private final Document original;
        private final LongSupplier random;
        private @Nullable String tag;
        private @Nullable Node root;
        private final Map<String, String> defaults = new LinkedHashMap<>();
        /** Whether the new record was made without looking at the old one. */
        final boolean isPut;

        Edit(Document stored, boolean isPut, long millis, LongSupplier random) {
            this.random = random;
            this.isPut = isPut;
            this.millis = millis;
            this.original = stored;
            this.changed = stored;
        }

        /** Returns the content before the changes. */
        Node root() {
            if (root == null) {
                root = original.node("");
            }
            return root;
        }

        /**
         * Stores a formerly whole value member by member. The members are defaults and not sums, so a concurrent
         * conversion neither overwrites a change nor doubles a number.
         */
        void split(String path, JsonNode value, Function<JsonNode, String> text) {
            setDefault(path, value.isObject() ? Document.BRANCH : text.apply(value));
            value.forEachEntry((name, member) -> split(Document.path(path, name), member, text));
        }

        void set(Node stored, String value) {
            set(stored.path(), value);
        }

        void set(String path, String value) {
            changed = changed.set(path, value);
        }

        void setDefault(String path, String value) {
            changed = changed.setDefault(path, value);
        }

        void remove(Node stored) {
            changed = changed.remove(stored.path());
        }

        /** Makes a collection survive its concurrent removal, if something was added to it. */
        boolean keepAdditions(Node collection, boolean hasAdded) {
            if (hasAdded && collection.value() != null) {
                changed = changed.renew(collection.path());
            }
            return hasAdded;
        }

        /** Returns a text that no other update uses, so that equal inserts all count. For a put it is empty. */
        String tag() {
            if (tag == null) {
                tag = isPut ? "" : Long.toString(random.getAsLong() >>> TAG_SHIFT, Character.MAX_RADIX) + ".";
            }
            return tag;
        }

        /**
         * Stores an unchanged value that is not stored yet, so that a different initial record cannot change it later.
         */
        void keep(Node stored, String value) {
            if (stored.value() == null && stored.sum() == 0) {
                defaults.put(stored.path(), value);
            }
        }

        /** Replaces a part by a value. Returns whether that changes it. */
        boolean replace(Node stored, JsonNode before, String value) {
            if (!before.isMissingNode() && value.equals(Jackson.text(before))) {
                keep(stored, value);
                if (before.isNull()) {
                    // A concurrent change inside the part lies hidden below the null.
                    stored.children().forEach(this::remove);
                }
                return false;
            }
            set(stored, value);
            return true;
        }

        /**
         * Creates an object or replaces it by null, as needed.
         *
         * @param members gets the state that the members are compared with, and returns whether it has added any
         * @return whether the object or one of its members is new
         */
        boolean enter(Node stored, JsonNode before, JsonNode after, BiPredicate<Node, JsonNode> members) {
            if (after.isNull()) {
                return replace(stored, before, "null");
            }
            if (stored.path().isEmpty()
                    || (before.isObject() && (stored.value() == null || StoredForm.isObject(stored)))) {
                keep(stored, Document.BRANCH);
                return members.test(stored, before);
            }
            if (before.isObject() && Jackson.text(before).equals(Jackson.text(after))) {
                return false;
            }
            // The object is new, or another class has stored it whole.
            set(stored, Document.BRANCH);
            String whole = stored.value();
            if (before.isObject() && whole != null && whole.startsWith("{")) {
                split(stored.path(), StoredForm.parse(whole), Jackson::text);
                return members.test(changed.node(stored.path()), before);
            }
            var unused = members.test(stored, MissingNode.getInstance());
            return true;
        }

        /** Defaults come last, so that the parent of a real change is not a default. */
        Document finish() {
            defaults.forEach(this::setDefault);
            return changed;
        }
    }

    /** A value that is replaced whole; the later change wins. */
    record Value(JavaType type) implements Shape {
        @Override
        public boolean write(Edit edit, Node stored, JsonNode before, JsonNode after) {
            if (edit.isRepair && !before.isMissingNode()) {
                before = roundTrip(StoredForm.text(stored, before));
            }
            // Other equal nodes may differ in their text, as 1.0 and 1.00 do, or may be a null that hides a change.
            if (stored.value() != null && (after.isString() || after.isIntegralNumber()) && after.equals(before)) {
                return false;
            }
            String text = Jackson.text(after);
            boolean replacesParts = !stored.children().isEmpty() && !after.isNull() && !text.equals("[]");
            if (replacesParts && !text.equals(Jackson.text(before))) {
                ListEdit.checkReplaceable(edit.changed.node(stored.path()));
            }
            boolean isChanged = edit.replace(stored, before, text);
            if (isChanged) {
                check(stored.path(), text);
            }
            return isChanged;
        }

        /** Refuses a value that would be read back differently, such as a subclass with more fields. */
        void check(String path, String text) {
            if (Shapes.isExact(type)) {
                return;
            }
            String read;
            try {
                read = Jackson.text(Jackson.roundTrip(text, type));
            } catch (JacksonException e) {
                read = "an error: " + e.getOriginalMessage();
            }
            Jackson.checkReadBack(read.equals(text), path, text, read);
        }

        /** Another class may have written a value with other fields, or 1 for 1.0. */
        String asThisClassWrites(String text) {
            return Jackson.text(roundTrip(text));
        }

        /** Leaves a value that a constructor rejects as it is, so that a put can replace it. */
        JsonNode roundTrip(String text) {
            try {
                return Jackson.roundTrip(text, type);
            } catch (ValueInstantiationException rejected) {
                return StoredForm.parse(text);
            }
        }
    }

    /** A number with {@link Sum}. */
    record Count(boolean isInt) implements Shape {
        @Override
        public void read(Node stored, JsonNode initial, StringBuilder out) {
            BigInteger total = total(stored);
            // A merge cannot refuse concurrent adds that overflow an int.
            if (isInt && total.bitLength() >= Integer.SIZE) {
                out.append(total.signum() > 0 ? Integer.MAX_VALUE : Integer.MIN_VALUE);
            } else {
                out.append(total);
            }
        }

        static BigInteger total(Node stored) {
            JsonNode value = StoredForm.read(stored, MissingNode.getInstance());
            if (!StoredForm.isCount(value)) {
                throw new IllegalArgumentException(stored.path() + " is not a whole number, which a sum must be");
            }
            return StoredForm.count(value);
        }

        @Override
        public boolean write(Edit edit, Node stored, JsonNode before, JsonNode after) {
            String path = stored.path();
            BigInteger from = StoredForm.count(before);
            BigInteger to = StoredForm.count(after);
            if (to.equals(from)) {
                return false;
            }
            BigInteger amount = to.subtract(from);
            if (!edit.isPut && isInt && amount.bitLength() >= Integer.SIZE) {
                // The function's own arithmetic has wrapped around.
                throw new IllegalArgumentException(
                        "the sum " + path + " overflows an int, from " + from + " to " + to + ": declare it long");
            }
            StoredForm.checkSum(path, from, to);
            edit.changed =
                    edit.isPut ? edit.changed.set(path, to.toString()) : edit.changed.add(path, amount.longValue());
            return true;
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
        public void read(Node stored, JsonNode initial, StringBuilder out) {
            if (!StoredForm.isObject(stored)) {
                Shape.super.read(stored, initial, out);
                return;
            }
            out.append('{');
            for (Field field : fields) {
                // AddedFields supplies what a nested record lacks, so that it reads the same here as in a collection.
                JsonNode absent = stored.path().isEmpty() ? initial.path(field.name) : MissingNode.getInstance();
                readMember(field.shape, stored.child(field.name), absent, out);
            }
            out.append('}');
        }

        @Override
        public boolean write(Edit edit, Node stored, JsonNode before, JsonNode after) {
            return edit.enter(stored, before, after, (object, old) -> {
                for (Field field : fields) {
                    String name = field.name;
                    field.shape.write(edit, object.child(name), old.path(name), after.path(name));
                }
                return false;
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
        public void read(Node stored, JsonNode initial, StringBuilder out) {
            if (!StoredForm.isObject(stored)) {
                Shape.super.read(stored, initial, out);
                return;
            }
            out.append('{');
            for (Node entry : stored.children()) {
                if (!isZero(entry)) {
                    readMember(values, entry, NullNode.getInstance(), out);
                }
            }
            out.append('}');
        }

        @Override
        public boolean write(Edit edit, Node stored, JsonNode before, JsonNode after) {
            return edit.enter(stored, before, after, (object, old) -> {
                // A sum of 0 is not read, but it takes space if a put has set it.
                object.children().stream()
                        .filter(entry -> !after.has(entry.name()) && (old.has(entry.name()) || isZero(entry)))
                        .forEach(edit::remove);
                // Most maps keep the order in which they were read, so the next child is usually the right one.
                Queue<Node> expected = new ArrayDeque<>(object.children());
                boolean hasAdded = false;
                for (Map.Entry<String, JsonNode> entry : after.properties()) {
                    String key = entry.getKey();
                    boolean isNext =
                            !expected.isEmpty() && expected.element().name().equals(key);
                    hasAdded |= values.write(
                            edit, isNext ? expected.remove() : object.child(key), old.path(key), entry.getValue());
                }
                return edit.keepAdditions(object, hasAdded);
            });
        }

        private boolean isZero(Node entry) {
            return values instanceof Count && Count.total(entry).signum() == 0;
        }

        @Override
        public void checkInitial(String field, JsonNode initial) {
            require(initial.isEmpty(), field, initial, "an empty map");
        }
    }

    /** A set. Each element is a whole value. */
    record Elements(Value element) implements Shape {
        @Override
        public void read(Node stored, JsonNode initial, StringBuilder out) {
            if (StoredForm.isSet(stored)) {
                StringJoiner elements = new StringJoiner(",", "[", "]");
                stored.children().forEach(child -> elements.add(StoredForm.json(child.name())));
                out.append(elements);
            } else {
                Shape.super.read(stored, initial, out);
            }
        }

        @Override
        public boolean write(Edit edit, Node stored, JsonNode before, JsonNode after) {
            if (after.isNull()) {
                return edit.replace(stored, before, "null");
            }
            Set<String> old = texts(before, edit.isRepair ? element::asThisClassWrites : text -> text);
            Set<String> wanted = texts(after, text -> text);
            if (before.isArray() && old.equals(wanted)) {
                edit.keep(stored, StoredForm.SET);
                return false;
            }
            if (before.isArray() && StoredList.isList(stored)) {
                // Another class has stored a list, which keeps its form and its order.
                Sequence list = new Sequence(element, element, null);
                ArrayNode ordered = Jackson.NODES.arrayNode();
                StoredList.of(stored).items().forEach(item -> ordered.add(list.roundTrip(item.content())));
                ordered.removeIf(each -> !wanted.contains(Jackson.text(each)));
                after.valueStream()
                        .filter(each -> !old.contains(Jackson.text(each)))
                        .forEach(ordered::add);
                return list.write(edit, stored, before, ordered);
            }
            boolean isNew = StoredForm.isAbsent(before) || !StoredForm.isSet(stored);
            if (isNew) {
                edit.set(stored, StoredForm.SET);
            } else {
                stored.children().stream()
                        .filter(child -> !wanted.contains(child.name()))
                        .filter(child -> !wanted.contains(element.asThisClassWrites(StoredForm.json(child.name()))))
                        .forEach(edit::remove);
                wanted.removeAll(old);
            }
            for (String text : wanted) {
                element.check(stored.path(), text);
                edit.set(stored.child(text), StoredForm.ELEMENT);
            }
            return isNew || edit.keepAdditions(stored, !wanted.isEmpty());
        }

        private static Set<String> texts(JsonNode elements, Function<String, String> normalize) {
            Set<String> texts = new LinkedHashSet<>();
            elements.forEach(element -> texts.add(normalize.apply(Jackson.text(element))));
            return texts;
        }

        @Override
        public void checkInitial(String field, JsonNode initial) {
            require(initial.isEmpty(), field, initial, "an empty set");
        }
    }

    /**
     * A list.
     *
     * @param element the record's fields if there is an {@code id}, and otherwise the same as {@code whole}
     */
    record Sequence(Value whole, Shape element, @Nullable String id) implements Shape {
        @Override
        public void read(Node stored, JsonNode initial, StringBuilder out) {
            if (!StoredList.isList(stored)) {
                Shape.super.read(stored, initial, out);
                return;
            }
            int start = out.append('[').length();
            for (StoredList.Item item : StoredList.of(stored).items()) {
                element.read(item.content(), NullNode.getInstance(), out.append(out.length() == start ? "" : ","));
            }
            out.append(']');
        }

        JsonNode roundTrip(Node stored) {
            StringBuilder text = new StringBuilder();
            element.read(stored, NullNode.getInstance(), text);
            return whole.roundTrip(text.toString());
        }

        @Override
        public boolean write(Edit edit, Node stored, JsonNode before, JsonNode after) {
            if (after.isNull()) {
                return edit.replace(stored, before, "null");
            }
            if (before.isArray() && Jackson.hasSameText(before, after)) {
                if (stored.value() == null) {
                    edit.keep(stored.child(""), StoredList.marker(id));
                }
                return false;
            }
            boolean keepsElements = before.isArray() && !after.isEmpty();
            if (keepsElements) {
                ListEdit.checkConvertible(stored, id);
            }
            ListEdit list = keepsElements ? ListEdit.open(edit, stored, id) : ListEdit.clear(edit, stored, id);
            boolean hasInserted = list.write(after, this::roundTrip, writer(edit, stored, before));
            return edit.keepAdditions(stored, hasInserted || !before.isArray());
        }

        private BiConsumer<Node, JsonNode> writer(Edit edit, Node list, JsonNode before) {
            if (id == null || !(element instanceof Fields record)) {
                return (stored, after) -> whole.check(list.path(), Jackson.text(after));
            }
            Map<@Nullable String, JsonNode> byName = new HashMap<>();
            for (JsonNode each : before) {
                byName.put(StoredList.name(id, each), each);
            }
            if (byName.size() < before.size()) {
                byName.clear(); // Some ids are ambiguous, so read each element again.
            }
            return (stored, after) -> {
                JsonNode old = stored.value() == null
                        ? MissingNode.getInstance()
                        : byName.computeIfAbsent(stored.name(), name -> roundTrip(stored));
                if (Jackson.hasSameText(old, after)) {
                    return;
                }
                for (Field field : record.fields) {
                    if (!field.name.equals(id)) {
                        field.shape.write(edit, stored.child(field.name), old.path(field.name), after.path(field.name));
                    }
                }
            };
        }

        @Override
        public void checkInitial(String field, JsonNode initial) {
            require(initial.isEmpty(), field, initial, "an empty list, or @Whole");
        }
    }

    /** Appends a member to the object that is open, unless it has no value. */
    private static void readMember(Shape shape, Node stored, JsonNode initial, StringBuilder out) {
        int start = out.length();
        out.append(out.charAt(start - 1) == '{' ? "" : ",");
        int valueStart = out.append(Jackson.quote(stored.name())).append(':').length();
        shape.read(stored, initial, out);
        if (out.length() == valueStart) {
            out.setLength(start);
        }
    }

    private static void require(boolean isAllowed, String field, JsonNode initial, String allowed) {
        if (!isAllowed) {
            throw new IllegalArgumentException(field + " = " + initial + " in the initial record; allowed: " + allowed);
        }
    }
}
