package io.dynamo.json.internal.mapping;

import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.mapping.StoredList.Item;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Changes the fields of a stored record without its class. The {@link StoredForm} shows how each part merges, so a
 * patch writes what an update to the same values would write. {@link PatchValues} checks the new values.
 *
 * <p>An object of the patch names the members to change. In one that may be a map, it can also add members, and remove
 * them with {@code null}. An array has all elements that the collection is to have.
 */
public final class RecordPatch {
    private final JsonNode fields;
    private final PatchValues values;

    private RecordPatch(JsonNode fields, PatchValues values) {
        this.fields = fields;
        this.values = values;
    }

    /**
     * Parses a patch.
     *
     * @param isForced whether to accept values that the record's class may be unable to read
     * @throws IllegalArgumentException unless the bytes are one JSON object with distinct names
     */
    public static RecordPatch parse(byte[] json, boolean isForced) {
        String problem = "is not an object";
        try {
            JsonNode fields = Jackson.MAPPER
                    .reader()
                    .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .readTree(json);
            if (fields.isObject()) {
                return new RecordPatch(fields, new PatchValues(isForced));
            }
        } catch (JacksonException | NumberFormatException e) {
            TokenStreamLocation at = e instanceof JacksonException invalid ? invalid.getLocation() : null;
            problem = at == null
                    ? "has too many levels or digits"
                    : "is invalid at line " + at.getLineNr() + ", column " + at.getColumnNr();
        }
        throw new IllegalArgumentException(
                "the patch " + problem + "; allowed: one JSON object with distinct names, such as {\"level\":7}");
    }

    /**
     * Applies the patch in one update, which keeps the key's expiry.
     *
     * @return the changed record; empty if the key is missing
     * @throws IllegalArgumentException if a field is refused; nothing is written
     */
    public Optional<Document> apply(Store<Document> records, String name, String key) {
        TypedStore<Document> store = TypedStore.of(records);
        Edit.Settings settings = new Edit.Settings(name, store::clusterMillis, store::random, store::valueBytesMax);
        return store.update(
                key,
                stored -> stored.map(document -> {
                    Edit edit = settings.newEdit(key, document, /* isPut= */ false);
                    writeMembers(edit, "", edit.root(), fields);
                    return edit.changed;
                }),
                RequestOptions.needingPrimary());
    }

    /** {@code path} is the place in the patch, for messages. The stored path of an element would quote a value. */
    private void writeMembers(Edit edit, String path, StoredNode object, JsonNode wanted) {
        wanted.forEachEntry((name, member) -> write(edit, Document.path(path, name), object.child(name), member));
    }

    private void write(Edit edit, String path, StoredNode stored, JsonNode wanted) {
        boolean isObject = StoredForm.isObject(stored);
        if (!stored.hasValue() && stored.sum() == 0) {
            writeAbsent(edit, path, stored, wanted);
        } else if (!isObject && !StoredForm.isSet(stored) && !StoredList.isList(stored)) {
            writeValue(edit, path, stored, wanted);
        } else if (wanted.isNull()) {
            values.doubtNull(path);
            edit.set(stored, "null");
        } else if (isObject ? !wanted.isObject() : !wanted.isArray()) {
            throw PatchValues.otherType(path, isObject ? "an object" : "an array", wanted);
        } else if (isObject) {
            writeEntries(edit, path, stored, wanted);
        } else if (StoredForm.isSet(stored)) {
            writeSet(edit, path, stored, wanted);
        } else {
            writeList(edit, path, stored, wanted);
        }
    }

    /** Writes to a map or a nested record. They have the same stored form. */
    private void writeEntries(Edit edit, String path, StoredNode object, JsonNode wanted) {
        wanted.forEachEntry((name, member) -> {
            String at = Document.path(path, name);
            StoredNode entry = object.child(name);
            boolean isStored = entry.hasValue() || entry.sum() != 0;
            if (isStored && (!member.isNull() || entry.is("null"))) {
                write(edit, at, entry, member);
            } else if (!member.isNull()) {
                addEntry(edit, path, object, name, member);
            } else if (isStored) {
                values.doubtRemoval(path, at);
                edit.remove(entry);
            } else {
                throw PatchValues.unknown(at);
            }
        });
    }

    private void addEntry(Edit edit, String path, StoredNode map, String name, JsonNode wanted) {
        List<StoredNode> others = map.children();
        JsonNode value = values.newEntry(
                path,
                name,
                others.stream().map(other -> StoredForm.parse(StoredForm.text(other, MissingNode.getInstance()))),
                wanted);
        if (value.isIntegralNumber() && others.stream().anyMatch(other -> other.sum() != 0)) {
            add(edit, map.child(name), BigInteger.ZERO, value.bigIntegerValue());
        } else {
            create(edit, map.child(name).path(), others.isEmpty() ? null : others.getFirst(), value);
        }
        var _ = edit.renewIfAdded(map, /* hasAdded= */ true);
    }

    /**
     * Stores an object in parts, so that it merges like one that the application has added, unless another entry shows that
     * it is stored whole. Only the class can tell a set from a list, so an array stays whole until an update changes it.
     */
    private static void create(Edit edit, String path, @Nullable StoredNode model, JsonNode value) {
        boolean isWhole = value.has(PatchValues.TYPE)
                || (model != null && model.hasValue() && !model.is("null") && !StoredForm.isObject(model));
        if (value.isObject() && !isWhole) {
            edit.set(path, Document.BRANCH);
            value.forEachEntry((name, member) ->
                    create(edit, Document.path(path, name), model == null ? null : model.child(name), member));
        } else {
            edit.set(path, StoredForm.undeclaredText(value));
        }
    }

    /** Earlier releases did not store a sum of 0, so it cannot be told from a misspelled name. */
    private void writeAbsent(Edit edit, String path, StoredNode stored, JsonNode wanted) {
        if (!wanted.isIntegralNumber() || stored.isNameless()) {
            throw PatchValues.unknown(path);
        }
        values.doubt(path, "is not in the record, unless it is a @Sum of 0");
        add(edit, stored, BigInteger.ZERO, wanted.bigIntegerValue());
    }

    private void writeValue(Edit edit, String path, StoredNode stored, JsonNode wanted) {
        String text = StoredForm.text(stored, MissingNode.getInstance());
        if (stored.sum() == 0 && !text.equals(stored.value())) {
            throw PatchValues.refusal(path, "is not stored as JSON");
        }
        JsonNode before = StoredForm.parse(text);
        JsonNode after = values.merge(path, before, wanted);
        if (Jackson.hasSameText(before, after)) {
            return;
        }
        // A number without increments is set, even if it is a @Sum. Concurrent increments then add to the new value.
        if (stored.sum() == 0 || !before.isIntegralNumber()) {
            edit.set(stored, StoredForm.isUndeclared(stored) ? StoredForm.undeclaredText(after) : Jackson.text(after));
        } else if (after.isIntegralNumber()) {
            add(edit, stored, before.bigIntegerValue(), after.bigIntegerValue());
        } else {
            throw PatchValues.otherType(path, "a sum", after);
        }
    }

    private static void add(Edit edit, StoredNode sum, BigInteger from, BigInteger to) {
        StoredForm.checkSum(sum.path(), from, to);
        edit.add(sum.path(), to.subtract(from).longValue());
    }

    private void writeSet(Edit edit, String path, StoredNode set, JsonNode wanted) {
        List<JsonNode> before = set.children().stream()
                .map(child -> StoredForm.parse(child.name()))
                .toList();
        Set<String> after = new LinkedHashSet<>();
        values.elements(path, before, wanted).forEach(element -> after.add(Jackson.text(element)));
        Set<String> added = new LinkedHashSet<>(after);
        for (int i = 0; i < before.size(); i++) {
            String text = Jackson.text(before.get(i));
            added.remove(text);
            if (!after.contains(text)) {
                edit.remove(set.children().get(i));
            }
        }
        added.forEach(text -> edit.set(set.child(text), StoredForm.ELEMENT));
        var _ = edit.renewIfAdded(set, !added.isEmpty());
    }

    private void writeList(Edit edit, String path, StoredNode stored, JsonNode wanted) {
        StoredList list = stored.list();
        if (!list.isUniform()) {
            throw PatchValues.refusal(path, "has elements in the forms of two classes: change it in Java");
        }
        edit.checkRoom(stored, wanted.size());
        String id = list.id();
        ArrayNode after;
        if (id == null) {
            List<JsonNode> before = list.items().stream().map(Item::json).toList();
            after = values.elements(path, before, wanted);
            if (Jackson.hasSameText(Jackson.NODES.arrayNode().addAll(before), after)) {
                return;
            }
        } else {
            List<Item> kept = writeRecords(edit, path, id, list.items(), wanted);
            if (kept.equals(list.items())) {
                return;
            }
            after = Jackson.NODES.arrayNode();
            kept.forEach(after::addPOJO);
        }
        boolean hasInserted = ListEdit.open(edit, stored, id).write(after, _ -> true, Item::json, (_, _, _, _) -> {});
        var _ = edit.renewIfAdded(stored, hasInserted);
    }

    /** Changes the elements of a list with ids, and returns them in their new order. */
    private List<Item> writeRecords(Edit edit, String path, String id, List<Item> items, JsonNode wanted) {
        Map<String, Item> unused = new HashMap<>();
        items.forEach(item -> unused.put(PatchValues.key(StoredForm.parse(item.idText())), item));
        List<Item> kept = new ArrayList<>();
        for (JsonNode element : wanted) {
            String at = path + "/" + kept.size();
            Item item = element.has(id) ? unused.remove(PatchValues.key(element.get(id))) : null;
            if (item == null) {
                // Only the class knows how the fields of a new element merge.
                throw PatchValues.refusal(
                        at, "has a new, repeated or missing '" + id + "'; allowed: each stored one once");
            }
            StoredNode content = item.content();
            // A 0 may be left out, because earlier releases did not show a sum of 0.
            if (!content.children().stream()
                    .allMatch(field -> element.has(field.name()) || (field.is("0") && field.sum() == 0))) {
                throw PatchValues.incomplete(at);
            }
            writeMembers(edit, at, content, element);
            kept.add(item);
        }
        return kept;
    }
}
