package io.dynamo.json.internal.jackson;

import io.dynamo.json.internal.jackson.Trial.Outcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/**
 * Finds the stored fields that a class drops, even if Jackson does not report them because they went to a setter or to
 * the class's own deserializer. The class reads the same whether such a field is missing or has another value.
 */
final class DiscardedFields {
    /**
     * Names the stored fields that are probably of one class, and are tested together. One class may read a name that
     * another one discards.
     *
     * @param written the fields that the class writes
     */
    private record Group(String name, Set<String> written) {}

    /** A stored field that its class does not write. */
    private record Lost(ObjectNode owner, Group group, JsonNode value) {}

    private final List<Lost> lost = new ArrayList<>();
    private final Trial trial;

    private DiscardedFields(Trial trial) {
        this.trial = trial;
    }

    /** Returns the names of the discarded fields, each with the sets of fields that its owners write. */
    static Map<String, Set<Set<String>>> find(Trial trial) {
        DiscardedFields found = new DiscardedFields(trial);
        found.collect(trial.stored, trial.known);
        Map<String, Set<Set<String>>> discarded = new LinkedHashMap<>();
        found.unread(found.lost)
                .forEach(field -> discarded
                        .computeIfAbsent(field.group.name, _ -> new HashSet<>())
                        .add(field.group.written));
        return discarded;
    }

    private void collect(JsonNode part, JsonNode known) {
        if (part.isArray()) {
            IntStream.range(0, part.size()).forEach(i -> collect(part.get(i), known.path(i)));
        } else if (part instanceof ObjectNode object && known.isObject()) {
            Set<String> written = namesOf(known);
            object.forEachEntry((name, member) -> {
                collect(member, known.path(name));
                if (!known.has(name) && !member.isNull()) {
                    lost.add(new Lost(object, new Group(name, written), member));
                }
            });
        }
    }

    /** Returns the fields of an object. Its type name is left out, because that depends on where it is stored. */
    static Set<String> namesOf(JsonNode written) {
        Set<String> names = new HashSet<>(written.propertyNames());
        names.remove("@type");
        return names;
    }

    /** Returns the fields of the unread groups. Each test reads the whole value and few fail, so it bisects. */
    private List<Lost> unread(List<Lost> fields) {
        if (fields.isEmpty() || areUnread(fields)) {
            return new ArrayList<>(fields);
        }
        List<Group> groups = fields.stream().map(Lost::group).distinct().toList();
        List<Lost> passed = new ArrayList<>();
        if (groups.size() > 1) {
            Set<Group> half = new HashSet<>(groups.subList(0, groups.size() / 2));
            fields.stream()
                    .collect(Collectors.partitioningBy(field -> half.contains(field.group)))
                    .values()
                    .forEach(part -> passed.addAll(unread(part)));
        }
        return passed;
    }

    /**
     * A field that is read may hold its default, so that only another value shows it. If its type rejects the other
     * value, null must do, but that says the same as an empty collection.
     */
    private boolean areUnread(List<Lost> fields) {
        if (read(fields, field -> field.owner.remove(field.group.name)) != Outcome.SAME) {
            return false;
        }
        return switch (read(fields, field -> field.owner.set(field.group.name, other(field.value)))) {
            case SAME -> true;
            case DIFFERENT -> false;
            case REJECTED ->
                fields.stream().noneMatch(field -> field.value.isContainer() && field.value.isEmpty())
                        && read(fields, field -> field.owner.putNull(field.group.name)) == Outcome.SAME;
        };
    }

    /** Returns a different value of the same JSON type. */
    private static JsonNode other(JsonNode value) {
        if (value.isString()) {
            return Jackson.NODES.stringNode(value.stringValue() + "1");
        } else if (value.isArray()) {
            return Jackson.NODES.arrayNode().addAll((ArrayNode) value).add(1);
        } else if (value instanceof ObjectNode object) {
            return Jackson.NODES.objectNode().setAll(object).put(Trial.PROBE, 1);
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
    private Outcome read(List<Lost> fields, Consumer<Lost> alteration) {
        IdentityHashMap<ObjectNode, ObjectNode> originals = new IdentityHashMap<>();
        for (Lost field : fields) {
            originals.computeIfAbsent(
                    field.owner, owner -> Jackson.NODES.objectNode().setAll(owner));
            alteration.accept(field);
        }
        Outcome outcome = trial.read();
        originals.forEach((owner, original) -> owner.removeAll().setAll(original));
        return outcome;
    }
}
