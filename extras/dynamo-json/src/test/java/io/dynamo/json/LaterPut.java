package io.dynamo.json;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Models a put beside an earlier call, on plain JSON: the result has everything as it was put, and beyond that only what
 * the earlier call has added.
 *
 * @param mayIncrement whether the earlier call is an update
 */
record LaterPut(boolean mayIncrement) {
    /** The arguments are the same part of the record that both have read, of their two records, and of the merge. */
    boolean allows(JsonNode start, JsonNode earlier, JsonNode put, JsonNode result) {
        if (put.equals(result)) {
            return true;
        }
        if (put.isObject() && result.isObject()) {
            return Stream.concat(put.propertyNames().stream(), result.propertyNames().stream())
                    .allMatch(name -> allows(start.path(name), earlier.path(name), put.path(name), result.path(name)));
        }
        if (put.isArray() && result.isArray()) {
            return allowsElements(start, earlier, put, result);
        }
        if (put.isNull() && result.isArray()) {
            // An insert brings its list back.
            return allowsElements(start, earlier, MissingNode.getInstance(), result);
        }
        boolean isSum = Stream.of(put, result).allMatch(each -> each.isNumber() || each.isMissingNode());
        return (put.isMissingNode() && !earlier.isMissingNode() && !earlier.equals(start))
                || (isSum && mayIncrement && number(result) - number(put) == number(earlier) - number(start));
    }

    private boolean allowsElements(JsonNode start, JsonNode earlier, JsonNode put, JsonNode result) {
        List<JsonNode> added = new ArrayList<>(earlier.valueStream().toList());
        int matched = 0;
        for (JsonNode element : result) {
            JsonNode id = element.path("id");
            if (matched < put.size()
                    && (element.equals(put.get(matched))
                            || (!id.isMissingNode()
                                    && allows(byId(start, id), byId(earlier, id), put.get(matched), element)))) {
                matched++;
            } else if (!added.remove(element) || earlier.equals(start)) {
                return false;
            }
        }
        return matched == put.size();
    }

    private static JsonNode byId(JsonNode list, JsonNode id) {
        return list.valueStream()
                .filter(element -> element.path("id").equals(id))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    private static long number(JsonNode node) {
        return node.isNumber() ? node.asLong() : 0;
    }
}
