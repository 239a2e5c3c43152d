package io.dynamo.server;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Escapes the control characters of keys and values, so that stored data cannot erase or forge lines on a terminal. */
final class Escapes {

    // Control characters, line and paragraph separators, and the characters that reverse the direction of text.
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\u202a-\\u202e\\u2066-\\u2069]");
    private static final Pattern NOT_ASCII = Pattern.compile("[^\\p{ASCII}]");
    private static final HexFormat BYTES = HexFormat.of().withPrefix("\\x");

    private Escapes() {}

    /** Returns a value as one line that identifies its bytes. Non-ASCII bytes are escaped unless it is UTF-8. */
    static String value(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
            return key(text);
        }
        String oneCharPerByte = new String(bytes, StandardCharsets.ISO_8859_1).replace("\\", "\\\\");
        return line(replace(NOT_ASCII, oneCharPerByte, c -> BYTES.formatHex(c.getBytes(StandardCharsets.ISO_8859_1))));
    }

    /** Returns a key as one line that identifies it. */
    static String key(String key) {
        return line(key.replace("\\", "\\\\"));
    }

    /** Returns a message as one line. Backslashes stay as they are, because it may name a file. */
    static String line(String message) {
        return replace(CONTROL, message, c -> switch (c) {
            case "\n" -> "\\n";
            case "\t" -> "\\t";
            default -> BYTES.formatHex(c.getBytes(StandardCharsets.UTF_8));
        });
    }

    /** Like {@link #line}, but keeps line breaks and tabs. */
    static String lines(String text) {
        return replace(CONTROL, text.replace("\r\n", "\n"), c -> c.equals("\n") || c.equals("\t") ? c : line(c));
    }

    /** Returns one line of JSON with the same meaning. */
    static String json(String json) {
        return replace(CONTROL, json, c -> "\\u" + HexFormat.of().toHexDigits(c.charAt(0)));
    }

    private static String replace(Pattern pattern, String text, UnaryOperator<String> escape) {
        return pattern.matcher(text).replaceAll(match -> Matcher.quoteReplacement(escape.apply(match.group())));
    }
}
