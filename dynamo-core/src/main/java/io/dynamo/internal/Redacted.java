package io.dynamo.internal;

import java.io.InvalidClassException;
import java.io.NotSerializableException;
import java.lang.reflect.InaccessibleObjectException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for an exception of a codec, a reconciler or a constructor, whose message may quote a stored value. It has
 * the class names and stack traces of that exception and its causes, and only those messages that are known to be safe.
 */
public final class Redacted extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final int CAUSES_MAX = 32; // causes can form a cycle

    /** The exceptions whose messages name only classes. */
    private static final List<Class<?>> SAFE_TYPES = List.of(
            ClassNotFoundException.class,
            NoClassDefFoundError.class,
            IllegalAccessException.class,
            InaccessibleObjectException.class,
            StackOverflowError.class,
            InvalidClassException.class,
            NotSerializableException.class);

    /** The classes of this library that decode values, and quote none in the exceptions that they create. */
    private static final Pattern SAFE_SOURCES = Pattern.compile("io\\.dynamo\\.(api\\.document\\.TreeDecoder"
            + "|internal\\.operation\\.TypedReadResult|json\\.internal\\.\\w+\\.(Annotations|Declarations|ListEdit|Refusals)"
            + "|spring\\.(AttributeCodec|BoundedObjectStream))(\\$.*)?");

    private Redacted(Throwable failure, @Nullable Throwable cause) {
        super(isSafe(failure) ? failure.toString() : failure.getClass().getName() + " (message not shown)", cause);
        setStackTrace(failure.getStackTrace());
    }

    /** Returns an exception that is safe to log in place of the given one. */
    public static Throwable of(Throwable failure) {
        return of(failure, CAUSES_MAX);
    }

    private static Throwable of(Throwable failure, int causesLeft) {
        if (failure instanceof Redacted) {
            return failure;
        }
        Throwable cause = failure.getCause();
        return new Redacted(failure, cause == null || causesLeft == 0 ? null : of(cause, causesLeft - 1));
    }

    /** Returns whether the message of an exception is known to quote no value. */
    public static boolean isSafe(Throwable failure) {
        StackTraceElement[] trace = failure.getStackTrace();
        return SAFE_TYPES.contains(failure.getClass())
                || (trace.length > 0
                        && SAFE_SOURCES.matcher(trace[0].getClassName()).matches());
    }
}
