package io.dynamo.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Makes text from a caller or another process safe for log lines and health reports, by replacing line breaks and other
 * invisible characters.
 */
public final class ForeignText {

    private static final int CHARS_MAX = 500;
    private static final int CAUSES_MAX = 32; // causes can form a cycle
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    private ForeignText() {}

    /** Returns the start of the text, {@linkplain #oneLine as one line}. */
    public static String sanitize(String text) {
        return oneLine(text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX) + "...");
    }

    /** Returns the whole text, with a question mark for each invisible character. */
    public static String oneLine(String text) {
        return INVISIBLE.matcher(text).replaceAll("?");
    }

    /**
     * Returns an exception that is safe to log, although its messages may quote keys or values. This is the given one if
     * possible, and otherwise a substitute with its stack trace and all messages in one line.
     */
    public static Throwable loggable(Throwable failure) {
        List<Throwable> all = new ArrayList<>(List.of(failure));
        for (int i = 0; i < Math.min(all.size(), CAUSES_MAX); i++) {
            Optional.ofNullable(all.get(i).getCause()).ifPresent(all::add);
            all.addAll(List.of(all.get(i).getSuppressed()));
        }
        Throwable substitute = new Throwable(oneLine(all.toString()));
        substitute.setStackTrace(failure.getStackTrace());
        return all.size() > CAUSES_MAX || INVISIBLE.matcher(all.toString()).find() ? substitute : failure;
    }

    /**
     * Returns the text unchanged if it is already safe. Used for names and other values that must not be altered.
     *
     * @throws IllegalArgumentException if it is not safe
     */
    public static String requireSafe(String field, String text) {
        if (text.length() > CHARS_MAX || INVISIBLE.matcher(text).find()) {
            throw new IllegalArgumentException(
                    field + " '" + sanitize(text) + "'; allowed: at most " + CHARS_MAX + " visible characters");
        }
        return text;
    }
}
