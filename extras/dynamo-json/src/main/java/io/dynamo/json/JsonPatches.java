package io.dynamo.json;

import io.dynamo.api.document.Document;
import io.dynamo.spi.JsonDocuments;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Applies the changes of clients in other languages. Applications do not call it: a transport finds it as a service. */
public final class JsonPatches implements JsonDocuments {
    /** JavaScript cannot tell 1 from 1.0. */
    private static final Comparator<JsonNode> BY_VALUE =
            (a, b) -> a.isNumber() && b.isNumber() ? a.decimalValue().compareTo(b.decimalValue()) : a.equals(b) ? 0 : 1;

    /** Called by the service loader. */
    public JsonPatches() {}

    @Override
    public String show(Document document) {
        return Json.of(document);
    }

    @Override
    public Document set(Document document, String path, String json) {
        return write(withParent(document, path), path, parse(json));
    }

    private static Document write(Document document, String path, JsonNode value) {
        Document changed = document.set(path, value.isObject() ? Document.BRANCH : Jackson.text(value));
        for (Map.Entry<String, JsonNode> member : value.properties()) {
            changed = write(changed, Document.path(path, member.getKey()), member.getValue());
        }
        return changed;
    }

    @Override
    public Document addElement(Document document, String path, String json) {
        Document withSet =
                isSet(document, path) ? document : withParent(document, path).set(path, StoredForm.SET);
        return StoredForm.addElement(withSet, path, Jackson.text(parse(json)));
    }

    @Override
    public Document removeElement(Document document, String path, String json) {
        JsonNode element = parse(json);
        Document changed = document;
        for (String name : isSet(document, path) ? document.children(path) : List.<String>of()) {
            if (StoredForm.parse(name).equals(BY_VALUE, element)) {
                changed = changed.remove(Document.path(path, name));
            }
        }
        return changed;
    }

    @Override
    public Document increment(Document document, String path, long amount) {
        JsonNode value = StoredForm.read(document, path);
        require(StoredForm.isCount(value), path, value, "a whole number");
        BigInteger from = StoredForm.count(value);
        return StoredForm.count(withParent(document, path), path, from, from.add(BigInteger.valueOf(amount)));
    }

    /** Returns false if the path has nothing yet, and throws if it has something else. */
    private static boolean isSet(Document document, String path) {
        if (StoredForm.isSet(document, path)) {
            return true;
        }
        JsonNode value = StoredForm.read(document, path);
        require(StoredForm.isAbsent(value) || value.isArray() && value.isEmpty(), path, value, "a set");
        return false;
    }

    /** Makes an object of the first ancestor that is missing or null. A change below any other value would never be shown. */
    private static Document withParent(Document document, String path) {
        for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
            String ancestor = path.substring(0, end);
            if (!StoredForm.isObject(document, ancestor)) {
                JsonNode value = StoredForm.read(document, ancestor);
                require(StoredForm.isAbsent(value), ancestor, value, "an object");
                return document.set(ancestor, Document.BRANCH);
            }
        }
        return document;
    }

    private static JsonNode parse(String json) {
        try {
            return Jackson.MAPPER.readValue(json, JsonNode.class);
        } catch (JacksonException e) {
            throw new IllegalArgumentException(
                    "the value is no JSON; a string needs quotes: " + e.getOriginalMessage(), e);
        }
    }

    private static void require(boolean isAllowed, String path, JsonNode value, String allowed) {
        if (!isAllowed) {
            throw new IllegalArgumentException(
                    "this change needs " + allowed + ", but " + path + " = " + Jackson.text(value));
        }
    }
}
