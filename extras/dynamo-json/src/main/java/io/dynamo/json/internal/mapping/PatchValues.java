package io.dynamo.json.internal.mapping;

import io.dynamo.api.document.Document;
import io.dynamo.json.internal.jackson.Jackson;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Checks the values of a {@link RecordPatch}. The record's class is unknown, so the stored value serves as the
 * <em>model</em> of what a field can read. Another JSON type is always refused. A value that only some Java types of
 * the model's form can read is a <em>doubt</em>, and is refused unless the patch is forced.
 */
record PatchValues(boolean isForced) {
    static final String TYPE = "@type";
    /** How many stored elements a new one is compared with. */
    private static final int MODELS_MAX = 16;

    private static final int SCALE_MAX = 400;

    /** Returns the value to store. An object keeps the members that are left out. */
    JsonNode merge(String path, JsonNode stored, JsonNode wanted) {
        return conform(path, stored, wanted, /* isElement= */ false);
    }

    /** Returns the elements to store. Those that are stored already keep their spelling. */
    ArrayNode elements(String path, List<JsonNode> stored, JsonNode wanted) {
        Map<String, JsonNode> known = new HashMap<>();
        stored.forEach(element -> known.put(key(element), element));
        stored.forEach(element -> known.put(Jackson.text(element), element));
        Map<String, List<JsonNode>> models = stored.stream()
                .filter(element -> !element.isNull())
                .collect(Collectors.groupingBy(element -> element.path(TYPE).toString()));
        ArrayNode result = Jackson.NODES.arrayNode();
        for (JsonNode element : wanted) {
            String text = Jackson.text(element);
            JsonNode same = known.get(known.containsKey(text) ? text : key(element));
            String at = path + "/" + result.size();
            result.add(same != null ? same : newElement(at, models, element));
        }
        return result;
    }

    private JsonNode newElement(String path, Map<String, List<JsonNode>> modelsByType, JsonNode wanted) {
        if (modelsByType.isEmpty()) {
            doubt(path, "is in a collection without elements, so its type is unknown");
            return wanted;
        }
        List<JsonNode> models = modelsByType.get(wanted.path(TYPE).toString());
        if (models == null) {
            throw refusal(path, "has another " + TYPE + " than the stored elements");
        }
        IllegalArgumentException first = null;
        for (JsonNode model : models.subList(0, Math.min(models.size(), MODELS_MAX))) {
            try {
                return conform(path, model, wanted, /* isElement= */ true);
            } catch (IllegalArgumentException e) {
                first = first == null ? e : first;
            }
        }
        throw Objects.requireNonNull(first);
    }

    private JsonNode conform(String path, JsonNode model, JsonNode given, boolean isElement) {
        if (!given.isContainer() && !model.isContainer() && key(given).equals(key(model))) {
            return model;
        }
        boolean isQuotedNumber = model.isNumber() && given.isString() && JsonNumbers.isInexact(given.asString());
        JsonNode wanted = isQuotedNumber ? StoredForm.parse(given.asString()) : given;
        if (wanted.isNull()) {
            doubtNull(path);
            return wanted;
        }
        if (model.isNull()) {
            if (wanted.isContainer()) {
                throw refusal(path, "is null; allowed: a string, a number or a boolean");
            }
            doubt(path, "is null, so its type is unknown");
            return wanted;
        }
        if (model.getNodeType() != wanted.getNodeType() || (model.isIntegralNumber() && !wanted.isIntegralNumber())) {
            throw otherType(path, describe(model), wanted);
        }
        if (model.isObject()) {
            return object(path, model, wanted, isElement);
        } else if (model.isArray()) {
            return elements(path, new ArrayList<>(model.values()), wanted);
        } else if (model.isIntegralNumber()) {
            checkWidth(path, model.bigIntegerValue(), wanted.bigIntegerValue());
        } else if (model.isNumber()) {
            return decimal(path, model.decimalValue(), wanted.decimalValue());
        } else if (model.isString()) {
            TextForm.doubt(model.asString(), wanted.asString()).ifPresent(reason -> doubt(path, reason));
        }
        return wanted;
    }

    private JsonNode object(String path, JsonNode model, JsonNode wanted, boolean isElement) {
        ObjectNode result = Jackson.NODES.objectNode().setAll((ObjectNode) model);
        wanted.forEachEntry((name, member) -> {
            String at = Document.path(path, name);
            boolean mayBeEntry = !isElement && !name.equals(TYPE);
            if (!model.has(name)) {
                if (!mayBeEntry || member.isNull()) {
                    throw unknown(at);
                }
                result.set(name, newEntry(path, name, model.valueStream(), member));
                return;
            }
            if (mayBeEntry && member.isNull() && !model.get(name).isNull()) {
                doubtRemoval(path, at);
                result.remove(name);
                return;
            }
            if (name.equals(TYPE) && !member.equals(model.get(name))) {
                throw refusal(at, "names the subtype, which cannot change");
            }
            result.set(name, conform(at, model.get(name), member, isElement));
        });
        if (isElement && wanted.size() < model.size()) {
            throw incomplete(path);
        }
        return result;
    }

    /** Returns the value to store for a new entry of a map. The first of the other entries is its model. */
    JsonNode newEntry(String map, String name, Stream<JsonNode> others, JsonNode wanted) {
        String path = Document.path(map, name);
        if (!isForced) {
            throw refusal(path, "is not in the record. If " + map + " is a map, add --force to add this entry");
        }
        return others.filter(other -> !other.isNull())
                .findFirst()
                // Beside other types, an integer is a sum of a nested record. Earlier releases did not store one of 0.
                .filter(model -> model.isNumber() || !wanted.isIntegralNumber())
                .map(model -> conformEntry(path, model, wanted))
                .orElse(wanted);
    }

    /** The entries may be maps themselves, or of several subtypes, so only the members that both have are compared. */
    private JsonNode conformEntry(String path, JsonNode model, JsonNode wanted) {
        if (StoredForm.isAbsent(model)) {
            return wanted;
        } else if (!model.isObject() || !wanted.isObject()) {
            return conform(path, model, wanted, /* isElement= */ true);
        }
        ObjectNode result = Jackson.NODES.objectNode();
        wanted.forEachEntry(
                (name, member) -> result.set(name, conformEntry(Document.path(path, name), model.path(name), member)));
        return result;
    }

    void doubtRemoval(String map, String path) {
        if (!isForced) {
            throw refusal(path, "would be removed. If " + map + " is a map, add --force to remove this entry");
        }
    }

    /** Assumes the narrowest of int, long and BigInteger that holds the stored number. */
    void checkWidth(String path, BigInteger stored, BigInteger wanted) {
        if (stored.bitLength() < Integer.SIZE && wanted.bitLength() >= Integer.SIZE) {
            doubt(path, "may be an int, which allows " + Integer.MIN_VALUE + " to " + Integer.MAX_VALUE);
        } else if (stored.bitLength() < Long.SIZE && wanted.bitLength() >= Long.SIZE) {
            doubt(path, "may be a long, which allows " + Long.MIN_VALUE + " to " + Long.MAX_VALUE);
        }
    }

    /** Assumes the narrowest of float, double and BigDecimal that holds the stored number. */
    private JsonNode decimal(String path, BigDecimal stored, BigDecimal given) {
        if (Math.abs((long) given.scale()) > SCALE_MAX || given.precision() > SCALE_MAX) {
            throw refusal(path, "allows at most " + SCALE_MAX + " digits");
        }
        // Without a fraction, it would be an integer from now on.
        BigDecimal wanted = given.scale() == 0 ? given.setScale(1) : given;
        if (isReadAs(stored, stored.floatValue()) && !isReadAs(wanted, wanted.floatValue())) {
            doubt(path, "may be a float, which cannot hold the new number");
        } else if (isReadAs(stored, stored.doubleValue()) && !isReadAs(wanted, wanted.doubleValue())) {
            doubt(path, "may be a double, which cannot hold the new number");
        }
        return Jackson.NODES.numberNode(wanted);
    }

    /** A field reads a number if rounding changes none of its digits. */
    private static boolean isReadAs(BigDecimal number, double rounded) {
        return Double.isFinite(rounded)
                && Math.abs((long) number.scale()) <= SCALE_MAX
                && new BigDecimal(rounded).subtract(number).abs().compareTo(number.ulp()) < 0;
    }

    /** Returns a text that is equal for equal values, however jq or {@link JsonNumbers} has spelled their numbers. */
    static String key(JsonNode value) {
        if (value.isNumber()) {
            String text = Jackson.text(value);
            return JsonNumbers.isInexact(text)
                    ? Jackson.quote(text)
                    : value.decimalValue().stripTrailingZeros().toString();
        }
        if (value.isObject()) {
            return value.propertyStream()
                    .map(member -> Jackson.quote(member.getKey()) + ":" + key(member.getValue()))
                    .sorted()
                    .collect(Collectors.joining(",", "{", "}"));
        }
        return value.isArray()
                ? value.valueStream().map(PatchValues::key).collect(Collectors.joining(",", "[", "]"))
                : Jackson.text(value);
    }

    void doubtNull(String path) {
        doubt(path, "may not allow null, which is stored as a value and removes nothing");
    }

    void doubt(String path, String reason) {
        if (!isForced) {
            throw refusal(path, reason + ". If the record's class can read the new value, add --force");
        }
    }

    static IllegalArgumentException unknown(String path) {
        return refusal(path, "is not in the record; allowed: the fields that get shows");
    }

    static IllegalArgumentException incomplete(String path) {
        return refusal(path, "lacks a field; an array replaces the collection, so give all elements with all fields");
    }

    static IllegalArgumentException otherType(String path, String stored, JsonNode wanted) {
        return refusal(path, "is " + stored + ", and cannot become " + describe(wanted));
    }

    static IllegalArgumentException refusal(String path, String reason) {
        return new IllegalArgumentException("nothing was changed: " + path + " " + reason);
    }

    private static String describe(JsonNode value) {
        return switch (value.getNodeType()) {
            case OBJECT -> "an object";
            case ARRAY -> "an array";
            case STRING -> "a string";
            case BOOLEAN -> "a boolean";
            case NUMBER -> value.isIntegralNumber() ? "an integer" : "a decimal";
            default -> "null";
        };
    }
}
