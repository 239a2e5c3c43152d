package io.dynamo.json.internal.jackson;

import io.dynamo.api.document.Document;
import io.dynamo.internal.Redacted;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.ValueInstantiationException;

/**
 * Builds the exceptions for values that cannot be stored or read. Applications log them, so they name types and fields,
 * but no value, map key or id. Jackson's own messages quote all of these.
 */
@SuppressWarnings("serial") // the exceptions have no fields
public final class Refusals {

    private static final String REMEDY = "; use a record instead, or Codec.of with your own mapper";

    /** The end of the first sentence of Jackson's message, or the start of its advice or of a quoted value. */
    private static final Pattern END_OF_REASON =
            Pattern.compile("\\.\\s|\\n|: add Module| \\([^(]*Feature\\.|(?<= value) ?[('\"]");

    private Refusals() {}

    /** Reports that a constructor has thrown for a value that was about to be written. */
    public static final class Rejected extends IllegalArgumentException {
        private Rejected(String message, Throwable cause) {
            super(message, cause);
        }
    }

    private static final class Unreadable extends DatabindException {
        private Unreadable(String message, Throwable cause) {
            super(null, message, cause);
        }
    }

    /** Returns the error for a field that would be read back with another value than was written. */
    public static IllegalArgumentException changed(String field) {
        return refusal(field, " = (not shown) would be read as another value" + REMEDY);
    }

    static IllegalArgumentException changed(String field, Class<?> lost) {
        return refusal(field, " = (a " + lost.getTypeName() + ") would be read as another value" + REMEDY);
    }

    static IllegalArgumentException ignored(String field) {
        return refusal(
                field,
                " would be lost, because @JsonIgnore or a similar annotation leaves it out. To store it, remove that annotation"
                        + " (to hide the field from a web API, give that mapper a mix-in), or use a record, whose annotations"
                        + " Records ignores. Only if the data may be lost, declare the field transient");
    }

    static IllegalArgumentException shared(String field) {
        return refusal(
                field,
                " refers to a mutable element of another collection, which would be read as two objects:"
                        + " keep it in one place and refer to it by its key, make it immutable, or give its class @JsonIdentityInfo");
    }

    public static IllegalArgumentException unordered(String field, JavaType type) {
        return refusal(
                field,
                " is a " + type.toCanonical()
                        + ", whose order would be lost; allowed: a List, a Set, a Map, or one sorted by natural order");
    }

    public static IllegalArgumentException tooDeep(String value) {
        return refusal(
                value,
                " is nested too deeply, or contains itself; allowed: " + Document.DEPTH_MAX
                        + " levels of objects, maps and collections. Store the parts under separate keys, and mark a back reference with @JsonBackReference");
    }

    static IllegalStateException erasesUnknown(String field, String names) {
        return new IllegalStateException(String.format(
                Locale.ROOT,
                "nothing is stored, because the update of %.200s could erase or misplace fields that this class does not declare: %.200s."
                        + " Make the change with the release that declares them. If you have removed them for good, list them"
                        + " in @JsonIgnoreProperties on their class",
                field,
                names));
    }

    static IllegalStateException erasesSkipped(String field) {
        return new IllegalStateException(String.format(
                Locale.ROOT,
                "nothing is stored, because the update of %.200s could erase a part that this class skips: the surplus"
                        + " elements of an array, or a value that it reads as null. Make the change with the release"
                        + " that reads it, or replace the value with a put",
                field));
    }

    static IllegalStateException erasesConstant(String field) {
        return new IllegalStateException(String.format(
                Locale.ROOT,
                "nothing is stored, because the update of %.200s could erase a constant that its enum reads as another"
                        + " one. Make the change with the release that declares it. If you have renamed or removed it,"
                        + " list it in @JsonAlias on the constant that replaces it",
                field));
    }

    private static IllegalArgumentException refusal(String field, String problem) {
        return new IllegalArgumentException(String.format(Locale.ROOT, "%.200s", field) + problem);
    }

    /** Returns the error for a value that Jackson cannot write or read back. */
    public static IllegalArgumentException unstorable(String root, JacksonException e) {
        if (e.getCause() instanceof StackOverflowError
                || (e instanceof StreamConstraintsException
                        && e.getOriginalMessage().contains("nesting depth"))) {
            return tooDeep(root);
        }
        String message = path(root, e) + " cannot be stored: " + reason(e);
        if (e instanceof ValueInstantiationException rejected) {
            return new Rejected(rejected.getType().isRecordType() ? message : message + REMEDY, Redacted.of(e));
        }
        return new IllegalArgumentException(message + REMEDY, Redacted.of(e));
    }

    /** Returns the error for stored JSON that Jackson cannot read. */
    static JacksonException unreadable(String root, JacksonException e) {
        return new Unreadable(path(root, e) + " cannot be read: " + reason(e), Redacted.of(e));
    }

    /** Shortens a document's path to its top-level field, because the rest may contain map keys and ids. */
    public static String field(String path) {
        int end = path.indexOf('/', 1);
        return end < 0 ? path : path.substring(0, end) + "/...";
    }

    private static String path(String root, JacksonException e) {
        String path = e.getPath().stream()
                .filter(step -> step.getPropertyName() != null && !isMap(step.from()))
                .map(step -> "." + step.getPropertyName())
                .collect(Collectors.joining("", root, ""));
        return String.format(Locale.ROOT, "%.200s", path);
    }

    private static boolean isMap(Object owner) {
        Class<?> type = owner instanceof Class<?> given ? given : owner.getClass();
        return Map.class.isAssignableFrom(type)
                || Map.Entry.class.isAssignableFrom(type)
                || JsonNode.class.isAssignableFrom(type);
    }

    private static String reason(JacksonException e) {
        if (e instanceof ValueInstantiationException rejected) {
            return "the constructor of " + rejected.getType().getRawClass().getSimpleName() + " rejects it";
        }
        // These describe a class or a limit, not a value.
        boolean wrapsSafeCause =
                e.getClass() == DatabindException.class && e.getCause() != null && Redacted.isSafe(e.getCause());
        return wrapsSafeCause || e instanceof InvalidDefinitionException || e instanceof StreamConstraintsException
                ? END_OF_REASON.split(e.getOriginalMessage(), 2)[0]
                : "Jackson fails with " + e.getClass().getSimpleName();
    }
}
