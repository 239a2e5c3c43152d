package io.dynamo.json.internal.jackson;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/**
 * Finds the stored fields that a class drops without Jackson's reporting them, as its own deserializer or a {@code
 * JsonAnySetter} may. It reads altered copies of the stored value: such a class also drops a made-up field, and reads
 * the same whether the fields that it does not know are missing or have other values.
 */
final class DiscardedFields {
    /** Starts the name of a made-up field. */
    static final String PROBE = "\0probe";

    /**
     * Names the stored objects that are probably of one class, and are tested together.
     *
     * @param written the fields that the class writes
     * @param lost the stored fields that it does not write
     */
    private record Form(Set<String> written, List<String> lost) {}

    /** A stored field that its class does not write. A {@code form} is the index of its owner's {@link Form}. */
    private record Lost(ObjectNode owner, String name, JsonNode value, int form) {}

    private final Map<Form, Integer> forms = new LinkedHashMap<>();
    private final List<Lost> lost = new ArrayList<>();

    private final JsonNode stored;
    private final Function<JsonNode, Optional<Set<String>>> reread;

    private DiscardedFields(JsonNode stored, Function<JsonNode, Optional<Set<String>>> reread) {
        this.stored = stored;
        this.reread = reread;
    }

    /**
     * Returns the names of the discarded fields, each with the sets of fields that its owners write.
     *
     * @param known the stored value after a round trip through its class
     * @param reread returns the unknown fields that Jackson reports in a value; empty unless it has that round trip too
     */
    static Map<String, Set<Set<String>>> find(
            JsonNode stored, JsonNode known, Function<JsonNode, Optional<Set<String>>> reread) {
        DiscardedFields found = new DiscardedFields(stored, reread);
        found.collect(stored, known);
        Set<String> reported = new HashSet<>();
        List<Lost> candidates = passing(
                found.lost,
                Lost::form,
                fields -> found.read(fields, (owner, field) -> owner.set(PROBE + field.form, field.value))
                        .map(reported::addAll)
                        .isPresent());
        candidates.removeIf(field -> reported.contains(PROBE + field.form));
        List<Form> forms = List.copyOf(found.forms.keySet());
        Map<String, Set<Set<String>>> discarded = new LinkedHashMap<>();
        // One class may read a name that another one discards.
        passing(candidates, field -> List.of(field.name, forms.get(field.form).written), found::areUnread)
                .forEach(field -> discarded
                        .computeIfAbsent(field.name, name -> new HashSet<>())
                        .add(forms.get(field.form).written));
        return discarded;
    }

    private void collect(JsonNode part, JsonNode known) {
        if (part.isArray()) {
            IntStream.range(0, part.size()).forEach(i -> collect(part.get(i), known.path(i)));
        } else if (part instanceof ObjectNode object && known.isObject()) {
            List<String> names = new ArrayList<>(0);
            object.forEachEntry((name, member) -> {
                collect(member, known.path(name));
                if (!known.has(name) && !member.isNull()) {
                    names.add(name);
                }
            });
            if (!names.isEmpty()) {
                int form = forms.computeIfAbsent(new Form(namesOf(known), names), added -> forms.size());
                names.forEach(name -> lost.add(new Lost(object, name, object.get(name), form)));
            }
        }
    }

    /** Returns the fields of an object. Its type name is left out, because that depends on where it is stored. */
    static Set<String> namesOf(JsonNode written) {
        Set<String> names = new HashSet<>(written.propertyNames());
        names.remove("@type");
        return names;
    }

    /** Returns the fields whose group passes a test. Each test reads the whole value and few fail, so it bisects. */
    private static List<Lost> passing(List<Lost> fields, Function<Lost, Object> group, Predicate<List<Lost>> test) {
        if (fields.isEmpty() || test.test(fields)) {
            return new ArrayList<>(fields);
        }
        List<Object> groups = fields.stream().map(group).distinct().toList();
        List<Lost> passed = new ArrayList<>();
        if (groups.size() > 1) {
            Set<Object> half = new HashSet<>(groups.subList(0, groups.size() / 2));
            fields.stream()
                    .collect(Collectors.partitioningBy(field -> half.contains(group.apply(field))))
                    .values()
                    .forEach(part -> passed.addAll(passing(part, group, test)));
        }
        return passed;
    }

    /**
     * A field that is read may hold its default, so that only another value shows it. That shows nothing if the class
     * rejects the other value in a made-up field too.
     */
    private boolean areUnread(List<Lost> fields) {
        return read(fields, (owner, field) -> owner.remove(field.name)).isPresent()
                && (read(fields, (owner, field) -> owner.set(field.name, other(field.value)))
                                .isPresent()
                        || read(fields, (owner, field) -> owner.set(PROBE + field.name, other(field.value)))
                                .isEmpty());
    }

    /** Returns a different value of the same JSON type. */
    private static JsonNode other(JsonNode value) {
        if (value.isString()) {
            return Jackson.NODES.stringNode(value.stringValue() + "1");
        } else if (value.isArray()) {
            return Jackson.NODES.arrayNode().addAll((ArrayNode) value).add(1);
        } else if (value instanceof ObjectNode object) {
            return Jackson.NODES.objectNode().setAll(object).put(PROBE, 1);
        }
        String text = switch (Jackson.text(value)) {
            case "true" -> "false";
            case "false" -> "true";
            case "97", "97.0" -> "98";
            default -> "97";
        };
        return Jackson.NODES.rawValueNode(new RawValue(text));
    }

    /** Alters the owners of some fields in place, reads the whole value, and restores them. */
    private Optional<Set<String>> read(List<Lost> fields, BiConsumer<ObjectNode, Lost> alteration) {
        IdentityHashMap<ObjectNode, ObjectNode> originals = new IdentityHashMap<>();
        for (Lost field : fields) {
            originals.computeIfAbsent(
                    field.owner, owner -> Jackson.NODES.objectNode().setAll(owner));
            alteration.accept(field.owner, field);
        }
        Optional<Set<String>> reported = reread.apply(stored);
        originals.forEach((owner, original) -> owner.removeAll().setAll(original));
        return reported;
    }
}
