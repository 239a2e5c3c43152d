package io.dynamo.json.internal.mapping;

import io.dynamo.api.document.Document;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.jackson.MapKeys;
import io.dynamo.json.internal.jackson.Refusals;
import io.dynamo.json.internal.mapping.StoredList.Item;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Maps one part of a record (a field, element or map value) to document paths, and so determines how that part merges.
 * {@link Shapes} builds a tree of shapes for each record class, and {@link StoredForm} describes the stored layout.
 *
 * <p>A write compares the JSON of the old and the new record, or only their
 * {@linkplain Edit#markPartial changed parts}, and changes only the paths that differ. A <em>whole</em> value is one
 * JSON text at one path. A <em>sum</em> is a CRDT counter. "Another class" is another version of the application's
 * record class, which may have stored the same part in a different form. In a <em>repair</em> ({@code edit.isRepair}),
 * the old JSON is the raw stored data, which has not passed through the record's constructor.
 */
sealed interface Shape {

    /**
     * Writes the difference between two states of the part.
     *
     * @param before a missing node if the part is new
     * @return whether the write adds something that must survive a concurrent removal of the enclosing map. An edit of
     *     an existing record does not, because the removal of a record wins
     */
    boolean write(Edit edit, StoredNode stored, JsonNode before, JsonNode after);

    /** Returns whether two states of the part are equivalent. A sum of 0 equals a null or missing one. */
    default boolean isSame(JsonNode a, JsonNode b) {
        return a.isMissingNode() == b.isMissingNode() && Jackson.hasSameText(a, b);
    }

    /** Rejects elements and nonzero sums in the initial record. They are not stored, so no update can remove them. */
    default void checkInitial(String field, JsonNode initial) {}

    /** Collects the paths of the stored fields that the class does not declare, with a wildcard for each key or id. */
    default void findUndeclared(StoredNode stored, String pattern, Set<String> found) {}

    /** A value that is replaced whole; the later change wins. */
    record Value(JavaType type) implements Shape {
        @Override
        public boolean write(Edit edit, StoredNode stored, JsonNode before, JsonNode after) {
            if (edit.isRepair && !before.isMissingNode()) {
                before = roundTrip(StoredForm.text(stored, before));
            }
            // Shortcut for an unchanged string or integer. It does not apply to decimals, which may be equal but differ
            // in text (1.0 and 1.00), or to a null, which may hide a concurrent change that must be removed.
            if (stored.value() != null && (after.isString() || after.isIntegralNumber()) && after.equals(before)) {
                return false;
            }
            String text = Jackson.text(after);
            boolean replacesParts = stored.hasChildren() && !after.isNull() && !text.equals("[]");
            if (replacesParts && !text.equals(Jackson.text(before))) {
                ListEdit.checkReplaceable(StoredNode.of(edit.changed, stored.path()));
            }
            if (!before.isMissingNode() && text.equals(Jackson.text(before))) {
                return edit.replace(stored, before, text);
            }
            checkReadBack(edit, stored, text);
            edit.set(stored, edit.withUnknownFields(type, stored, text));
            return true;
        }

        /** Refuses a value that would be read back differently, such as a subclass with more fields. */
        void checkReadBack(Edit edit, StoredNode stored, String text) {
            if (edit.isChecked || Shapes.isLossless(type.getRawClass())) {
                return;
            }
            String path = stored.path();
            try {
                String read = Jackson.text(Jackson.roundTrip(text, type));
                if (!read.equals(text)) {
                    throw Refusals.changed(Refusals.field(path));
                }
            } catch (JacksonException e) {
                throw Refusals.unstorable(Refusals.field(path), e);
            }
        }

        /** Normalizes a stored text, which another class may have written with other fields, or as 1 for 1.0. */
        String normalize(String text) {
            return Jackson.text(roundTrip(text));
        }

        /** Deserializes and serializes a text. If a constructor rejects it, returns it as is for a put to fix. */
        JsonNode roundTrip(String text) {
            try {
                return Jackson.roundTrip(text, type);
            } catch (ValueInstantiationException rejected) {
                return StoredForm.parse(text);
            }
        }
    }

    /** A number with {@code @Sum}. It is read as the value that a put has set, plus the increments of updates. */
    record Count(boolean isInt) implements Shape {
        long read(StoredNode stored) {
            BigInteger total = total(stored);
            if (total.bitLength() >= (isInt ? Integer.SIZE : Long.SIZE)) {
                throw new SumOverflow(stored.path(), /* fitsLong= */ total.bitLength() < Long.SIZE);
            }
            return total.longValue();
        }

        static BigInteger total(StoredNode stored) {
            String base = stored.value() == null ? "0" : stored.value();
            if (!stored.hasChildren() && StoredForm.isLong(base)) {
                return BigInteger.valueOf(Long.parseLong(base)).add(BigInteger.valueOf(stored.sum()));
            }
            JsonNode value = StoredForm.read(stored, MissingNode.getInstance());
            if (!StoredForm.isCount(value)) {
                throw new IllegalArgumentException(
                        Refusals.field(stored.path()) + " is not a whole number, which a sum must be");
            }
            return StoredForm.count(value);
        }

        @Override
        public boolean write(Edit edit, StoredNode stored, JsonNode before, JsonNode after) {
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
                        "the sum " + Refusals.field(path) + " overflows an int: declare it long");
            }
            StoredForm.checkSum(path, from, to);
            if (edit.isPut) {
                edit.set(path, to.toString());
            } else {
                edit.add(path, amount.longValue());
            }
            return true;
        }

        @Override
        public boolean isSame(JsonNode a, JsonNode b) {
            return StoredForm.count(a).equals(StoredForm.count(b));
        }

        @Override
        public void checkInitial(String field, JsonNode initial) {
            require(StoredForm.count(initial).signum() == 0, field, initial, "0");
        }
    }

    /**
     * A field of a record.
     *
     * @param utf8 its name
     * @param label the JSON that precedes its value
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Field(String name, JavaType type, Shape shape, byte[] utf8, byte[] label) {
        Field(String name, JavaType type, Shape shape) {
            this(
                    name,
                    type,
                    shape,
                    name.getBytes(StandardCharsets.UTF_8),
                    (Jackson.quote(name) + ":").getBytes(StandardCharsets.UTF_8));
        }
    }

    /**
     * A record. Stored fields that its class does not declare are neither read nor written.
     *
     * @param fields in the order of the components
     * @param byName the same fields, in their stored order
     */
    record Fields(List<Field> fields, List<Field> byName) implements Shape {
        @Override
        public boolean write(Edit edit, StoredNode stored, JsonNode before, JsonNode after) {
            return edit.writeObject(stored, before, after, (object, old) -> {
                writeFields(edit, object, old, after, /* id= */ null);
                return false; // the removal of a record wins over edits of its fields
            });
        }

        /** Writes the fields, except for the id of a list element, which is stored in its name. */
        void writeFields(Edit edit, StoredNode stored, JsonNode before, JsonNode after, @Nullable String id) {
            boolean isPartial = edit.isPartial(after);
            // A document sorts its changes by path, which is fastest if they are in that order already.
            for (Field field : byName) {
                String name = field.name;
                if (!name.equals(id) && (!isPartial || after.has(name))) {
                    StoredNode child = stored.child(name);
                    field.shape.write(edit, child, before.path(name), after.path(name));
                    if (field.shape instanceof Count && (!child.hasValue() || !before.isObject())) {
                        edit.declareSum(child);
                    }
                }
            }
        }

        @Override
        public boolean isSame(JsonNode a, JsonNode b) {
            return (a.isObject() && b.isObject()) ? differing(a, b).fields.isEmpty() : Shape.super.isSame(a, b);
        }

        @Override
        public void findUndeclared(StoredNode stored, String pattern, Set<String> found) {
            if (!StoredForm.isObject(stored)) {
                return;
            }
            for (StoredNode child : stored.children()) {
                Shape declared = shapeOf(child.name());
                if (declared == null) {
                    found.add(Document.path(pattern, child.name()));
                } else if (child.hasChildren()) {
                    declared.findUndeclared(child, Document.path(pattern, child.name()), found);
                }
            }
        }

        private @Nullable Shape shapeOf(String name) {
            for (Field field : fields) {
                if (field.name.equals(name)) {
                    return field.shape;
                }
            }
            return null;
        }

        /** Returns the fields in which two states differ. */
        Fields differing(JsonNode a, JsonNode b) {
            List<Field> differing = new ArrayList<>(0);
            for (Field field : byName) {
                if (!field.shape.isSame(a.path(field.name), b.path(field.name))) {
                    differing.add(field);
                }
            }
            return new Fields(differing, differing);
        }

        @Override
        public void checkInitial(String field, JsonNode initial) {
            if (initial.isObject()) {
                fields.forEach(each -> each.shape.checkInitial(field + "." + each.name, initial.path(each.name)));
            }
        }
    }

    /** A map. A key keeps its stored spelling, so that its entry still merges with concurrent changes. */
    record Entries(JavaType keys, Shape values) implements Shape {
        @Override
        public boolean write(Edit edit, StoredNode stored, JsonNode before, JsonNode after) {
            return edit.writeObject(stored, before, after, (object, old) -> {
                Map<String, String> spellings = new HashMap<>(0);
                if (edit.isPartial(after)) {
                    edit.removedFrom(after).forEach(edit::remove);
                } else {
                    // If the map has changed, remove all stored entries that it lacks, even those hidden by a
                    // constructor.
                    boolean isChanged = old.isObject() && !old.equals(after);
                    for (StoredNode entry : object.children()) {
                        // Reads omit a sum of 0, but it still takes space if a put has set it, so remove it too.
                        if (!after.has(entry.name())
                                && (isZero(entry) || (!addSpelling(object, entry, after, spellings) && isChanged))) {
                            edit.remove(entry);
                        }
                    }
                }
                boolean hasAdded = false;
                for (Map.Entry<String, JsonNode> entry : after.properties()) {
                    String key = entry.getKey();
                    String name = spellings.getOrDefault(key, key);
                    JsonNode oldValue = old.has(name) ? old.path(name) : old.path(key);
                    StoredNode child = object.child(name);
                    hasAdded |= values.write(edit, child, oldValue, entry.getValue());
                    if (values instanceof Count) {
                        ZeroSums.mark(
                                edit, child, StoredForm.count(entry.getValue()).signum() == 0);
                    }
                }
                return edit.renewIfAdded(object, hasAdded);
            });
        }

        @Override
        public boolean isSame(JsonNode a, JsonNode b) {
            if (!a.isObject() || !b.isObject()) {
                return Shape.super.isSame(a, b);
            }
            return a.propertyStream().allMatch(entry -> values.isSame(entry.getValue(), b.path(entry.getKey())))
                    && b.propertyStream()
                            .allMatch(entry -> a.has(entry.getKey())
                                    || values.isSame(MissingNode.getInstance(), entry.getValue()));
        }

        @Override
        public void findUndeclared(StoredNode stored, String pattern, Set<String> found) {
            String ofEntry = pattern + "/" + Document.ANY_NAME;
            stored.children().forEach(entry -> values.findUndeclared(entry, ofEntry, found));
        }

        /** Returns whether an entry holds a key of {@code after} in another spelling, and then notes that spelling. */
        private boolean addSpelling(StoredNode map, StoredNode entry, JsonNode after, Map<String, String> spellings) {
            String key = MapKeys.normalize(Jackson.MAPPER, keys, entry.name());
            if (!after.has(key)) {
                return false;
            }
            StoredNode twin = map.child(key);
            boolean isTaken = values instanceof Count ? !isZero(twin) : twin.hasValue();
            return !isTaken && spellings.putIfAbsent(key, entry.name()) == null;
        }

        private boolean isZero(StoredNode entry) {
            return values instanceof Count && Count.total(entry).signum() == 0;
        }

        @Override
        public void checkInitial(String field, JsonNode initial) {
            require(initial.isEmpty(), field, initial, "an empty map");
        }
    }

    /** A set. Each element is a child node whose name is the JSON text of the element. */
    record Elements(Value element) implements Shape {
        @Override
        public boolean write(Edit edit, StoredNode stored, JsonNode before, JsonNode after) {
            if (after.isNull()) {
                return edit.replace(stored, before, "null");
            }
            if (edit.isPartial(after)) {
                edit.removedFrom(after).forEach(edit::remove);
                addAll(edit, stored, after);
                return edit.renewIfAdded(stored, !after.isEmpty());
            }
            if (edit.isChecked && !stored.hasValue() && !after.isEmpty()) {
                edit.set(stored, StoredForm.SET);
                addAll(edit, stored, after);
                return true;
            }
            if (!edit.isRepair && before.isArray() && Jackson.hasSameText(before, after)) {
                edit.keepAsDefault(stored, StoredForm.SET);
                return false;
            }
            Set<String> old = texts(before, edit.isRepair ? element::normalize : text -> text);
            Set<String> wanted = texts(after, text -> text);
            if (before.isArray() && old.equals(wanted)) {
                edit.keepAsDefault(stored, StoredForm.SET);
                return false;
            }
            if (before.isArray()) {
                edit.checkUnknownFields(element.type, stored, after);
            }
            if (before.isArray() && StoredList.isList(stored)) {
                // Another class has stored a list here. Write the set as a list, and keep the stored order.
                Sequence list = new Sequence(element, element, /* id= */ null);
                ArrayNode ordered = Jackson.NODES.arrayNode();
                stored.list().items().forEach(item -> ordered.add(list.roundTrip(item)));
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
                        .filter(child -> !wanted.contains(element.normalize(StoredForm.toValidJson(child.name()))))
                        .forEach(edit::remove);
                wanted.removeAll(old);
            }
            for (String text : wanted) {
                element.checkReadBack(edit, stored, text);
                edit.set(stored.child(text), StoredForm.ELEMENT);
            }
            return isNew || edit.renewIfAdded(stored, !wanted.isEmpty());
        }

        private static void addAll(Edit edit, StoredNode stored, JsonNode elements) {
            String parent = stored.path();
            for (JsonNode added : elements) {
                edit.set(Document.path(parent, Jackson.text(added)), StoredForm.ELEMENT);
            }
        }

        private static Set<String> texts(JsonNode elements, Function<String, String> normalize) {
            Set<String> texts = new LinkedHashSet<>(2 * elements.size());
            elements.forEach(element -> texts.add(normalize.apply(Jackson.text(element))));
            return texts;
        }

        @Override
        public void checkInitial(String field, JsonNode initial) {
            require(initial.isEmpty(), field, initial, "an empty set");
        }
    }

    /**
     * A list. Each element is a child node with a position; see {@link StoredList}.
     *
     * @param whole the shape of an element as a single value
     * @param element the record's fields if there is an {@code id}, and otherwise the same as {@code whole}
     * @param id the name of the elements' {@code @Id} field; null if they have none
     */
    record Sequence(Value whole, Shape element, @Nullable String id) implements Shape {
        JsonNode roundTrip(Item item) {
            return whole.roundTrip(Renderer.text(element, item));
        }

        @Override
        public boolean write(Edit edit, StoredNode stored, JsonNode before, JsonNode after) {
            if (after.isNull()) {
                return edit.replace(stored, before, "null");
            }
            if (before.isArray() && !edit.isPartial(after) && Jackson.hasSameText(before, after)) {
                if (stored.value() == null) {
                    // The child with the empty name marks the node as a list.
                    edit.keepAsDefault(stored.child(""), StoredList.marker(id));
                }
                return false;
            }
            edit.checkRoom(stored, after.size());
            boolean keepsElements = before.isArray() && !after.isEmpty();
            if (keepsElements) {
                ListEdit.checkConvertible(stored, id);
                if (id == null) {
                    edit.checkUnknownFields(whole.type, stored, after);
                }
            }
            ListEdit list = keepsElements ? ListEdit.open(edit, stored, id) : ListEdit.clear(edit, stored, id);
            IntPredicate isMoved = i -> edit.objects.isMoved(before, after, i, whole.type);
            boolean hasInserted = list.write(after, isMoved, this::roundTrip, elementWriter(edit, stored, before));
            return edit.renewIfAdded(stored, hasInserted || !before.isArray());
        }

        @Override
        public boolean isSame(JsonNode a, JsonNode b) {
            if (!a.isArray() || !b.isArray() || a.size() != b.size()) {
                return Shape.super.isSame(a, b);
            }
            return IntStream.range(0, a.size()).allMatch(i -> element.isSame(a.get(i), b.get(i)));
        }

        @Override
        public void findUndeclared(StoredNode stored, String pattern, Set<String> found) {
            if (id != null && StoredList.isList(stored)) {
                String ofElement = pattern + "/" + Document.ANY_NAME;
                stored.list().items().forEach(item -> element.findUndeclared(item.content(), ofElement, found));
            }
        }

        /** Returns a callback that writes the fields of an element with an id, or only validates one without. */
        private ListEdit.ElementWriter elementWriter(Edit edit, StoredNode list, JsonNode before) {
            if (id == null || !(element instanceof Fields record)) {
                return (item, stored, text, after) -> whole.checkReadBack(edit, list, text);
            }
            Map<@Nullable String, JsonNode> byName = new HashMap<>();
            for (JsonNode each : before) {
                byName.put(StoredList.name(id, each), each);
            }
            if (byName.size() < before.size()) {
                byName.clear(); // Some ids are ambiguous, so read each element again.
            }
            return (item, stored, text, after) -> {
                JsonNode old = item == null
                        ? MissingNode.getInstance()
                        : byName.computeIfAbsent(stored.name(), name -> roundTrip(item));
                if (item == null || edit.isPartial(after) || !Jackson.hasSameText(old, after)) {
                    record.writeFields(edit, stored, old, after, id);
                }
            };
        }

        @Override
        public void checkInitial(String field, JsonNode initial) {
            require(initial.isEmpty(), field, initial, "an empty list, or @Whole");
        }
    }

    private static void require(boolean isAllowed, String field, JsonNode initial, String allowed) {
        if (!isAllowed) {
            throw new IllegalArgumentException(field + " = " + initial + " in the initial record; allowed: " + allowed);
        }
    }
}
