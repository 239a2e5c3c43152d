package io.dynamo.spi.internal;

import io.dynamo.api.DynamoException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;

/**
 * Asks for the documents whose top-level field may have a value, or may contain it as an element (ADR 0079). The result
 * may include others, so the caller must check each.
 *
 * @param field the stored name of the field
 * @param json the value as JSON
 * @param includesAbsent whether a document that lacks the field reads as that value
 */
public record FieldQuery(String field, String json, boolean includesAbsent) {
    private static final int FIELD_BYTES_MAX = 128;
    private static final int JSON_CHARS_MAX = 32 << 10;

    /** Checks the lengths. */
    public FieldQuery {
        checkField(field);
        if (json.length() > JSON_CHARS_MAX) {
            throw new IllegalArgumentException("the value for " + DynamoException.escape(field) + " has "
                    + json.length() + " characters as JSON; allowed: at most " + JSON_CHARS_MAX);
        }
    }

    /** Throws {@link IllegalArgumentException} if no index can have a field of this name. */
    public static void checkField(String field) {
        int bytes = field.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > FIELD_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the name of an indexed field has " + bytes + " bytes; allowed: 1 to " + FIELD_BYTES_MAX);
        }
    }

    /** {@return the {@linkplain IndexTerms terms} of which a matching document has at least one} */
    public Set<Long> terms() {
        Set<Long> terms = new TreeSet<>();
        terms.add(IndexTerms.ofJson(json));
        terms.add(IndexTerms.IRREGULAR);
        if (includesAbsent) {
            terms.add(IndexTerms.ABSENT);
        }
        return terms;
    }
}
