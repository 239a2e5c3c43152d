package io.dynamo.json.internal.mapping;

import io.dynamo.api.DynamoException;
import io.dynamo.api.document.Document;
import io.dynamo.json.internal.jackson.Comparison;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.jackson.Refusals;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Converts whole records of one class to JSON and back, and refuses those that would lose something on the way. */
record RecordJson<R extends Record>(String store, Class<R> type) {

    JsonNode toTree(R record) {
        try {
            JsonNode json = Jackson.MAPPER.valueToTree(record);
            if (!json.isObject()) {
                throw new IllegalArgumentException(type.getSimpleName() + " cannot be stored: it is not a JSON object");
            }
            if (depth(json) > Document.DEPTH_MAX) {
                throw Refusals.tooDeep(type.getSimpleName());
            }
            return json;
        } catch (JacksonException e) {
            throw Refusals.unstorable(type.getSimpleName(), e);
        }
    }

    /** Returns how many objects and arrays are nested in each other. */
    static int depth(JsonNode json) {
        int deepest = 0;
        for (JsonNode member : json) {
            deepest = Math.max(deepest, depth(member));
        }
        return json.isContainer() ? deepest + 1 : 0;
    }

    JsonNode toCheckedTree(R record) {
        JsonNode json = toTree(record);
        checkCopy(record, json);
        return json;
    }

    /** Constructs a record from JSON that is about to be written, and throws if that fails. */
    R construct(String key, String json) {
        try {
            return Jackson.MAPPER.readValue(json, type);
        } catch (JacksonException e) {
            throw unstorable(key, e);
        }
    }

    /** Returns the JSON of a record as its constructors would change it. */
    JsonNode normalize(String key, JsonNode json) {
        return toTree(construct(key, Jackson.text(json)));
    }

    IllegalArgumentException unstorable(String key, JacksonException e) {
        return Refusals.unstorable(store + "/" + DynamoException.escape(key) + ": " + type.getSimpleName(), e);
    }

    /**
     * Throws if the record that was read back after an update has lost anything, such as a subclass or a comparator.
     */
    void checkUpdate(String key, R record, R readBack, JsonNode before, JsonNode after) {
        try {
            Comparison.check(Jackson.MAPPER, Jackson.MAPPER.constructType(type), record, readBack, field -> false);
        } catch (IllegalArgumentException incomplete) {
            // The loss may be harmless: a stored map omits sums of 0. So check a copy made from the JSON instead.
            checkCopy(record, after);
            checkAdditions(type.getSimpleName(), before, after, normalize(key, after));
        }
    }

    /** Throws if the record loses information when it is read back from its JSON. */
    private void checkCopy(R record, JsonNode json) {
        R copy;
        try {
            copy = Jackson.MAPPER.readValue(Jackson.text(json), type);
        } catch (JacksonException unreadable) {
            return; // The write will fail too, with a message that names the field.
        }
        // A field whose text has changed was normalized by a constructor, perhaps only because time has passed.
        Predicate<String> isNormalized =
                field -> !Jackson.hasSameText(toTree(copy).path(field), json.path(field));
        Comparison.check(Jackson.MAPPER, Jackson.MAPPER.constructType(type), record, copy, isNormalized);
    }

    /** Throws if the function has added an element in place, and a constructor would silently drop it. */
    private static void checkAdditions(String path, JsonNode before, JsonNode after, JsonNode constructed) {
        if (constructed.size() < after.size()) {
            Set<Object> added = members(after);
            added.removeAll(members(before));
            if (!members(constructed).containsAll(added)) {
                throw new IllegalArgumentException("nothing is stored, because a constructor drops an element that was"
                        + " added to " + path + " in place: return a new record instead");
            }
        }
        after.forEachEntry((name, part) -> {
            if (constructed.has(name)) {
                // Below the top-level field, a name may be a map key.
                checkAdditions(
                        path.contains(".") ? path : path + "." + name, before.path(name), part, constructed.get(name));
            }
        });
    }

    private static Set<Object> members(JsonNode collection) {
        return new HashSet<>(collection.isObject() ? collection.propertyNames() : collection.values());
    }
}
