package io.dynamo.json.internal.mapping;

import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.jackson.Snapshot;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;

/**
 * Remembers the Java objects in the lists of a record, before and after an update's function. Their identity tells a
 * moved element from an equal new one, which JSON cannot ({@link CappedList}).
 */
final class ListObjects {
    /** The states of values, by their JSON. */
    private final IdentityHashMap<JsonNode, @Nullable Object> states = new IdentityHashMap<>(2);

    private boolean hasNested;

    /** Remembers the state of a value, given its JSON. The lists in it are looked for only when they are needed. */
    void remember(@Nullable Object state, JsonNode json) {
        states.put(json, state);
    }

    private void rememberParts(@Nullable Object state, JsonNode json) {
        if (!(state instanceof Snapshot snapshot) || !json.isContainer() || snapshot.source instanceof Set) {
            return;
        }
        if (snapshot.source instanceof Optional) {
            rememberParts(snapshot.parts[0], json);
        } else if (snapshot.source instanceof Record) {
            for (int i = 0; i < snapshot.parts.length; i++) {
                rememberParts(snapshot.parts[i], json.path(snapshot.layout.fieldName(i)));
            }
        } else if (snapshot.parts.length == json.size()) {
            states.putIfAbsent(json, snapshot);
            Iterator<JsonNode> parts = json.iterator();
            Arrays.stream(snapshot.parts).forEach(part -> rememberParts(part, parts.next()));
        }
    }

    /**
     * Returns whether an element of the new list was taken from the old one: it is one of its objects, or is made of
     * its strings. A constant, such as an enum or a small number, gives no such evidence: decoding it again yields the
     * same object.
     */
    @SuppressWarnings("ReferenceEquality")
    boolean isMoved(JsonNode before, JsonNode after, int index, JavaType type) {
        if (!hasNested) {
            hasNested = true;
            new IdentityHashMap<>(states).forEach((json, state) -> {
                if (json.isObject()) {
                    rememberParts(state, json);
                }
            });
        }
        if (!(states.get(before) instanceof Snapshot old && states.get(after) instanceof Snapshot wanted)) {
            return false;
        }
        Object element = Snapshot.sourceOf(wanted.parts[index]);
        JsonNode json = Jackson.tree(type, element);
        Object copy = Jackson.MAPPER.readValue(Jackson.text(json), type);
        if (element != copy && Arrays.stream(old.parts).anyMatch(each -> Snapshot.sourceOf(each) == element)) {
            return true;
        }
        Set<String> own = strings(json);
        strings(Jackson.tree(type, copy)).forEach(own::remove);
        return !own.isEmpty() && strings(old).containsAll(own);
    }

    /** Returns the string instances in a JSON tree, or in a state. */
    private static Set<String> strings(Object root) {
        Set<String> instances = Collections.newSetFromMap(new IdentityHashMap<>());
        Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> pending = new ArrayDeque<>(List.of(root));
        while (!pending.isEmpty()) {
            Object next = pending.pop();
            if (next instanceof JsonNode json) {
                json.forEach(pending::push);
                json.stringValueOpt().ifPresent(instances::add);
            } else if (next instanceof String text) {
                instances.add(text);
            } else if ((next instanceof Snapshot || next instanceof Record) && visited.add(next)) {
                Arrays.stream(Snapshot.fieldsOf(next)).filter(Objects::nonNull).forEach(pending::push);
            }
        }
        return instances;
    }
}
