package io.dynamo.json;

import io.dynamo.api.document.Document;
import io.dynamo.spi.JsonDocuments;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** Applies the changes of one request to a document, and stops as soon as they write too much (ADR 0050). */
final class JsonPatch implements JsonDocuments.Patch {
    /** Escapes make JSON longer than its stored form. Three times the default limit fits gRPC's default of 4 MiB. */
    private static final long JSON_FACTOR = 3;

    private final int valueBytesMax;
    // The names of a set's elements by their value; may include removed ones. So a patch parses each set once.
    private final Map<String, Map<String, List<String>>> sets = new HashMap<>();
    private Document document;
    private long writtenChars;

    JsonPatch(Document document, int valueBytesMax) {
        this.document = document;
        this.valueBytesMax = valueBytesMax;
    }

    @Override
    public void set(String path, String json) {
        createParents(path);
        write(path, parse(path, json));
    }

    private void write(String path, JsonNode value) {
        write(path, value.isObject() ? Document.BRANCH : Jackson.text(value));
        value.forEachEntry((name, member) -> write(Document.path(path, name), member));
    }

    private void write(String path, String text) {
        count(path, text);
        document = document.set(path, text);
    }

    private void count(String path, String text) {
        writtenChars += path.length() + text.length();
        if (writtenChars > valueBytesMax) {
            throw new IllegalArgumentException("the patch writes at least " + writtenChars + " bytes up to " + path
                    + ", as each value is stored with its whole path; allowed: limits.value = " + valueBytesMax);
        }
    }

    @Override
    public void remove(String path) {
        checkParents(path);
        document = document.remove(path);
    }

    @Override
    public void addElement(String path, String json) {
        if (!isSet(path)) {
            createParents(path);
            write(path, StoredForm.SET);
        }
        String name = Jackson.text(parse(path, json));
        count(path, name);
        document = StoredForm.addElement(document, path, name);
        if (sets.containsKey(path)) {
            sets.get(path)
                    .computeIfAbsent(valueOf(StoredForm.parse(name)), value -> new ArrayList<>())
                    .add(name);
        }
    }

    @Override
    public void removeElement(String path, String json) {
        checkParents(path);
        String value = valueOf(parse(path, json));
        List<String> names =
                isSet(path) ? sets.computeIfAbsent(path, this::namesByValue).remove(value) : null;
        if (names != null) {
            names.forEach(name -> document = document.remove(Document.path(path, name)));
        }
    }

    private Map<String, List<String>> namesByValue(String set) {
        return document.children(set).stream().collect(Collectors.groupingBy(name -> valueOf(StoredForm.parse(name))));
    }

    /** Returns the same text for equal values, however their numbers are written: JavaScript cannot tell 1 from 1.0. */
    private static String valueOf(JsonNode node) {
        return Jackson.text(withShortestNumbers(node));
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
    public void increment(String path, long amount) {
        JsonNode value = StoredForm.read(document, path);
        require(StoredForm.isCount(value), path, value, "a whole number");
        createParents(path);
        count(path, "");
        BigInteger from = StoredForm.count(value);
        document = StoredForm.count(document, path, from, from.add(BigInteger.valueOf(amount)));
    }

    @Override
    public Document document() {
        return document;
    }

    @Override
    public String show() {
        return limited("the document", Json.of(document));
    }

    /** Returns false if the path has nothing yet, and throws if it has something else. */
    private boolean isSet(String path) {
        if (StoredForm.isSet(document, path)) {
            return true;
        }
        JsonNode value = StoredForm.read(document, path);
        require(StoredForm.isAbsent(value) || (value.isContainer() && value.isEmpty()), path, value, "a set");
        return false;
    }

    private void createParents(String path) {
        forMissingParents(path, ancestor -> write(ancestor, Document.BRANCH));
    }

    private void checkParents(String path) {
        forMissingParents(path, ancestor -> {});
    }

    /** Visits each ancestor that is missing or null. The others must be objects, or the change would have no effect. */
    private void forMissingParents(String path, Consumer<String> action) {
        for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
            String ancestor = path.substring(0, end);
            if (!StoredForm.isObject(document, ancestor)) {
                JsonNode value = StoredForm.read(document, ancestor);
                require(StoredForm.isAbsent(value), ancestor, value, "an object");
                action.accept(ancestor);
            }
        }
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
