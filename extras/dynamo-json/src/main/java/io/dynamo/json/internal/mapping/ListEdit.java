package io.dynamo.json.internal.mapping;

import io.dynamo.api.document.Document;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.jackson.Refusals;
import io.dynamo.json.internal.mapping.StoredList.Item;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.POJONode;

/**
 * Writes the changes of a list to its document, a CRDT tree of paths. Each element is a child node that stores a
 * position (sort key). The child with the empty name is the <em>marker</em>, which records the list's form; see
 * {@link StoredList}. The <em>identity</em> of an element is its id, or else its JSON text. The steps are:
 *
 * <ol>
 *   <li>Match the new elements with the stored ones ({@link ListDiff}). Matched elements keep their positions.
 *   <li>Treat each other new element as moved if an unmatched stored one has its identity, and otherwise as inserted.
 *       What an update adds to a {@link CappedList} is always inserted.
 *   <li>Give those elements new {@link Position}s, and remove the stored elements that are left over.
 * </ol>
 *
 * <p>The <em>form</em> of a list is whether its elements are named by value or by an id. A non-empty list keeps its
 * form, because rewriting the elements would discard their concurrent changes (ADR 0068).
 *
 * @param id the field that identifies an element; null if elements are identified by their value
 */
record ListEdit(Edit edit, StoredNode stored, @Nullable String id, List<Item> items) {
    private static final String WHOLE = "one value (@Whole, or an array)";

    /** Writes the fields of an element with an id, or only validates a new element without one. */
    interface ElementWriter {
        /**
         * Is called for each element with an id that may have changed, and for each new one without.
         *
         * @param item null for a new element, whose node has no value
         * @param identity its id as a name, or else its text
         */
        void write(@Nullable Item item, StoredNode node, String identity, JsonNode after);
    }

    /** Begins a change. Converts a set or a whole array (one JSON text), and refuses a list of the other form. */
    static ListEdit open(Edit edit, StoredNode stored, @Nullable String id) {
        StoredList list = stored.list();
        if (list.items().isEmpty()) {
            return clear(edit, stored, id);
        }
        if (!Objects.equals(id, list.id()) && (StoredList.isList(stored) || list.id() != null)) {
            throw wrongFormException(stored, describe(list.id()), describe(id));
        }
        // Always rewrite the marker: if an insert survives a concurrent removal of the list, the marker must too.
        edit.set(stored.child(""), StoredList.marker(id));
        ListEdit opened = new ListEdit(edit, stored, id, list.items());
        return list.isUniform() && Objects.equals(id, list.items().get(0).id()) ? opened : opened.convert();
    }

    /** Replaces whatever is stored by an empty list. */
    static ListEdit clear(Edit edit, StoredNode stored, @Nullable String id) {
        String path = stored.path();
        if (stored.hasValue()
                && edit.changed.get(path).filter(Document.BRANCH::equals).isPresent()) {
            stored.children().forEach(edit::remove);
        } else {
            // A default loses to any concurrent write, so it does not hide a concurrently stored array.
            edit.replaceByDefault(path, Document.BRANCH);
        }
        edit.set(stored.child(""), StoredList.marker(id));
        return new ListEdit(edit, stored.with(Document.BRANCH, List.of()), id, List.of());
    }

    /** Throws if the node is or contains a non-empty list, which must not be overwritten by a single value. */
    static void checkReplaceable(StoredNode stored) {
        if (StoredForm.isObject(stored)) {
            stored.children().forEach(ListEdit::checkReplaceable);
        } else if (StoredList.isList(stored) && !stored.list().items().isEmpty()) {
            throw wrongFormException(stored, describe(stored.list().id()), WHOLE);
        }
    }

    /** Throws if elements that were stored as a whole array, or as a set, cannot be converted to this list. */
    static void checkConvertible(StoredNode stored, @Nullable String id) {
        if (id != null && StoredForm.isSet(stored) && stored.hasChildren()) {
            throw wrongFormException(stored, "a set", describe(id));
        }
        if (!StoredList.isList(stored)
                && !StoredForm.isUndeclared(stored)
                && !StoredList.wholeArray(stored).isEmpty()) {
            throw wrongFormException(stored, WHOLE, describe(id));
        }
    }

    private static IllegalStateException wrongFormException(StoredNode stored, String form, String declared) {
        return new IllegalStateException(Refusals.field(stored.path()) + " is stored as " + form
                + ", and cannot be changed as " + declared
                + ": declare it as it is stored, or move its elements to a new field");
    }

    private static String describe(@Nullable String id) {
        return id == null ? "a list without @Id" : "a list with @Id on '" + id + "'";
    }

    /** Rewrites the elements in the form of this list. Those that lack a distinct id keep their current form. */
    private ListEdit convert() {
        boolean isWhole = !StoredList.wholeArray(stored).isEmpty();
        if (isWhole) {
            clear(edit, stored, id);
        }
        Set<String> itemNames = new HashSet<>(items.stream().map(Item::name).toList());
        stored.children().stream()
                .filter(child -> !child.name().isEmpty() && !itemNames.contains(child.name()))
                .forEach(edit::remove);
        List<JsonNode> values = items.stream().map(Item::json).toList();
        @Nullable String[] names = distinctIds(values);
        for (int i = 0; i < items.size(); i++) {
            Item item = items.get(i);
            StoredNode target = stored.child(Objects.requireNonNullElse(names[i], item.name()));
            if (isWhole || !target.name().equals(item.name())) {
                edit.remove(stored.child(item.name()));
                String field = names[i] != null ? id : item.id();
                if (field != null) {
                    edit.splitIntoMembers(
                            target.path(),
                            ((ObjectNode) values.get(i)).without(List.of(field, "")),
                            StoredForm::undeclaredText);
                }
                String path = field != null ? target.child("").path() : target.path();
                edit.setDefault(path, item.position().toString());
            }
        }
        StoredNode converted = StoredNode.of(edit.changed, stored.path());
        return new ListEdit(edit, converted, id, converted.list().items());
    }

    /** Returns the name of each element whose id is present and unique, and null for the others. */
    private @Nullable String[] distinctIds(Collection<JsonNode> values) {
        @Nullable String[] names = new String[values.size()];
        if (id != null) {
            Map<String, Integer> firstIndexes = new HashMap<>(2 * names.length);
            int index = 0;
            for (JsonNode value : values) {
                String name = nameById(id, value);
                Integer first = name == null ? null : firstIndexes.putIfAbsent(name, index);
                names[first == null ? index : first] = first == null ? name : null;
                index++;
            }
        }
        return names;
    }

    private static @Nullable String nameById(String id, JsonNode element) {
        Item unchanged = unchanged(element);
        return unchanged != null ? unchanged.name() : StoredList.name(id, element);
    }

    private static @Nullable Item unchanged(JsonNode element) {
        return element instanceof POJONode pojo && pojo.getPojo() instanceof Item item ? item : null;
    }

    /**
     * Inserts, moves and removes elements until the list equals {@code after}. Call it at most once.
     *
     * @param after may hold the {@link Item} of an unchanged element, instead of its JSON
     * @param isMoved whether the caller has taken the new element with this index from the list that it has read
     * @param reader returns a stored element as the caller would write it
     * @return whether it has inserted an element
     */
    boolean write(JsonNode after, IntPredicate isMoved, Function<Item, JsonNode> reader, ElementWriter writer) {
        @Nullable String[] ids = distinctIds(after.values());
        List<String> wanted = new ArrayList<>(ids.length);
        for (int i = 0; i < ids.length; i++) {
            Item unchanged = unchanged(after.get(i));
            wanted.add(ids[i] != null ? ids[i] : unchanged != null ? unchanged.identity() : Jackson.text(after.get(i)));
        }
        Set<String> known = new HashSet<>(wanted);
        List<String> old =
                items.stream().map(item -> identity(item, known, reader)).toList();
        int[] oldIndexes = ListDiff.match(old, wanted, known); // by new index; -1 if inserted or moved
        Map<String, Queue<Item>> unmatched = unmatched(old, oldIndexes);
        if (id == null && !edit.isPut && hasMove(wanted, oldIndexes, unmatched)) {
            int[] capped = CappedList.match(old, wanted, i -> old.contains(wanted.get(i)) && isMoved.test(i));
            if (capped != null) {
                oldIndexes = capped;
                unmatched.clear();
            }
        }
        Map<String, Integer> counts = new HashMap<>();
        // By new index: the stored element (null if inserted), and its position (null if inserted or moved).
        List<@Nullable Item> storedItems = new ArrayList<>();
        List<@Nullable Position> kept = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (int i = 0; i < oldIndexes.length; i++) {
            Item item = oldIndexes[i] >= 0
                    ? items.get(oldIndexes[i])
                    : unmatched.getOrDefault(wanted.get(i), new ArrayDeque<>(0)).poll();
            if (item == null && id != null && ids[i] == null) {
                String name = nameById(id, after.get(i));
                throw new IllegalArgumentException(Refusals.field(stored.path()) + " has "
                        + (name == null ? "no '" + id + "' at index " + i : "a repeated '" + id + "' at index " + i)
                        + "; allowed: a distinct @Id for each element");
            }
            storedItems.add(item);
            kept.add(oldIndexes[i] >= 0 ? items.get(oldIndexes[i]).position() : null);
            names.add(name(item, wanted.get(i), counts));
        }
        Position[] positions = Position.assign(kept, names, edit.millis);
        for (int i = 0; i < oldIndexes.length; i++) {
            Item item = storedItems.get(i);
            boolean isRenamed = item != null && !item.name().equals(names.get(i));
            StoredNode node = item == null || isRenamed ? stored.child(names.get(i)) : item.node();
            // An element with an id exists as long as its child "", in which the insert stores the position. A move
            // writes to the id field instead, so that it cannot bring back an element that was removed concurrently.
            if (item == null) {
                edit.set(id != null ? node.child("") : node, positions[i].toString());
            } else if (isRenamed || item.position().compareTo(positions[i]) != 0) {
                edit.set(item.id() != null ? node.child(item.id()) : node, positions[i].toString());
            }
            if ((item == null || ids[i] != null) && unchanged(after.get(i)) == null) {
                writer.write(item, item == null ? node : item.content(), wanted.get(i), after.get(i));
            }
        }
        Set<String> remaining = new HashSet<>(names);
        items.stream().filter(item -> !remaining.contains(item.name())).forEach(item -> edit.remove(item.node()));
        return storedItems.contains(null);
    }

    /**
     * Returns a stored element's identity. If the new list ({@code wanted}) lacks it, another version of the
     * application's class may have written the element, so the identity is computed as the caller would write it.
     */
    private String identity(Item item, Set<String> wanted, Function<Item, JsonNode> reader) {
        if (wanted.contains(item.identity())) {
            return item.identity();
        }
        JsonNode value = reader.apply(item);
        String name = id != null && id.equals(item.id()) ? StoredList.name(id, value) : null;
        return name != null && wanted.contains(name) ? name : Jackson.text(value);
    }

    private static boolean hasMove(List<String> wanted, int[] oldIndexes, Map<String, Queue<Item>> unmatched) {
        return !unmatched.isEmpty()
                && IntStream.range(0, oldIndexes.length)
                        .anyMatch(i -> oldIndexes[i] < 0 && unmatched.containsKey(wanted.get(i)));
    }

    /** Returns the elements that have moved or were removed, by identity. */
    private Map<String, Queue<Item>> unmatched(List<String> old, int[] oldIndexes) {
        BitSet matched = new BitSet();
        Arrays.stream(oldIndexes).filter(index -> index >= 0).forEach(matched::set);
        Map<String, Queue<Item>> unmatched = new LinkedHashMap<>();
        for (int i = matched.nextClearBit(0); i < old.size(); i = matched.nextClearBit(i + 1)) {
            unmatched.computeIfAbsent(old.get(i), same -> new ArrayDeque<>(1)).add(items.get(i));
        }
        return unmatched;
    }

    /**
     * Returns an element's node name. Equal values get a suffix: an update adds a random tag, so that concurrent
     * inserts stay distinct, whereas a put (which replaces the value) numbers them, so that equal puts agree.
     */
    private String name(@Nullable Item item, String identity, Map<String, Integer> counts) {
        if (item == null) {
            return id != null ? identity : StoredList.claimNextName(identity, edit.tag(), counts);
        }
        boolean isTagged = item.name().indexOf('.', item.identity().length()) >= 0; // inserted by an update
        return edit.isPut && id == null && !isTagged
                ? StoredList.claimNextName(item.identity(), "", counts)
                : item.name();
    }
}
