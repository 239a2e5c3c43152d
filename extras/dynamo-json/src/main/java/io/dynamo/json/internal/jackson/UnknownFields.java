package io.dynamo.json.internal.jackson;

import static io.dynamo.json.internal.jackson.ExactTrees.parse;
import static io.dynamo.json.internal.jackson.ExactTrees.written;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Carries the fields and enum constants that a class does not know from a stored value into the value that replaces it, so that an old
 * release does not erase what a new one has added.
 *
 * <p>The members of objects correspond by name, and the elements of arrays by their known content. An edited element
 * has no counterpart, and is never guessed: it would pass its fields to another one. Likewise, an edited {@code @Whole}
 * object cannot be told from its replacement. So these updates are refused, as is one that moves an object
 * away from its fields.
 */
public final class UnknownFields {
    /** Reports the fields that Jackson skips. */
    static final DeserializationProblemHandler HANDLER = new DeserializationProblemHandler() {
        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context, JsonParser in, ValueDeserializer<?> reader, Object owner, String name) {
            Class<?> type = owner instanceof Class<?> given ? given : owner.getClass();
            if (!Members.removedFields(type).contains(name)) {
                Optional.ofNullable(Reading.of(context)).ifPresent(Reading::noteUnknownField);
                if (context.getAttribute(Found.class) instanceof Found found) {
                    found.fields.add(Map.entry(type, name));
                }
            }
            in.skipChildren();
            return true;
        }
    };

    /**
     * What one read has met.
     *
     * @param fields the unknown fields, with their classes
     * @param constants the texts of the unknown enum constants and type names
     * @param mayBeKeys those that may also occur as the keys of a map, or of a wrapper object
     * @param skipped the texts of the {@link SkippedValues}
     * @param forms how often each constant was read from each unknown text, or from its own name (the empty text)
     */
    private record Found(
            Set<Map.Entry<Class<?>, String>> fields,
            Set<String> constants,
            Set<String> mayBeKeys,
            Set<String> skipped,
            Map<Object, Map<String, Integer>> forms) {
        Found() {
            this(new HashSet<>(0), new HashSet<>(0), new HashSet<>(0), new HashSet<>(0), new HashMap<>(0));
        }

        boolean isEmpty() {
            return fields.isEmpty() && constants.isEmpty() && skipped.isEmpty();
        }

        Set<String> names() {
            return fields.stream().map(Map.Entry::getValue).collect(Collectors.toSet());
        }
    }

    /** Where a value is stored. */
    private enum Place {
        /** It is the value of a key, whose objects are identified by their place, unless they are {@code @Whole}. */
        KEY,
        /** It is one indivisible value. */
        WHOLE,
        /** It is a list or set whose elements are written one by one. */
        ELEMENTS
    }

    private final String field;
    private final Set<String> names = new TreeSet<>();
    private final Set<String> constants;
    private final Set<String> mayBeKeys;
    private final Set<String> skipped;
    /** The names that a class writes, but does not read. */
    private final Set<String> readOnly;
    /** The names that an object has passed on to one of another class. */
    private final Set<String> misplaced = new HashSet<>();

    /**
     * Whole JSON does not show whether an element has moved from one end of a list to the other, or an equal one is
     * new.
     */
    private boolean refusesRotations;
    /** Whether the last merge has given unknown content to an object that may have replaced its owner. */
    private boolean isInherited;

    private UnknownFields(String field, Found found, Set<String> readOnly) {
        this.field = field;
        this.readOnly = readOnly;
        this.constants = found.constants;
        this.mayBeKeys = found.mayBeKeys;
        this.skipped = found.skipped;
        names.addAll(found.names());
    }

    /** Returns whether a read belongs to an update. */
    static boolean isObserved(DeserializationContext context) {
        return Reading.of(context) != null || context.getAttribute(Found.class) != null;
    }

    /** Notes an enum constant that was read, with its stored text if it would be written as another one. */
    static void noteConstant(DeserializationContext context, @Nullable Object value, @Nullable String unknownText) {
        if (unknownText != null) {
            Optional.ofNullable(Reading.of(context)).ifPresent(Reading::noteUnknownField);
        }
        if (context.getAttribute(Found.class) instanceof Found found) {
            if (unknownText != null) {
                found.constants.add(unknownText);
                found.mayBeKeys.add(unknownText);
            }
            if (value != null) {
                found.forms
                        .computeIfAbsent(value, constant -> new HashMap<>(2))
                        .merge(unknownText == null ? "" : unknownText, 1, Integer::sum);
            }
        }
    }

    /**
     * Returns {@code updated} with the unknown fields of {@code stored}; null if there are none.
     *
     * @param field names the value in an error
     * @throws IllegalStateException if the update may have edited an element, or replaced an object, that has such a field
     */
    public static byte @Nullable [] keep(
            JsonMapper mapper, JavaType type, String field, byte[] stored, byte[] updated) {
        return keep(mapper, type, field, stored, updated, Place.WHOLE);
    }

    /** Like {@link #keep}, but the objects outside {@code @Whole} parts may change. */
    static byte @Nullable [] keepInValueOfKey(
            JsonMapper mapper, JavaType type, String field, byte[] stored, byte[] updated) {
        return keep(mapper, type, field, stored, updated, Place.KEY);
    }

    /**
     * Checks a list or set whose elements are written one by one, so that the unchanged ones stay as they are stored.
     *
     * @throws IllegalStateException if the update may have edited an element that has unknown fields
     */
    public static void checkElements(JsonMapper mapper, JavaType element, String field, byte[] stored, byte[] updated) {
        JavaType list = mapper.getTypeFactory().constructCollectionType(List.class, element);
        var unused = keep(mapper, list, field, stored, updated, Place.ELEMENTS);
    }

    private static byte @Nullable [] keep(
            JsonMapper mapper, JavaType type, String field, byte[] stored, byte[] updated, Place place) {
        Found inStored = new Found();
        Object value = readStored(mapper, type, stored, inStored);
        if (inStored.isEmpty()) {
            return null;
        }
        JsonNode known = written(mapper, type, value);
        UnknownFields unknown = new UnknownFields(field, inStored, readOnlyFields(mapper, type, known));
        unknown.refusesRotations = place != Place.ELEMENTS;
        Found inUpdated = new Found();
        Object next = read(mapper, type, updated, inUpdated);
        JsonNode wanted = written(mapper, type, next);
        Part root = Part.of(mapper, /* isWhole= */ place != Place.KEY, value, next);
        while (true) {
            unknown.isInherited = false;
            JsonNode merged = unknown.merge(parse(mapper, stored), known, parse(mapper, updated), root);
            byte[] kept = mapper.writeValueAsBytes(merged);
            Found inKept = new Found();
            if (!wanted.equals(written(mapper, type, read(mapper, type, kept, inKept)))) {
                throw unknown.refusal();
            }
            inKept.fields.removeAll(inStored.fields);
            inKept.fields.removeAll(inUpdated.fields);
            if (inKept.fields.isEmpty()) {
                if (unknown.isInherited) {
                    throw unknown.refusal();
                }
                unknown.checkMoves(parse(mapper, stored), known, merged, wanted);
                unknown.checkConstants(parse(mapper, stored), known, inStored, inKept);
                return kept;
            }
            if (!unknown.misplaced.addAll(inKept.names())) {
                throw unknown.refusal();
            }
        }
    }

    /**
     * Checks a value that was written in parts.
     *
     * @throws IllegalStateException if an object has moved to another part, and left its unknown content behind
     */
    public static void checkMoves(JsonMapper mapper, JavaType type, String field, byte[] stored, byte[] written) {
        Found found = new Found();
        Object value = readStored(mapper, type, stored, found);
        if (!found.isEmpty()) {
            Found after = new Found();
            JsonNode knownAfter = written(mapper, type, read(mapper, type, written, after));
            JsonNode known = written(mapper, type, value);
            UnknownFields unknown = new UnknownFields(field, found, readOnlyFields(mapper, type, known));
            unknown.checkConstants(parse(mapper, stored), known, found, after);
            unknown.checkMoves(parse(mapper, stored), known, parse(mapper, written), knownAfter);
        }
    }

    /** Refuses a change after which the constant that an unknown one is read as occurs in its stead. */
    private void checkConstants(JsonNode stored, JsonNode known, Found before, Found after) {
        if (!hasUnknown(stored, known)) {
            return; // A field or key may have its own form of a known constant, such as the ordinal.
        }
        before.forms.forEach((constant, counts) -> {
            Map<String, Integer> gains = new HashMap<>(after.forms.getOrDefault(constant, Map.of()));
            counts.forEach((form, count) -> gains.merge(form, -count, Integer::sum));
            if (isReplaced(gains)) {
                throw Refusals.erasesConstant(field);
            }
        });
    }

    /** Returns whether a form with unknown content has become rarer, and another one more frequent. */
    private static boolean isReplaced(Map<String, Integer> gains) {
        boolean isLost = gains.entrySet().stream()
                .anyMatch(form -> form.getValue() < 0 && !form.getKey().isEmpty());
        return isLost && gains.values().stream().anyMatch(gain -> gain > 0);
    }

    /** Refuses a change after which the known content of an object occurs with other unknown fields instead. */
    private void checkMoves(JsonNode stored, JsonNode known, JsonNode kept, JsonNode knownAfter) {
        Map<String, Map<String, Integer>> gains = new HashMap<>();
        countForms(stored, known, -1, gains);
        countForms(kept, knownAfter, 1, gains);
        if (gains.values().stream().anyMatch(UnknownFields::isReplaced)) {
            throw refusal();
        }
    }

    /** Counts the objects by their known content, and by their own unknown fields. */
    private void countForms(JsonNode stored, JsonNode known, int sign, Map<String, Map<String, Integer>> counts) {
        if (!skipped.isEmpty() && (known.isNull() || known.isArray())) {
            counts.computeIfAbsent(Jackson.text(known), _ -> new HashMap<>(2))
                    .merge(isSkipped(stored, known) ? Jackson.text(stored) : "", sign, Integer::sum);
        }
        if (stored.isArray()) {
            IntStream.range(0, stored.size()).forEach(i -> countForms(stored.get(i), known.path(i), sign, counts));
        } else if (stored.isObject() && known.isObject()) {
            ObjectNode unknown = Jackson.NODES.objectNode();
            stored.forEachEntry((name, member) -> {
                countForms(member, known.path(name), sign, counts);
                if (isUnknown(name, member, known)) {
                    unknown.set(name, member);
                }
            });
            counts.computeIfAbsent(Jackson.text(known), text -> new HashMap<>(2))
                    .merge(unknown.isEmpty() ? "" : Jackson.text(unknown), sign, Integer::sum);
        }
    }

    private static @Nullable Object read(JsonMapper mapper, JavaType type, byte[] json, Found found) {
        return mapper.readerFor(type).withAttribute(Found.class, found).readValue(json);
    }

    private static Set<String> readOnlyFields(JsonMapper mapper, JavaType type, JsonNode known) {
        Found found = new Found();
        var unused = read(mapper, type, mapper.writeValueAsBytes(known), found);
        return found.names();
    }

    /** Also finds the {@link DiscardedFields}, whose classes are unknown. */
    @SuppressWarnings("ReferenceEquality")
    private static @Nullable Object readStored(JsonMapper mapper, JavaType type, byte[] json, Found found) {
        Object value = read(mapper, type, json, found);
        Snapshotter parts = new Snapshotter(/* isCodec= */ mapper != Jackson.MAPPER);
        parts.take(value);
        boolean mayReadNull = parts.mayReadNull() || (type.isContainerType() && LenientClasses.mayReadNull(type));
        if (mayReadNull || !parts.isExact()) {
            JsonNode known = written(mapper, type, value);
            JsonNode stored = parse(mapper, json);
            found.skipped.addAll(SkippedValues.find(mapper.readerFor(type), json, stored, known, mayReadNull));
            Function<JsonNode, Optional<Set<String>>> reread = altered -> reread(mapper, type, altered, json, known);
            for (var name : UnknownTypeNames.find(
                    stored, known, altered -> reread.apply(altered).isPresent())) {

                found.constants.add(name.text());
                if (name.isKey()) {
                    found.mayBeKeys.add(name.text());
                }
            }
            Map<String, Set<Set<String>>> discarded = DiscardedFields.find(stored, known, reread);
            parts.withRemovedFields().forEach(owner -> dropRemoved(mapper, owner, discarded));
            discarded.keySet().forEach(name -> found.fields.add(Map.entry(Object.class, name)));
        }
        return value;
    }

    /** Drops the fields that an object's class lists as removed. It recognizes that class by the fields it writes. */
    private static void dropRemoved(JsonMapper mapper, Object owner, Map<String, Set<Set<String>>> discarded) {
        for (String name : Members.removedFields(owner.getClass())) {
            discarded.computeIfPresent(name, (same, owners) -> {
                owners.remove(DiscardedFields.namesOf(mapper.valueToTree(owner)));
                return owners.isEmpty() ? null : owners;
            });
        }
    }

    /** Returns the unknown fields of an altered value; empty unless it is read as the stored one is. */
    private static Optional<Set<String>> reread(
            JsonMapper mapper, JavaType type, JsonNode altered, byte[] stored, JsonNode known) {
        Found found = new Found();
        try {
            JsonNode result = written(mapper, type, read(mapper, type, mapper.writeValueAsBytes(altered), found));
            boolean isSame = known.equals(result)
                    || hasStableParts(result, known, written(mapper, type, mapper.readValue(stored, type)));
            return isSame ? Optional.of(found.names()) : Optional.empty();
        } catch (RuntimeException rejected) {
            return Optional.empty(); // The application's deserializer may throw anything.
        }
    }

    /** Returns whether a value has the parts on which two reads agree. A random default is not among those. */
    private static boolean hasStableParts(JsonNode value, JsonNode first, JsonNode second) {
        if (!first.isContainer()) {
            return first.equals(value) || !first.equals(second);
        }
        return value.size() == first.size()
                && (first.isArray()
                        ? IntStream.range(0, first.size())
                                .allMatch(i -> hasStableParts(value.path(i), first.get(i), second.path(i)))
                        : first.propertyNames().stream()
                                .allMatch(
                                        name -> hasStableParts(value.path(name), first.get(name), second.path(name))));
    }

    /** Adds to {@code updated}, in place, what {@code stored} has and its round trip {@code known} lacks. */
    private JsonNode merge(JsonNode stored, JsonNode known, JsonNode updated, Part part) {
        if (updated.equals(known) && (isUnknownConstant(stored, known) || isSkipped(stored, known))) {
            return stored;
        } else if (updated instanceof ObjectNode object && stored.isObject() && known.isObject()) {
            boolean mayBeOtherClass = !Set.copyOf(known.propertyNames()).equals(Set.copyOf(object.propertyNames()))
                    || !known.path("@type").equals(object.path("@type"));
            JsonNode successor = part.isWhole() && !object.equals(known) ? object.deepCopy() : null;
            stored.forEachEntry((storedName, member) -> {
                String name = known.has(storedName) ? storedName : part.normalize(storedName);
                if (known.has(name)
                        && isUnknown(name, member, known)
                        && known.get(name).equals(object.get(name))) {
                    object.set(name, member); // read-only: the class writes it, but has not read it
                } else if (known.has(name) && object.has(name)) {
                    object.set(name, merge(member, known.get(name), object.get(name), part.member(name)));
                } else if (!known.has(name) && mayBeKeys.contains(name)) {
                    throw refusal(); // a map key, which the class knows under another name
                } else if (!known.has(name)
                        && (names.contains(name) || isUnknownConstant(member, known.path(name)))
                        && !(mayBeOtherClass && misplaced.contains(name))) {
                    object.putIfAbsent(name, member);
                }
            });
            isInherited |= successor != null && inherits(part, successor, object);
        } else if (updated instanceof ArrayNode array && stored.isArray() && hasUnknown(stored, known)) {
            if (stored.size() != known.size()) {
                throw refusal();
            }
            mergeElements(stored, known, array);
        }
        return updated;
    }

    /** Returns whether the merge has added unknown content to a changed object. The entries of a map are independent. */
    private boolean inherits(Part part, JsonNode successor, JsonNode merged) {
        return part.isMap()
                ? merged.propertyStream().anyMatch(member -> isUnknown(member.getKey(), member.getValue(), successor))
                : hasUnknown(merged, successor);
    }

    private void mergeElements(JsonNode stored, JsonNode known, ArrayNode updated) {
        Map<String, Queue<Integer>> unmatched = new HashMap<>();
        for (int i = 0; i < known.size(); i++) {
            unmatched
                    .computeIfAbsent(Jackson.text(known.get(i)), text -> new ArrayDeque<>(1))
                    .add(i);
        }
        BitSet dropped = new BitSet();
        dropped.set(0, known.size());
        BitSet added = new BitSet();
        boolean isRotation = refusesRotations && isRotation(known, updated);
        for (int i = 0; i < updated.size(); i++) {
            Integer index = unmatched
                    .getOrDefault(Jackson.text(updated.get(i)), new ArrayDeque<>(0))
                    .poll();
            if (index == null) {
                added.set(i);
            } else {
                dropped.clear(index);
                updated.set(i, stored.get(index));
            }
        }
        // If only some of several equal elements are left, nobody knows which.
        Map<String, JsonNode> droppedForms = new HashMap<>();
        dropped.stream().forEach(i -> droppedForms.put(Jackson.text(known.get(i)), stored.get(i)));
        for (int i = dropped.nextClearBit(0); i < known.size(); i = dropped.nextClearBit(i + 1)) {
            JsonNode twin = droppedForms.get(Jackson.text(known.get(i)));
            if (twin != null
                    && !twin.equals(stored.get(i))
                    && (hasUnknown(twin, known.get(i)) || hasUnknown(stored.get(i), known.get(i)))) {
                throw refusal(stored);
            }
        }
        boolean dropsUnknown = dropped.stream().anyMatch(i -> hasUnknown(stored.get(i), known.get(i)));
        if (isRotation || (dropsUnknown && !added.isEmpty() && !isCapped(known, dropped, updated, added))) {
            throw refusal(stored);
        }
    }

    private static boolean isRotation(JsonNode known, JsonNode updated) {
        int size = known.size();
        return size == updated.size()
                && !known.equals(updated)
                && IntStream.of(1, size - 1)
                        .anyMatch(shift -> IntStream.range(0, size)
                                .allMatch(i -> known.get((i + shift) % size).equals(updated.get(i))));
    }

    /**
     * Returns whether an update has added elements at one end of a list, and dropped unrelated ones at the other. They
     * are related if they share a value, such as an id, that none of the remaining elements has.
     */
    private static boolean isCapped(JsonNode known, BitSet dropped, JsonNode updated, BitSet added) {
        int kept = known.size() - dropped.cardinality();
        boolean isAppend = dropped.length() == dropped.cardinality() && added.nextSetBit(0) == kept;
        boolean isPrepend = added.length() == added.cardinality() && dropped.nextSetBit(0) == kept;
        if (kept == 0 || !(isAppend || isPrepend)) {
            return false;
        }
        Set<Map.Entry<String, JsonNode>> distinctive = new HashSet<>();
        dropped.stream().forEach(i -> distinctive.addAll(known.get(i).properties()));
        IntStream.range(0, known.size())
                .filter(i -> !dropped.get(i))
                .forEach(i -> known.get(i).properties().forEach(distinctive::remove));
        return added.stream().allMatch(i -> updated.get(i).propertyStream().noneMatch(distinctive::contains));
    }

    /** A null says no more than a missing field. */
    private boolean isUnknown(String name, JsonNode member, JsonNode knownOwner) {
        return !member.isNull()
                && (knownOwner.has(name)
                        ? readOnly.contains(name) && !member.equals(knownOwner.get(name))
                        : names.contains(name) || mayBeKeys.contains(name));
    }

    private boolean isUnknownConstant(JsonNode stored, JsonNode known) {
        return !constants.isEmpty()
                && stored.isValueNode()
                && !stored.equals(known)
                && constants.contains(stored.isString() ? stored.stringValue() : Jackson.text(stored));
    }

    private boolean isSkipped(JsonNode stored, JsonNode known) {
        return !skipped.isEmpty() && stored.size() > known.size() && skipped.contains(Jackson.text(stored));
    }

    private boolean hasUnknown(JsonNode stored, JsonNode known) {
        if (isSkipped(stored, known)) {
            return true;
        } else if (stored.isArray()) {
            return IntStream.range(0, stored.size()).anyMatch(i -> hasUnknown(stored.get(i), known.path(i)));
        }
        return isUnknownConstant(stored, known)
                || stored.propertyStream()
                        .anyMatch(member -> isUnknown(member.getKey(), member.getValue(), known)
                                || hasUnknown(member.getValue(), known.path(member.getKey())));
    }

    /** Names only the fields that occur in one part, because the advice would erase the others too. */
    private IllegalStateException refusal(JsonNode part) {
        names.removeIf(name -> part.findValue(name) == null);
        return refusal();
    }

    private IllegalStateException refusal() {
        if (names.isEmpty() && !skipped.isEmpty()) {
            return Refusals.erasesSkipped(field);
        }
        return names.isEmpty() && !constants.isEmpty()
                ? Refusals.erasesConstant(field)
                : Refusals.erasesUnknown(field, names.toString());
    }
}
