package io.dynamo.json.internal.mapping;

import java.math.BigDecimal;
import java.util.regex.Pattern;

/** Keeps numbers exact for readers that hold every number in a double, such as JavaScript and jq 1.6 (RFC 7493). */
public final class JsonNumbers {
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d{0,999})(\\.\\d{1,999})?([eE][+-]?\\d{1,9})?");
    private static final BigDecimal INTEGER_MAX = BigDecimal.valueOf((1L << 53) - 1);

    private JsonNumbers() {}

    /** Returns valid JSON with quotes around each number that a double would change. */
    public static String quoteInexact(String json) {
        StringBuilder result = new StringBuilder(json.length());
        for (int start = 0, end; start < json.length(); start = end) {
            char first = json.charAt(start);
            end = start + 1;
            if (first == '"') {
                while (json.charAt(end) != '"') {
                    end += json.charAt(end) == '\\' ? 2 : 1;
                }
                result.append(json, start, ++end);
            } else if (first == '-' || (first >= '0' && first <= '9')) {
                while (end < json.length() && "0123456789.eE+-".indexOf(json.charAt(end)) >= 0) {
                    end++;
                }
                String number = json.substring(start, end);
                result.append(isInexact(number) ? '"' + number + '"' : number);
            } else {
                result.append(first);
            }
        }
        return result.toString();
    }

    /** Returns whether a text is a JSON number that a double would change. */
    static boolean isInexact(String text) {
        if (!NUMBER.matcher(text).matches()) {
            return false;
        }
        BigDecimal number = new BigDecimal(text);
        if (text.chars().allMatch(c -> c == '-' || Character.isDigit(c))) {
            return number.abs().compareTo(INTEGER_MAX) > 0;
        }
        double rounded = number.doubleValue();
        return Double.isInfinite(rounded) || BigDecimal.valueOf(rounded).compareTo(number) != 0;
    }
}
