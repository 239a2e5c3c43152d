package io.dynamo.json;

import io.dynamo.api.document.Document;
import io.dynamo.api.document.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Finds, appends and removes the elements of one list for a {@link JsonPatch}. Reads the list only once. */
final class ListPatch {
    final @Nullable String id;
    private final Shape.Edit edit;
    private final String path;
    // The paths of the elements by their id or value; may include removed ones.
    private final Map<String, List<String>> paths = new HashMap<>();
    private final Map<String, Integer> duplicates = new HashMap<>();
    private @Nullable Position last;

    ListPatch(ListEdit list) {
        id = list.id();
        edit = list.edit();
        path = list.stored().path();
        for (StoredList.Item item : list.items()) {
            pathsOf(item.json()).add(item.content().path());
            last = item.position();
        }
    }

    private List<String> pathsOf(JsonNode element) {
        JsonNode identity = id != null && element.hasNonNull(id) ? element.get(id) : element;
        return paths.computeIfAbsent(JsonPatch.valueOf(Jackson.text(identity)), value -> new ArrayList<>(1));
    }

    /** Returns the stored path for one that is relative to the list, such as {@code 7/text}. */
    String resolve(String relative, boolean mustExist) {
        if (id == null) {
            throw new IllegalArgumentException(path + " is a list without ids, so its elements have no paths");
        }
        String name = relative.split("/", 2)[0];
        String rest = relative.substring(name.length());
        if ((rest + "/").startsWith("//") || (rest + "/").startsWith(Document.path("", id) + "/")) {
            throw new IllegalArgumentException(path + "/" + relative + " is an id or position, and cannot be changed");
        }
        String prefix = Document.path(path, id + "=");
        boolean isString = name.startsWith("\"") || !exists(prefix + name);
        String element = prefix + (isString ? Jackson.quote(name) : name);
        if (mustExist && !exists(element)) {
            throw new IllegalArgumentException(path + " has no element with " + id + " = " + name);
        }
        return element + rest;
    }

    /** Stores the position of a new last element, and returns its node. */
    Node append(JsonNode element) {
        String identity = id == null ? Jackson.text(element) : StoredList.name(id, element);
        List<String> equal = pathsOf(element);
        if (identity == null || (id != null && equal.stream().anyMatch(this::exists))) {
            throw new IllegalArgumentException("a new element of " + path + " needs a distinct '" + id + "', but has "
                    + (identity == null ? "none" : identity));
        }
        String child = Document.path(path, identity);
        while (id == null && exists(child)) {
            child = Document.path(path, StoredList.nextName(identity, duplicates));
        }
        equal.add(child);
        last = Position.between(last, null, edit.millis, identity);
        edit.set(id == null ? child : child + "/", last.toString());
        return edit.changed.node(child);
    }

    void remove(JsonNode element) {
        List<String> equal = pathsOf(element);
        equal.forEach(child -> edit.changed = edit.changed.remove(child));
        equal.clear();
    }

    private boolean exists(String child) {
        return edit.changed.get(child).isPresent();
    }
}
