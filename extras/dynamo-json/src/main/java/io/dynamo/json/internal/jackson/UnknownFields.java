package io.dynamo.json.internal.jackson;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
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
 * Carries the fields that a class does not declare from a stored value into the value that replaces it, so that an old
 * release does not erase what a new one has added.
 *
 * <p>The members of objects correspond by name, and the elements of arrays by their known content. An edited element has
 * no counterpart, and is never guessed: it would pass its fields to another one.
 */
public final class UnknownFields {
    /** Reports the fields that Jackson skips. */
    static final DeserializationProblemHandler HANDLER = new DeserializationProblemHandler() {
        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context, JsonParser in, ValueDeserializer<?> reader, Object owner, String name) {
            Class<?> type = owner instanceof Class<?> given ? given : owner.getClass();
            // Records ignores the other annotations of a record.
            JsonIgnoreProperties removed = type.getAnnotation(JsonIgnoreProperties.class);
            if (removed == null || !List.of(removed.value()).contains(name)) {
                Reading.noteAltered(context);
                if (context.getAttribute(Found.class) instanceof Found found) {
                    found.fields.add(Map.entry(type, name));
                }
            }
            return false;
        }
    };

    /** The unknown fields of one read, with their classes. */
    private record Found(Set<Map.Entry<Class<?>, String>> fields) {}

    private final String field;
    private final Set<String> names = new TreeSet<>();

    private UnknownFields(String field, Found found) {
        this.field = field;
        found.fields.forEach(each -> names.add(each.getValue()));
    }

    /**
     * Returns {@code updated} with the unknown fields of {@code stored}; null if there are none.
     *
     * @param field names the value in an error
     * @throws IllegalStateException if the update may have edited an element that has such a field
     */
    public static byte @Nullable [] keep(JsonMapper mapper, JavaType type, String field, byte[] stored, byte[] updated) {
        Found inStored = new Found(new HashSet<>(0));
        Object value = read(mapper, type, stored, inStored);
        if (inStored.fields.isEmpty()) {
            return null;
        }
        UnknownFields unknown = new UnknownFields(field, inStored);
        JsonNode known = mapper.readTree(mapper.writeValueAsBytes(Jackson.tree(mapper, type, value)));
        JsonNode wanted = Jackson.tree(mapper, type, mapper.readValue(updated, type));
        while (true) {
            JsonNode merged = unknown.merge(mapper.readTree(stored), known, mapper.readTree(updated));
            byte[] kept = mapper.writeValueAsBytes(merged);
            Found inKept = new Found(new HashSet<>());
            if (!Jackson.hasSameText(wanted, Jackson.tree(mapper, type, read(mapper, type, kept, inKept)))) {
                throw unknown.refusal();
            }
            // An object that was replaced by one of another class does not inherit its fields.
            inKept.fields.removeAll(inStored.fields);
            if (!unknown.names.removeAll(inKept.fields.stream().map(Map.Entry::getValue).toList())) {
                return kept;
            }
        }
    }

    private static @Nullable Object read(JsonMapper mapper, JavaType type, byte[] json, Found found) {
        return mapper.readerFor(type).withAttribute(Found.class, found).readValue(json);
    }

    /** Adds to {@code updated}, in place, what {@code stored} has and its round trip {@code known} lacks. */
    private JsonNode merge(JsonNode stored, JsonNode known, JsonNode updated) {
        if (updated instanceof ObjectNode object && stored.isObject() && known.isObject()) {
            stored.forEachEntry((name, member) -> {
                if (known.has(name) && object.has(name)) {
                    object.set(name, merge(member, known.get(name), object.get(name)));
                } else if (!known.has(name) && names.contains(name)) {
                    object.putIfAbsent(name, member);
                }
            });
        } else if (updated instanceof ArrayNode array && stored.isArray() && hasUnknown(stored, known)) {
            if (stored.size() != known.size()) {
                throw refusal();
            }
            mergeElements(stored, known, array);
        }
        return updated;
    }

    private void mergeElements(JsonNode stored, JsonNode known, ArrayNode updated) {
        Map<String, Queue<Integer>> unmatched = new HashMap<>();
        for (int i = 0; i < known.size(); i++) {
            unmatched.computeIfAbsent(Jackson.text(known.get(i)), text -> new ArrayDeque<>(1)).add(i);
        }
        BitSet dropped = new BitSet();
        dropped.set(0, known.size());
        BitSet added = new BitSet();
        for (int i = 0; i < updated.size(); i++) {
            Integer index = unmatched.getOrDefault(Jackson.text(updated.get(i)), new ArrayDeque<>(0)).poll();
            if (index == null) {
                added.set(i);
            } else {
                dropped.clear(index);
                updated.set(i, stored.get(index));
            }
        }
        boolean dropsUnknown = dropped.stream().anyMatch(i -> hasUnknown(stored.get(i), known.get(i)));
        if (dropsUnknown && !added.isEmpty() && !isCapped(known, dropped, updated, added)) {
            throw refusal();
        }
    }

    /**
     * Returns whether an update has added elements at one end of a list, and dropped unrelated ones at the other. They are
     * related if they share a value, such as an id, that none of the remaining elements has.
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
        IntStream.range(0, known.size()).filter(i -> !dropped.get(i)).forEach(i -> known.get(i).properties().forEach(distinctive::remove));
        return added.stream().allMatch(i -> updated.get(i).propertyStream().noneMatch(distinctive::contains));
    }

    /** A null says no more than a missing field. */
    private boolean hasUnknown(JsonNode stored, JsonNode known) {
        if (stored.isArray()) {
            return IntStream.range(0, stored.size()).anyMatch(i -> hasUnknown(stored.get(i), known.path(i)));
        }
        return stored.propertyStream()
                .anyMatch(member -> (names.contains(member.getKey()) && !known.has(member.getKey()) && !member.getValue().isNull())
                        || hasUnknown(member.getValue(), known.path(member.getKey())));
    }

    private IllegalStateException refusal() {
        return Refusals.erasesUnknown(field, names.toString());
    }
}
