package io.dynamo.tests.sim;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** Creates and parses the values that clients write. Each contains its key, the number of its write, and a checksum. */
final class TestValues {

    private static final Pattern FORM = Pattern.compile("(.+)#(\\d{1,9})/([0-9a-f]{8})", Pattern.DOTALL);

    private TestValues() {}

    /** Returns the value of a write. */
    static String of(String key, int number) {
        String named = key + "#" + number;
        return named + "/" + checksum(named);
    }

    /** Returns the number of the write that created a value; -1 if it is corrupt or belongs to another key. */
    static int numberIn(String key, String value) {
        Matcher form = FORM.matcher(value);
        return form.matches() && form.group(1).equals(key) && value.equals(of(key, number(form))) ? number(form) : -1;
    }

    /** Returns the number of the write that created a value, for any key; -1 if it is corrupt. */
    static int numberIn(byte[] value) {
        Matcher form = FORM.matcher(new String(value, StandardCharsets.UTF_8));
        return form.matches() ? numberIn(form.group(1), form.group()) : -1;
    }

    /** Returns a value in words for messages, beginning with its key. */
    static String describe(byte[] value) {
        Matcher form = FORM.matcher(new String(value, StandardCharsets.UTF_8));
        return form.matches() ? form.group(1) + ": #" + form.group(2) : "a corrupt value";
    }

    private static int number(Matcher form) {
        return Integer.parseInt(form.group(2));
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return String.format(Locale.ROOT, "%08x", crc.getValue());
    }
}
