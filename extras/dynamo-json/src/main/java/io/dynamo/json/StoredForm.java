package io.dynamo.json;

import io.dynamo.api.document.Document;
import java.math.BigInteger;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/**
 * Defines how JSON is stored in a document (ADR 0050).
 *
 * <ul>
 *   <li>An object is {@link Document#BRANCH}, with a child for each member.
 *   <li>A set is {@link #SET}, with a child for each element. The child's name is the element's text.
 *   <li>Anything else is its text. A whole number is its text plus the sum at the same path.
 * </ul>
 */
final class StoredForm {
    /** Not valid JSON, so that no value is mistaken for it. */
    static final String SET = "set";

    /** The value of each element. It identifies a set that has lost its own value to a concurrent delete. */
    private static final String ELEMENT = "in";

    /** JavaScript reads such numbers exactly, and 500 concurrent changes across the whole range still fit a long. */
    private static final long SUM_MAX = (1L << 53) - 1;

    private StoredForm() {}

    /** Returns what a document has at a path; a missing node if it has nothing. */
    static JsonNode read(Document document, String path) {
        return read(document, path, MissingNode.getInstance());
    }

    /** Returns what a document has at a path, with {@code initial} in place of a value that was never set. */
    static JsonNode read(Document document, String path, JsonNode initial) {
        if (isObject(document, path) && !isSet(document, path)) {
            ObjectNode object = Jackson.NODES.objectNode();
            document.children(path).forEach(name -> object.set(name, read(document, Document.path(path, name))));
            return object;
        }
        if (isSet(document, path)) {
            ArrayNode elements = Jackson.NODES.arrayNode();
            document.children(path).forEach(name -> elements.add(whole(name)));
            return elements;
        }
        JsonNode value = document.get(path).map(StoredForm::whole).orElse(initial);
        long sum = document.sum(path);
        return sum != 0 && isCount(value)
                ? Jackson.NODES.numberNode(count(value).add(BigInteger.valueOf(sum)))
                : value;
    }

    /** Keeps a list or an object that is one value as text. Its tree may need 50 times the memory. */
    private static JsonNode whole(String text) {
        JsonNode value = parse(text);
        return value.isEmpty() ? value : Jackson.NODES.rawValueNode(new RawValue(Jackson.text(value)));
    }

    /** A document may hold any text; invalid JSON is shown as a string. */
    static JsonNode parse(String text) {
        try {
            return Jackson.MAPPER.readValue(text, JsonNode.class);
        } catch (JacksonException e) {
            return Jackson.NODES.stringNode(text);
        }
    }

    static boolean isObject(Document document, String path) {
        return path.isEmpty() || document.get(path).equals(Optional.of(Document.BRANCH));
    }

    static boolean isSet(Document document, String path) {
        if (isObject(document, path)) {
            return !path.isEmpty()
                    && document.children(path).stream()
                            .findFirst()
                            .flatMap(name -> document.get(Document.path(path, name)))
                            .equals(Optional.of(ELEMENT));
        }
        return document.get(path).equals(Optional.of(SET));
    }

    static boolean isAbsent(JsonNode value) {
        return value.isMissingNode() || value.isNull();
    }

    /** Returns whether a sum can be added to a value. */
    static boolean isCount(JsonNode value) {
        return isAbsent(value) || value.isIntegralNumber();
    }

    static BigInteger count(JsonNode value) {
        return isAbsent(value) ? BigInteger.ZERO : value.bigIntegerValue();
    }

    static Document addElement(Document document, String set, String element) {
        return document.set(Document.path(set, element), ELEMENT);
    }

    /**
     * Changes a number through its sum. If concurrent updates took it out of range, it may still move back towards the
     * range.
     */
    static Document count(Document document, String path, BigInteger from, BigInteger to) {
        BigInteger max = BigInteger.valueOf(SUM_MAX);
        BigInteger change = to.subtract(from);
        if (to.compareTo(from.max(max)) > 0
                || to.compareTo(from.min(max.negate())) < 0
                || change.bitLength() >= Long.SIZE) {
            throw new IllegalArgumentException("the sum " + path + " would go from " + from + " to " + to
                    + "; allowed: " + -SUM_MAX + " to " + SUM_MAX);
        }
        return document.add(path, change.longValue());
    }
}
