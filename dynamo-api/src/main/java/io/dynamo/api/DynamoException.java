package io.dynamo.api;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a valid request fails. Programming errors are reported as {@link IllegalArgumentException} or
 * {@link IllegalStateException} instead.
 *
 * <p>A failed write may still have been applied, so check {@link #outcome()} before you retry it. Each subclass has
 * accessors for the details of its failure. Line breaks and other control characters of a key are escaped in the message.
 */
public abstract sealed class DynamoException extends RuntimeException
        permits QuorumException,
                OverloadedException,
                InvalidContextException,
                ConflictException,
                LimitExceededException,
                ConfigException,
                StorageFailedException,
                UnavailableException,
                ValueException,
                WriteIdException {

    private static final long serialVersionUID = 1L;
    private static final String RETRY_ADVICE = "; the write may have been applied: retry it with its write id ";

    /** Control characters, line and paragraph separators, and those that are invisible or reverse the direction of text. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private final Outcome outcome;
    private final @Nullable WriteId writeId;

    DynamoException(String message, Outcome outcome, @Nullable Throwable cause) {
        this(message, outcome, null, cause);
    }

    DynamoException(String message, Outcome outcome, @Nullable WriteId writeId, @Nullable Throwable cause) {
        super(escape(message), cause);
        this.outcome = outcome;
        this.writeId = writeId;
    }

    /** Lists problems, each on a line of its own. */
    DynamoException(String title, List<String> problems) {
        super(
                Stream.concat(Stream.of(title), problems.stream()).collect(Collectors.joining("\n  ")),
                /* cause= */ null);
        this.outcome = Outcome.NOT_APPLIED;
        this.writeId = null;
    }

    /**
     * {@return a text with its invisible characters escaped as in Java, so that a key cannot forge lines in a log} The
     * constructors apply this to every message. Other exceptions that name a key must call it.
     *
     * <p><b>Internal:</b> only the modules of this library use it, and any release may change it.
     *
     * @hidden
     */
    public static String escape(String text) {
        return INVISIBLE.matcher(text).replaceAll(found -> Matcher.quoteReplacement(escaped(found.group())));
    }

    private static String escaped(String character) {
        return switch (character) {
            case "\n" -> "\\n";
            case "\r" -> "\\r";
            case "\t" -> "\\t";
            default ->
                character
                        .chars()
                        .mapToObj(unit -> "\\u" + HexFormat.of().toHexDigits((char) unit))
                        .collect(Collectors.joining());
        };
    }

    static String retryAdvice(Outcome outcome, @Nullable WriteId writeId) {
        if (writeId == null) {
            return "";
        }
        return outcome == Outcome.NOT_APPLIED ? "; nothing was written" : RETRY_ADVICE + writeId;
    }

    /**
     * Returns the message without the advice to retry under a write id, also if it quotes that of a remote node.
     *
     * @hidden
     */
    public final String messageWithoutAdvice() {
        String message = String.valueOf(getMessage());
        int advice = message.indexOf(RETRY_ADVICE);
        return advice < 0 ? message : message.substring(0, advice);
    }

    /**
     * Returns whether the write may have been applied.
     *
     * @return the outcome; {@link Outcome#NOT_APPLIED} for every failed read
     */
    public final Outcome outcome() {
        return outcome;
    }

    /**
     * Returns the id of the failed write. Retry with {@link Option#retryOf} to resolve its outcome without writing
     * twice.
     *
     * @return the id; always present if the outcome of a single write is {@link Outcome#UNKNOWN}, and empty for a read
     */
    public final Optional<WriteId> writeId() {
        return Optional.ofNullable(writeId);
    }
}
