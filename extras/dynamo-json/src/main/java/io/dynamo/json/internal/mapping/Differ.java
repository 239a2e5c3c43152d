package io.dynamo.json.internal.mapping;

import io.dynamo.api.document.SlotTable;
import io.dynamo.json.internal.jackson.Comparison;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.jackson.Layout;
import io.dynamo.json.internal.jackson.Matching;
import io.dynamo.json.internal.jackson.Reading;
import io.dynamo.json.internal.jackson.Snapshot;
import io.dynamo.json.internal.jackson.Snapshotter;
import io.dynamo.json.internal.mapping.StoredList.Item;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/**
 * Compares the record that was read with the one to write, as objects, so that only what has changed is converted to
 * JSON and checked. It changes no document: {@link Shape#write} stores the difference.
 *
 * <p>The check builds the record that a read would return, and reuses its unchanged parts. If a constructor or Jackson
 * would alter anything, there is no result, and the caller must read its write back instead ({@link Corrections}).
 */
final class Differ {
    /** Stands for the old state of a new part. */
    private static final Object ABSENT = new Object();

    private static final Object[] NO_STATES = {};

    /**
     * The result for one part.
     *
     * @param copy the part as a read would return it
     * @param before its old JSON, as far as {@link Shape#write} needs it
     * @param after its new JSON, which may be {@linkplain Edit#markPartial partial}; null if it has not changed
     */
    record Difference(
            @Nullable Object copy,
            JsonNode before,
            @Nullable JsonNode after) {
        static Difference none(@Nullable Object copy) {
            return new Difference(copy, MissingNode.getInstance(), /* after= */ null);
        }
    }

    /** The difference of a whole record, and the state of its copy. */
    record Result(
            Object copy,
            Object state,
            JsonNode before,
            @Nullable JsonNode after) {}

    /** A new key of a map, or element of a set, with the name under which it is stored. Only a key has a value. */
    private record Added(String name, @Nullable Object copy, Difference value) {}

    /** Deeper parts get the full check, which enforces the limit of nesting. */
    static final int LEVELS_MAX = 64;

    private final @Nullable Edit edit;
    private final Comparison comparison = new Comparison();
    private final Reading constructions = new Reading();
    private final WholeValues wholeValues;
    private boolean reusesMutableValue;
    private int level;

    Differ(Edit edit) {
        this.edit = edit;
        this.wholeValues = new WholeValues(edit.limit, comparison, constructions);
    }

    /** Creates one that can only convert a new record. */
    Differ(Edit.Limit limit) {
        this.edit = null;
        this.wholeValues = new WholeValues(limit, comparison, constructions);
    }

    private Edit edit() {
        return Objects.requireNonNull(edit);
    }

    /** Returns a lower bound of the length of the new JSON. */
    int chars() {
        return (int) wholeValues.chars();
    }

    /** Returns the difference between two states of a record; null if it needs the full check. */
    @Nullable
    Result compare(JavaType type, Shape.Fields shape, @Nullable Object seen, Object wanted) {
        try {
            Difference root =
                    visit(type, shape, seen == null ? null : edit().root(), seen == null ? ABSENT : seen, wanted);
            Object copy = Objects.requireNonNull(root.copy);
            Reading.Result built = constructions.finish(copy);
            return built.isPlain() ? new Result(copy, built.given(), root.before, root.after) : null;
        } catch (NeedsFullCheck | JacksonException e) {
            return null; // The full check reports what is wrong, if anything is.
        }
    }

    /** Returns whether the copy contains a mutable value that was not converted, and so not checked. */
    boolean reusesMutableValue() {
        return reusesMutableValue;
    }

    /** Returns whether the function has left a part as it was read, so that the copy can use the same object. */
    private boolean isIntact(@Nullable Object seen, @Nullable Object wanted) {
        if (!(seen instanceof Snapshot old)) {
            return seen == wanted;
        }
        boolean isIntact = wanted instanceof Snapshot now && old.source == now.source && comparison.isSame(old, now);
        reusesMutableValue |= isIntact;
        return isIntact;
    }

    private Difference visitChild(
            JavaType type,
            Shape shape,
            @Nullable StoredNode parent,
            String name,
            @Nullable Object seen,
            @Nullable Object wanted) {
        if (isIntact(seen, wanted)) {
            return Difference.none(Snapshot.sourceOf(wanted));
        }
        boolean needsNode =
                parent != null && seen != ABSENT && !(shape instanceof Shape.Value || shape instanceof Shape.Count);
        return visit(type, shape, needsNode && parent != null ? parent.child(name) : null, seen, wanted);
    }

    /** Compares a part. {@code stored} is null if the part is new, or is not merged from smaller ones. */
    private Difference visit(
            JavaType type, Shape shape, @Nullable StoredNode stored, @Nullable Object seen, @Nullable Object wanted) {
        if (type.hasRawClass(Optional.class)) {
            NeedsFullCheck.unless(!type.getContentType().isReferenceType());
            Difference content =
                    visit(type.getContentType(), shape, stored, seen == ABSENT ? seen : content(seen), content(wanted));
            return new Difference(Optional.ofNullable(content.copy), content.before, content.after);
        }
        if (wanted == null || shape instanceof Shape.Value || shape instanceof Shape.Count) {
            return visitWhole(type, shape, seen, wanted);
        }
        if (seen == null) {
            Difference created = visit(type, shape, /* stored= */ null, ABSENT, wanted);
            return new Difference(created.copy, NullNode.getInstance(), created.after);
        }
        NeedsFullCheck.unless(type.getRawClass().isInstance(Snapshot.sourceOf(wanted)) && ++level <= LEVELS_MAX);
        Difference difference = visitParts(type, shape, stored, seen, wanted);
        level--;
        return difference;
    }

    private Difference visitParts(JavaType type, Shape shape, @Nullable StoredNode stored, Object seen, Object wanted) {
        if (shape instanceof Shape.Fields record) {
            return visitRecord(record, stored, seen, wanted);
        }
        Snapshot old = seen == ABSENT ? null : (Snapshot) seen;
        Snapshot now = (Snapshot) wanted;
        if (shape instanceof Shape.Entries map) {
            return visitMap(type, map.values(), stored, old, now);
        }
        NeedsFullCheck.unless(
                shape instanceof Shape.Elements || now.layout.kind != Layout.Kind.SET); // Jackson sorts a set
        return shape instanceof Shape.Sequence list
                ? visitList(type, list, stored, old, now)
                : visitSet(type, stored, old, now);
    }

    private static @Nullable Object content(@Nullable Object optional) {
        NeedsFullCheck.unless(Snapshot.sourceOf(optional) instanceof Optional);
        return ((Snapshot) Objects.requireNonNull(optional)).parts[0];
    }

    private Difference visitWhole(JavaType type, Shape shape, @Nullable Object seen, @Nullable Object wanted) {
        boolean isSame = seen != ABSENT && comparison.isSame(seen, wanted);
        if (isSame && !(wanted instanceof Snapshot)) {
            return Difference.none(wanted);
        }
        NeedsFullCheck.unless(wanted != null || !(shape instanceof Shape.Count)); // It would be read as 0.
        WholeValues.Converted value = wholeValues.convert(type, wanted);
        reusesMutableValue |= isSame;
        JsonNode before = shape instanceof Shape.Count && seen instanceof Number number
                ? Jackson.NODES.numberNode(number.longValue())
                : MissingNode.getInstance();
        return new Difference(value.copy(), before, isSame ? null : value.json());
    }

    private Difference visitRecord(Shape.Fields record, @Nullable StoredNode stored, Object seen, Object wanted) {
        @Nullable Object[] old = seen == ABSENT ? null : Snapshot.fieldsOf(seen);
        @Nullable Object[] now = Snapshot.fieldsOf(wanted);
        @Nullable Object[] copies = new Object[now.length];
        ObjectNode before = old == null ? null : Jackson.NODES.objectNode();
        ObjectNode after = Jackson.NODES.objectNode();
        for (int i = 0; i < now.length; i++) {
            Shape.Field field = record.fields().get(i);
            Difference part = visitChild(
                    field.type(), field.shape(), stored, field.name(), old == null ? ABSENT : old[i], now[i]);
            copies[i] = part.copy;
            addMember(field.name(), part, before, after);
        }
        Object copy = constructions.construct(Layout.of(Objects.requireNonNull(Snapshot.sourceOf(wanted))), copies);
        NeedsFullCheck.unless(copy != null);
        return result(copy, before, after, List.of());
    }

    private static void addMember(String name, Difference part, @Nullable ObjectNode before, ObjectNode after) {
        if (part.after != null) {
            after.set(name, part.after);
            if (before != null) {
                before.set(name, part.before);
            }
        }
    }

    /** Returns the difference of a new part, if {@code before} is null; and otherwise a partial one. */
    private Difference result(
            @Nullable Object copy, @Nullable JsonNode before, JsonNode after, List<StoredNode> removed) {
        if (before == null) {
            return new Difference(copy, MissingNode.getInstance(), after);
        }
        if (after.isEmpty() && removed.isEmpty()) {
            return Difference.none(copy);
        }
        edit().markPartial(after, removed);
        return new Difference(copy, before, after);
    }

    private Difference visitMap(
            JavaType type, Shape values, @Nullable StoredNode stored, @Nullable Snapshot seen, Snapshot wanted) {
        @Nullable Object[] oldKeys = seen == null ? NO_STATES : seen.keys;
        Matching matching = new Matching(oldKeys, /* alreadyFound= */ 0);
        @Nullable Object[] copies = new Object[oldKeys.length];
        List<Added> added = new ArrayList<>();
        ObjectNode before = seen == null ? null : Jackson.NODES.objectNode();
        ObjectNode after = Jackson.NODES.objectNode();
        for (int i = 0; i < wanted.keys.length; i++) {
            Object key = wanted.keys[i];
            NeedsFullCheck.unless(type.getKeyType().getRawClass().isInstance(key));
            String name = nameOf(key);
            int index = seen == null ? Matching.NONE : matching.find(key, each -> Objects.equals(key, oldKeys[each]));
            Object old = seen == null || index == Matching.NONE ? ABSENT : seen.parts[index];
            Difference value = visitChild(type.getContentType(), values, stored, name, old, wanted.parts[i]);
            if (index == Matching.NONE) {
                wholeValues.count(name.length());
                added.add(new Added(name, key, value));
            } else {
                copies[index] = value.copy;
                addMember(name, value, before, after);
            }
        }
        Map<@Nullable Object, @Nullable Object> copy =
                type.hasRawClass(Map.class) && !type.getKeyType().isEnumType()
                        ? LinkedHashMap.newLinkedHashMap(wanted.keys.length)
                        : Jackson.MAPPER.readValue("{}", type);
        IntFunction<String> oldName = index -> nameOf(oldKeys[index]);
        BiConsumer<@Nullable Object, @Nullable Object> put = (key, value) -> {
            // A map omits the sums of 0.
            if (!(values instanceof Shape.Count && value instanceof Number sum && sum.longValue() == 0)) {
                copy.put(key, value);
            } else {
                // A put goes on with the copy, and would then remove the entry instead of setting it.
                NeedsFullCheck.unless(edit != null);
            }
        };
        inStoredOrder(
                oldKeys.length, matching, oldName, added, index -> put.accept(oldKeys[index], copies[index]), entry -> {
                    put.accept(entry.copy, entry.value.copy);
                    addMember(entry.name, entry.value, before, after);
                });
        return result(copy, before, after, removed(stored, oldKeys.length, matching, oldName));
    }

    private static String nameOf(@Nullable Object key) {
        String name = Jackson.plainName(key);
        if (name == null) {
            throw NeedsFullCheck.INSTANCE;
        }
        return name;
    }

    private Difference visitSet(JavaType type, @Nullable StoredNode stored, @Nullable Snapshot seen, Snapshot wanted) {
        @Nullable Object[] old = seen == null ? NO_STATES : seen.parts;
        Matching matching = new Matching(old, /* alreadyFound= */ 0);
        int expected = Math.max(1, wanted.parts.length - old.length);
        List<Added> added = new ArrayList<>(expected);
        ArrayNode after = Jackson.NODES.arrayNode(expected);
        Difference noValue = Difference.none(null);
        for (Object element : wanted.parts) {
            if (seen == null
                    || matching.find(element, index -> comparison.isSame(old[index], element)) == Matching.NONE) {
                WholeValues.Converted value = wholeValues.convert(type.getContentType(), element);
                added.add(new Added(Jackson.text(value.json()), value.copy(), noValue));
            }
        }
        Collection<@Nullable Object> copy = type.hasRawClass(Set.class)
                ? LinkedHashSet.newLinkedHashSet(wanted.parts.length)
                : Jackson.MAPPER.readValue("[]", type);
        IntFunction<String> oldName = index -> Jackson.text(Jackson.tree(type.getContentType(), reuse(old[index])));
        inStoredOrder(old.length, matching, oldName, added, index -> copy.add(reuse(old[index])), element -> {
            copy.add(element.copy);
            after.addRawValue(new RawValue(element.name));
        });
        NeedsFullCheck.unless(copy.size() == wanted.parts.length);
        return result(
                copy,
                seen == null ? null : Jackson.NODES.arrayNode(),
                after,
                removed(stored, old.length, matching, oldName));
    }

    /** Returns the object of an element that was read, provided that it has not changed since. */
    private @Nullable Object reuse(@Nullable Object state) {
        if (state instanceof Snapshot old) {
            NeedsFullCheck.unless(isIntact(old, new Snapshotter(() -> {}).take(old.source)));
        }
        return Snapshot.sourceOf(state);
    }

    /**
     * Visits the kept and the added members of a map or set by name, as a read would. The kept ones are in that order
     * already.
     */
    private static void inStoredOrder(
            int oldSize,
            Matching kept,
            IntFunction<String> oldName,
            List<Added> added,
            IntConsumer onKept,
            Consumer<Added> onAdded) {
        added.sort((a, b) -> a.name.compareTo(b.name));
        int next = 0;
        String previous = null;
        for (int i = 0; i <= added.size(); i++) {
            int end = oldSize;
            if (i < added.size()) {
                String name = added.get(i).name;
                NeedsFullCheck.unless(!name.equals(previous));
                previous = name;
                for (int low = next; low < end; ) {
                    int middle = (low + end) >>> 1;
                    boolean isBefore = oldName.apply(middle).compareTo(name) < 0;
                    low = isBefore ? middle + 1 : low;
                    end = isBefore ? end : middle;
                }
                NeedsFullCheck.unless(end == oldSize || !oldName.apply(end).equals(name));
            }
            for (; next < end; next++) {
                if (kept.isFound(next)) {
                    onKept.accept(next);
                }
            }
            if (i < added.size()) {
                onAdded.accept(added.get(i));
            }
        }
    }

    private static List<StoredNode> removed(
            @Nullable StoredNode stored, int oldSize, Matching kept, IntFunction<String> oldName) {
        List<StoredNode> removed = new ArrayList<>(0);
        for (int i = 0; stored != null && i < oldSize; i++) {
            if (!kept.isFound(i)) {
                StoredNode child = stored.child(oldName.apply(i));
                NeedsFullCheck.unless(child.slot() != SlotTable.NONE); // Another class may have spelled it differently.
                removed.add(child);
            }
        }
        return removed;
    }

    /**
     * The order of all elements matters, so the new JSON has an entry for each. For an unchanged one, that is its
     * stored item.
     */
    private Difference visitList(
            JavaType type, Shape.Sequence list, @Nullable StoredNode stored, @Nullable Snapshot seen, Snapshot wanted) {
        @Nullable Object[] old = seen == null ? NO_STATES : seen.parts;
        List<Item> items = stored == null ? List.of() : stored.list().items();
        NeedsFullCheck.unless(items.size() == old.length);
        Collection<@Nullable Object> copy = type.hasRawClass(List.class)
                ? new ArrayList<>(wanted.parts.length)
                : Jackson.MAPPER.readValue("[]", type);
        ArrayNode before = Jackson.NODES.arrayNode();
        ArrayNode after = Jackson.NODES.arrayNode(wanted.parts.length);
        Origins origins = new Origins(list, old, comparison);
        boolean isChanged = seen == null || old.length != wanted.parts.length;
        for (Object element : wanted.parts) {
            int index = origins.find(element);
            Difference part = index == Matching.NONE
                    ? visit(type.getContentType(), list.element(), /* stored= */ null, ABSENT, element)
                    : isIntact(old[index], element)
                            ? Difference.none(Snapshot.sourceOf(element))
                            : visit(
                                    type.getContentType(),
                                    list.element(),
                                    items.get(index).content(),
                                    old[index],
                                    element);
            isChanged |= part.after != null || index != after.size();
            copy.add(part.copy);
            if (part.after == null) {
                after.addPOJO(items.get(index));
            } else {
                after.add(part.after);
                if (index != Matching.NONE) {
                    JsonNode id = Jackson.NODES.rawValueNode(
                            new RawValue(items.get(index).idText()));
                    before.add(((ObjectNode) part.before).set(list.id(), id));
                    ((ObjectNode) part.after).set(list.id(), id);
                }
            }
        }
        if (seen == null || !isChanged) {
            return new Difference(copy, MissingNode.getInstance(), isChanged ? after : null);
        }
        edit().markPartial(after, List.of());
        edit().objects.remember(seen, before);
        edit().objects.remember(wanted, after);
        return new Difference(copy, before, after);
    }
}
