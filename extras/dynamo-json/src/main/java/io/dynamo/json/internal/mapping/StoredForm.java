package io.dynamo.json.internal.mapping;

import io.dynamo.api.document.Document;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.jackson.Refusals;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/**
 * Defines how JSON is stored in a {@link Document}, a CRDT tree whose nodes each have a text value and a sum (counter).
 *
 * <ul>
 *   <li>An object is {@link Document#BRANCH}, with a child for each member.
 *   <li>A set is {@link #SET}, with a child for each element. The child's name is the element's text.
 *   <li>A list has a child that marks it as a list, and one for each element; see {@link StoredList}.
 *   <li>Anything else is stored <em>whole</em>, as JSON text. An integer is that text plus the sum at the same path.
 * </ul>
 */
public final class StoredForm {
    /** The value of the node of a set. It is not valid JSON, so that no other value is mistaken for it. */
    static final String SET = "set";

    /** The value of each element of a set. */
    static final String ELEMENT = "in";

    /** The largest sum. JavaScript reads it exactly, and 500 concurrent changes of the full range still fit a long. */
    private static final long SUM_MAX = (1L << 53) - 1;

    private static final int LONG_DIGITS = 18;
    private static final List<String> JSON_LITERALS = List.of("true", "false", "null");

    private StoredForm() {}

    /** Renders a document as JSON, without needing the class that wrote it. */
    public static String json(Document document) {
        return Jackson.text(read(StoredNode.of(document, ""), MissingNode.getInstance()));
    }

    /** Returns the content of a node, with {@code initial} in place of a value that was never set. */
    static JsonNode read(StoredNode node, JsonNode initial) {
        if (StoredList.isList(node)) {
            ArrayNode elements = Jackson.NODES.arrayNode();
            node.list().items().forEach(item -> elements.add(read(item.content(), initial)));
            return elements;
        }
        if (isSet(node)) {
            ArrayNode elements = Jackson.NODES.arrayNode();
            node.children().forEach(child -> elements.add(parseWhole(child.name())));
            return elements;
        }
        if (isObject(node)) {
            ObjectNode object = Jackson.NODES.objectNode();
            node.children().forEach(child -> object.set(child.name(), read(child, MissingNode.getInstance())));
            return object;
        }
        return value(node.value(), node.sum(), initial);
    }

    /** Like {@link #read}, but returns JSON text. Returns "" if there is no value and {@code initial} is missing. */
    static String text(StoredNode node, JsonNode initial) {
        String text = node.value();
        if (text != null && node.sum() == 0 && !isObject(node) && !isSet(node) && !StoredList.isList(node)) {
            return toValidJson(text);
        }
        JsonNode value = read(node, initial);
        return value.isMissingNode() ? "" : Jackson.text(value);
    }

    /** Quotes a stored text unless it is one JSON value, so that {@code 1,"admin":true} cannot inject a field. */
    static String toValidJson(String text) {
        int last = text.length() - 1;
        boolean isQuoted = last > 0 && text.charAt(0) == '"' && text.charAt(last) == '"';
        if (isQuoted ? Jackson.isPlain(text, 1, last) : isLong(text) || JSON_LITERALS.contains(text)) {
            return text;
        }
        try (JsonParser parser = Jackson.MAPPER.createParser(text)) {
            return parser.nextToken() != null && parser.skipChildren().nextToken() == null ? text : Jackson.quote(text);
        } catch (JacksonException e) {
            return Jackson.quote(text);
        }
    }

    /** Returns whether a text is a whole number in JSON, and short enough for a long. */
    static boolean isLong(String text) {
        int start = text.startsWith("-") ? 1 : 0;
        int end = start;
        while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
            end++;
        }
        boolean isDigits = end == text.length() && end > start && end - start <= LONG_DIGITS;
        return isDigits && (text.charAt(start) != '0' || text.equals("0"));
    }

    private static JsonNode value(@Nullable String text, long sum, JsonNode initial) {
        JsonNode value = text == null ? initial : parseWhole(text);
        return sum != 0 && isCount(value)
                ? Jackson.NODES.numberNode(count(value).add(BigInteger.valueOf(sum)))
                : value;
    }

    /** Parses a whole value, but keeps an array or object as raw text: its tree may need 50 times the memory. */
    private static JsonNode parseWhole(String text) {
        JsonNode value = parse(text);
        return value.isEmpty() ? value : Jackson.NODES.rawValueNode(new RawValue(Jackson.text(value)));
    }

    /** Parses a stored text. A document may hold any text, so invalid JSON is returned as a JSON string. */
    static JsonNode parse(String text) {
        try {
            return Jackson.MAPPER.readValue(text, JsonNode.class);
        } catch (JacksonException e) {
            return Jackson.NODES.stringNode(text);
        }
    }

    static boolean isObject(StoredNode node) {
        return node.is(Document.BRANCH) && !StoredList.isList(node);
    }

    static boolean isSet(StoredNode node) {
        return node.is(SET) && !StoredList.isList(node);
    }

    /**
     * Returns the text to store for a field of a list element that is being split into fields without knowing their
     * types. A non-empty array gets a trailing space: it may later become a list, which a {@code @Whole} array may not.
     */
    static String undeclaredText(JsonNode value) {
        return Jackson.text(value) + (value.isArray() && !value.isEmpty() ? " " : "");
    }

    static boolean isUndeclared(StoredNode node) {
        return String.valueOf(node.value()).endsWith(" ");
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

    /** Throws if a change takes a sum out of range. One that is already out of range may move back towards it. */
    static void checkSum(String path, BigInteger from, BigInteger to) {
        BigInteger max = BigInteger.valueOf(SUM_MAX);
        BigInteger change = to.subtract(from);
        if (to.compareTo(from.max(max)) > 0
                || to.compareTo(from.min(max.negate())) < 0
                || change.bitLength() >= Long.SIZE) {
            throw new IllegalArgumentException("the sum " + Refusals.field(path) + " would leave its range; allowed: "
                    + -SUM_MAX + " to " + SUM_MAX);
        }
    }
}
