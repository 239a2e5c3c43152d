package io.dynamo.json;

import io.dynamo.api.document.Document;
import io.dynamo.api.document.Node;
import io.dynamo.spi.JsonDocuments;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;

/** Applies the changes of one request to a document, and stops as soon as they write too much (ADR 0050). */
final class JsonPatch implements JsonDocuments.Patch {
    /** Escapes make JSON longer than its stored form. Three times the default limit fits gRPC's default of 4 MiB. */
    private static final long JSON_FACTOR = 3;

    private static final int ELEMENT_BYTES_MIN = 10;

    private final int valueBytesMax;
    // The names of a set's elements by their value; may include removed ones. So a patch parses each set once.
    private final Map<String, Map<String, List<String>>> sets = new HashMap<>();
    private final Map<String, ListPatch> lists = new HashMap<>();
    private final Map<String, Boolean> objects = new HashMap<>();
    private final Shape.Edit edit;
    private long writtenChars;

    JsonPatch(Document stored, int valueBytesMax, long millis) {
        this.valueBytesMax = valueBytesMax;
        this.edit = new Shape.Edit(stored, false, millis);
        edit.beforeWrite = this::count;
    }

    @Override
    public void set(String pointer, String json) {
        String path = resolve(pointer, true);
        createParents(path);
        JsonNode value = parse(path, json);
        ListPatch parent = lists.get(path.substring(0, Math.max(0, path.lastIndexOf('/'))));
        if (parent != null && parent.id != null) {
            Node element = edit.changed.node(path);
            require(element.name().equals(StoredList.name(parent.id, value)), pointer, value, "the same id");
            writeMembers(element, value, parent.id);
        } else if (StoredForm.isList(edit.changed, path)) {
            writeDifference(edit.changed.node(path), value);
        } else {
            write(path, value);
        }
        forgetLists(path);
    }

    private void write(String path, JsonNode value) {
        edit.set(path, value.isObject() ? Document.BRANCH : StoredForm.undeclared(value));
        value.forEachEntry((name, member) -> write(Document.path(path, name), member));
    }

    /** Leaves equal parts alone, so that their concurrent changes survive. */
    private void writeDifference(Node stored, JsonNode value) {
        if (value.isArray() && StoredList.isList(stored)) {
            writeList(stored, value);
        } else if (value.isObject() && StoredForm.isObject(stored) && !StoredForm.isSet(stored)) {
            writeMembers(stored, value, null);
        } else {
            String old = StoredForm.text(stored, MissingNode.getInstance());
            if (old.isEmpty() || !valueOf(old).equals(valueOf(Jackson.text(value)))) {
                write(stored.path(), value);
            }
        }
    }

    private void writeList(Node stored, JsonNode array) {
        checkLength(stored.path(), array);
        Map<String, JsonNode> byValue = new HashMap<>();
        array.forEach(element -> byValue.put(valueOf(Jackson.text(element)), element));
        Function<Node, JsonNode> reader = element -> {
            JsonNode old = StoredForm.read(element, MissingNode.getInstance());
            return byValue.getOrDefault(valueOf(Jackson.text(old)), old);
        };
        String id = StoredList.of(stored).id();
        ListEdit list = array.isEmpty() ? ListEdit.clear(edit, stored, id) : ListEdit.open(edit, stored, id);
        list.write(array, reader, (element, value) -> {
            if (id != null) {
                writeMembers(element, value, id);
            }
        });
    }

    /** The id of a list element is part of its name, and its position has the empty name. */
    private void writeMembers(Node stored, JsonNode object, @Nullable String id) {
        require(id == null || !object.has(""), stored.path(), object, "a name for each member");
        stored.children().stream()
                .filter(child -> !object.has(child.name())
                        && (id == null || !child.name().isEmpty()))
                .forEach(edit::remove);
        object.forEachEntry((name, member) -> {
            if (!name.equals(id)) {
                writeDifference(stored.child(name), member);
            }
        });
    }

    @Override
    public void ensureList(String pointer, String idField) {
        String path = resolve(pointer, true);
        String id = idField.isEmpty() ? null : idField;
        if (lists.containsKey(path) && Objects.equals(lists.get(path).id, id)) {
            return;
        }
        require(!idField.contains("="), "ensure_list", Jackson.NODES.stringNode(idField), "a name without '='");
        createParents(path);
        Node stored = edit.changed.node(path);
        JsonNode value = StoredForm.read(stored, MissingNode.getInstance());
        JsonNode whole = StoredList.wholeArray(stored);
        boolean lacksMarker = stored.child("").value() == null && StoredList.hasOnlyElements(stored);
        require(isVacant(value) || lacksMarker || value.isArray() || whole.isArray(), path, value, "an array");
        checkLength(path, whole);
        try {
            lists.put(
                    path,
                    new ListPatch(
                            isVacant(value) ? ListEdit.clear(edit, stored, id) : ListEdit.open(edit, stored, id)));
        } catch (IllegalStateException otherForm) {
            throw new IllegalArgumentException(otherForm.getMessage(), otherForm);
        }
    }

    /** Replaces the ids in a client's path by the stored names of their elements. */
    private String resolve(String pointer, boolean mustExist) {
        String path = pointer;
        int end = path.indexOf('/', 1);
        while (end > 0 && edit.changed.get(path.substring(0, end)).isPresent()) {
            ListPatch list = openList(path.substring(0, end));
            if (list == null && !StoredForm.isObject(edit.changed, path.substring(0, end))) {
                break; // A value hides any list below it.
            }
            path = list == null ? path : list.resolve(path.substring(end + 1), mustExist);
            end = path.indexOf('/', end + 1);
        }
        return path;
    }

    private @Nullable ListPatch openList(String path) {
        if (!lists.containsKey(path) && StoredForm.isList(edit.changed, path)) {
            Node stored = edit.changed.node(path);
            lists.put(
                    path,
                    new ListPatch(
                            ListEdit.open(edit, stored, StoredList.of(stored).id())));
        }
        return lists.get(path);
    }

    private void forgetLists(String replaced) {
        lists.keySet().removeIf(path -> path.equals(replaced) || path.startsWith(replaced + "/"));
    }

    /** Refuses an array that cannot fit as a list, before memory is spent on each element. */
    private void checkLength(String path, JsonNode array) {
        if (array.size() > valueBytesMax / (path.length() + ELEMENT_BYTES_MIN)) {
            throw new IllegalArgumentException(
                    "a list of " + array.size() + " elements exceeds limits.value = " + valueBytesMax + " at " + path);
        }
    }

    private void count(String path, String text) {
        writtenChars += path.length() + text.length();
        if (writtenChars > valueBytesMax) {
            throw new IllegalArgumentException("the patch writes at least " + writtenChars + " bytes up to " + path
                    + ", as each value is stored with its whole path; allowed: limits.value = " + valueBytesMax);
        }
    }

    @Override
    public void remove(String pointer) {
        String path = resolve(pointer, false);
        checkParents(path);
        edit.changed = edit.changed.remove(path);
        forgetLists(path);
    }

    @Override
    public void addElement(String pointer, String json) {
        String path = resolve(pointer, true);
        createParents(path);
        JsonNode value = parse(path, json);
        ListPatch list = openList(path);
        if (list == null) {
            addToSet(path, Jackson.text(value));
            return;
        }
        Node element = list.append(value);
        if (list.id != null) {
            writeMembers(element, value, list.id);
        }
    }

    private void addToSet(String path, String name) {
        if (!isSet(path)) {
            edit.set(path, StoredForm.SET);
        }
        count(path, name);
        edit.changed = StoredForm.addElement(edit.changed, path, name);
        if (sets.containsKey(path)) {
            sets.get(path)
                    .computeIfAbsent(valueOf(name), value -> new ArrayList<>())
                    .add(name);
        }
    }

    @Override
    public void removeElement(String pointer, String json) {
        String path = resolve(pointer, false);
        checkParents(path);
        ListPatch list = openList(path);
        if (list != null) {
            list.remove(parse(path, json));
            return;
        }
        String value = valueOf(Jackson.text(parse(path, json)));
        List<String> names =
                isSet(path) ? sets.computeIfAbsent(path, this::namesByValue).remove(value) : null;
        if (names != null) {
            edit.removeElements(path, names);
        }
    }

    private Map<String, List<String>> namesByValue(String set) {
        return edit.changed.children(set).stream().collect(Collectors.groupingBy(JsonPatch::valueOf));
    }

    /** Returns the same text for equal values, however their numbers are written: JavaScript cannot tell 1 from 1.0. */
    static String valueOf(String json) {
        return Jackson.text(withShortestNumbers(StoredForm.parse(json)));
    }

    private static JsonNode withShortestNumbers(JsonNode node) {
        if (node instanceof ArrayNode array) {
            return array.arrayNode()
                    .addAll(array.valueStream()
                            .map(JsonPatch::withShortestNumbers)
                            .toList());
        }
        node.properties().forEach(member -> member.setValue(withShortestNumbers(member.getValue())));
        // The exponent of a larger number could overflow.
        boolean isShortened = node.isNumber() && node.decimalValue().scale() > Integer.MIN_VALUE / 2;
        return isShortened ? Jackson.NODES.numberNode(node.decimalValue().stripTrailingZeros()) : node;
    }

    @Override
    public void increment(String pointer, long amount) {
        String path = resolve(pointer, true);
        JsonNode value = StoredForm.read(edit.changed, path);
        require(StoredForm.isCount(value), path, value, "a whole number");
        createParents(path);
        count(path, "");
        BigInteger from = StoredForm.count(value);
        edit.changed = StoredForm.count(edit.changed, path, from, from.add(BigInteger.valueOf(amount)));
    }

    @Override
    public Document document() {
        return edit.changed;
    }

    @Override
    public String show() {
        return limited("the document", Json.of(edit.changed));
    }

    /** Returns false if the path has nothing yet, and throws if it has something else. */
    private boolean isSet(String path) {
        if (StoredForm.isSet(edit.changed, path)) {
            return true;
        }
        JsonNode value = StoredForm.read(edit.changed, path);
        require(isVacant(value), path, value, "a set, or a list (see ensure_list)");
        return false;
    }

    private static boolean isVacant(JsonNode value) {
        return StoredForm.isAbsent(value) || (value.isContainer() && value.isEmpty());
    }

    private void createParents(String path) {
        forMissingParents(path, ancestor -> edit.set(ancestor, Document.BRANCH));
    }

    private void checkParents(String path) {
        forMissingParents(path, ancestor -> {});
    }

    /** Visits each ancestor that is missing or null. The others must be objects, or the change would have no effect. */
    private void forMissingParents(String path, Consumer<String> action) {
        for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
            String ancestor = path.substring(0, end);
            if (!lists.containsKey(ancestor) && !isObject(ancestor)) {
                JsonNode value = StoredForm.read(edit.changed, ancestor);
                require(StoredForm.isAbsent(value), ancestor, value, "an object");
                action.accept(ancestor);
            }
        }
    }

    /** A set that has survived a delete has the value of an object. Telling them apart reads all children, so do it once. */
    private boolean isObject(String path) {
        return StoredForm.isObject(edit.changed, path)
                && objects.computeIfAbsent(path, same -> !StoredForm.isSet(edit.changed, path));
    }

    /** Parses the stored text as well: a number may grow when it is serialized, and become too long to read back. */
    private JsonNode parse(String path, String json) {
        try {
            String stored = Jackson.text(Jackson.MAPPER.readValue(limited(path, json), JsonNode.class));
            return Jackson.MAPPER.readValue(stored, JsonNode.class);
        } catch (JacksonException | NumberFormatException e) {
            throw new IllegalArgumentException(
                    "the value for " + path + " is not valid JSON, or exceeds a limit; a string needs quotes: "
                            + (e instanceof JacksonException known ? known.getOriginalMessage() : e.getMessage()),
                    e);
        }
    }

    private String limited(String what, String json) {
        int bytes = json.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > JSON_FACTOR * valueBytesMax) {
            throw new IllegalArgumentException(what + " would have " + bytes + " bytes as JSON; allowed: " + JSON_FACTOR
                    + " times limits.value = " + JSON_FACTOR * valueBytesMax);
        }
        return json;
    }

    private static void require(boolean isAllowed, String path, JsonNode value, String allowed) {
        if (!isAllowed) {
            throw new IllegalArgumentException(
                    "this change needs " + allowed + ", but " + path + " = " + Jackson.text(value));
        }
    }
}
