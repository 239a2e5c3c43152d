package io.dynamo.core.codec;

import java.util.regex.Pattern;

/**
 * Makes text that another process has sent safe for log lines and health reports: no line breaks or other invisible
 * characters, and no more than 500 characters.
 */
public final class ForeignText {

    private static final int CHARS_MAX = 500;
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    private ForeignText() {}

    /** Returns the text, shortened, with a question mark for each invisible character. */
    public static String sanitize(String text) {
        String start = text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX) + "...";
        return INVISIBLE.matcher(start).replaceAll("?");
    }

    /**
     * Returns the text unchanged if it is already safe. Used for names and other values that must not be altered.
     *
     * @throws IllegalArgumentException if it is not safe
     */
    static String requireSafe(String field, String text) {
        if (text.length() > CHARS_MAX || INVISIBLE.matcher(text).find()) {
            throw new IllegalArgumentException(
                    field + " '" + sanitize(text) + "'; allowed: at most " + CHARS_MAX + " visible characters");
        }
        return text;
    }
}
