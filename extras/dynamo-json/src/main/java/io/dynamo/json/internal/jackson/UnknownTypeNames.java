package io.dynamo.json.internal.jackson;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds the stored type names that Jackson reads as a {@code defaultImpl}, which it does not report. Such a name is
 * written back as another one, and a made-up name in its place makes no difference.
 */
final class UnknownTypeNames {
    /**
     * A stored text that is written back as another one.
     *
     * @param isKey whether it is the name of a wrapper's member
     * @param replace puts another text in its place
     */
    record Site(String text, boolean isKey, Consumer<String> replace) {}

    /** By the name of the member that holds them. Those of one name are tested together. */
    private final Map<String, List<Site>> sites = new LinkedHashMap<>();

    private UnknownTypeNames() {}

    /**
     * Returns the unknown type names of a stored value.
     *
     * @param known that value after a round trip through its class
     * @param readsTheSame whether an altered value has that round trip too
     */
    static List<Site> find(JsonNode stored, JsonNode known, Predicate<JsonNode> readsTheSame) {
        UnknownTypeNames found = new UnknownTypeNames();
        found.collect(stored, known);
        List<Site> unknown = new ArrayList<>();
        for (List<Site> group : found.sites.values()) {
            group.forEach(site -> site.replace.accept(DiscardedFields.PROBE));
            if (readsTheSame.test(stored)) {
                unknown.addAll(group);
            }
            group.forEach(site -> site.replace.accept(site.text));
        }
        return unknown;
    }

    private void collect(JsonNode stored, JsonNode known) {
        if (stored instanceof ArrayNode array) {
            if (array.size() == 2 && isOtherText(array.get(0), known.path(0))) {
                add("[]", new Site(array.get(0).stringValue(), /* isKey= */ false, text -> array.set(0, text)));
            }
            IntStream.range(0, array.size()).forEach(i -> collect(array.get(i), known.path(i)));
        } else if (stored instanceof ObjectNode object && known.isObject()) {
            object.forEachEntry((name, member) -> {
                collect(member, known.path(name));
                if (isOtherText(member, known.path(name))) {
                    add(name, new Site(member.stringValue(), /* isKey= */ false, text -> object.put(name, text)));
                } else if (object.size() == 1 && known.size() == 1 && !known.has(name) && isWrapped(member, known)) {
                    add(
                            "{}",
                            new Site(
                                    name,
                                    /* isKey= */ true,
                                    text -> object.removeAll().set(text, member)));
                }
            });
        }
    }

    private static boolean isOtherText(JsonNode stored, JsonNode known) {
        return stored.isString() && known.isString() && !stored.equals(known);
    }

    private static boolean isWrapped(JsonNode member, JsonNode knownWrapper) {
        return member.isObject() && knownWrapper.valueStream().allMatch(JsonNode::isObject);
    }

    private void add(String holder, Site site) {
        sites.computeIfAbsent(holder, _ -> new ArrayList<>()).add(site);
    }
}
