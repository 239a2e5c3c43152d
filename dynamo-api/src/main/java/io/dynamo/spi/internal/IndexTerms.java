package io.dynamo.spi.internal;

import io.dynamo.api.document.Document;
import io.dynamo.api.document.SlotTable;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Computes the <em>terms</em> under which an index lists a document (ADR 0079). A term is the hash of a value. Values
 * that a record class may read as equal have the same term: it ignores JSON's quotes and escapes, the spelling of numbers, case, accents and
 * surrounding white space. Terms are stored, so a change of this class needs new indexes.
 */
public final class IndexTerms {
    /** The term of a document that may lack the field, which then reads as that of the initial record. */
    public static final long ABSENT = 0;

    /** The term of a field whose value cannot be told from one document, such as a sum. Every look-up includes it. */
    public static final long IRREGULAR = 1;

    /** The texts that are no value: null, and the markers of a set, of a list and of an empty array. */
    private static final Set<String> EMPTY = Set.of("null", "set", Document.BRANCH, "[]");

    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";
    private static final int HEX_DIGITS = 4;
    private static final int NUMBER_CHARS_MAX = 1_000;
    private static final Pattern NUMBER = Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)(E[+-]?\\d{1,8})?");

    private IndexTerms() {}

    /** {@return the terms of a top-level field of a stored value; none if that is no document} */
    public static Set<Long> of(byte[] value, String field) {
        try {
            return Document.isEncoded(value) ? of(Document.CODEC.decode(value), field) : new TreeSet<>();
        } catch (IllegalArgumentException malformed) {
            return new TreeSet<>();
        }
    }

    /** {@return the terms of all values and elements that a merge with other documents may show at a top-level field} */
    public static Set<Long> of(Document document, String field) {
        String path = Document.path("", field);
        SlotTable table = document.table("");
        Set<Long> terms = new TreeSet<>();
        var values = table.allValues(path);
        for (String text : values) {
            if (!EMPTY.contains(text)) {
                terms.add(ofJson(text));
            }
        }
        for (String name : table.allChildNames(path)) {
            // The name of a list element may have a suffix, and the empty name marks a list.
            int suffix = name.lastIndexOf('#');
            if (!name.isEmpty()) {
                terms.add(ofJson(suffix > name.lastIndexOf('"') ? name.substring(0, suffix) : name));
            }
        }
        if (values.isEmpty()) {
            terms.add(ABSENT);
        }
        if (table.hasIncrements(path)) {
            terms.add(IRREGULAR);
        }
        return terms;
    }

    /** {@return the term of a JSON text} A document may hold any text, which then reads as a string. */
    public static long ofJson(String json) {
        String text = json.trim();
        String value = text.startsWith("\"") ? unquote(text) : text.startsWith("[") ? null : text;
        // A later version of Unicode may give an unassigned character a case.
        if (value == null || !value.codePoints().allMatch(Character::isDefined)) {
            return IRREGULAR;
        }
        return ByteBuffer.wrap(Hashes.sha256().digest(canonical(fold(value)).getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }

    /** Returns the content of a JSON string; null if the text is none. */
    private static @Nullable String unquote(String json) {
        StringBuilder text = new StringBuilder(json.length());
        int end = json.length() - 1;
        int at = 1;
        while (at < end && json.charAt(at) != '"' && json.charAt(at) >= ' ') {
            if (json.charAt(at) != '\\') {
                text.append(json.charAt(at++));
            } else if (ESCAPES.indexOf(json.charAt(at + 1)) >= 0) {
                text.append(ESCAPED.charAt(ESCAPES.indexOf(json.charAt(at + 1))));
                at += 2;
            } else if (json.charAt(at + 1) == 'u' && isHex(json, at + 2)) {
                text.append((char) HexFormat.fromHexDigits(json, at + 2, at + 2 + HEX_DIGITS));
                at += 2 + HEX_DIGITS;
            } else {
                return null;
            }
        }
        return at == end && json.charAt(end) == '"' ? text.toString() : null;
    }

    private static boolean isHex(String text, int from) {
        return from + HEX_DIGITS <= text.length()
                && text.substring(from, from + HEX_DIGITS).chars().allMatch(HexFormat::isHexDigit);
    }

    /** Gives all spellings of a number the same text, as for 0.00050 and 5.0E-4. */
    private static String canonical(String text) {
        return text.length() <= NUMBER_CHARS_MAX && NUMBER.matcher(text).matches()
                ? new BigDecimal(text).stripTrailingZeros().toString()
                : text;
    }

    /** Accents go too, because Turkish and Lithuanian add or remove dots when they change the case. */
    private static String fold(String text) {
        String upper = text.toLowerCase(Locale.ROOT).toUpperCase(Locale.ROOT);
        String decomposed = Normalizer.normalize(upper, Normalizer.Form.NFD);
        StringBuilder folded = new StringBuilder(decomposed.length());
        for (int i = 0; i < decomposed.length(); i++) {
            char next = decomposed.charAt(i);
            if (next < 0x300 || next > 0x36f) {
                folded.append(Character.isWhitespace(next) ? ' ' : next);
            }
        }
        return folded.toString().trim();
    }
}
