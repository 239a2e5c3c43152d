package io.dynamo.dashboard.http;

import io.dynamo.api.DynamoException;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ValueException;
import io.dynamo.internal.ForeignText;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts exceptions into error responses. */
public final class Failures {

    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);

    private Failures() {}

    /** Returns the header {@code Retry-After} of a response with status 503, in seconds. */
    public static String retryAfter(Exception e) {
        long millis = e instanceof OverloadedException overloaded
                ? overloaded.retryAfter().toMillis()
                : 0;
        return Long.toString(Math.max(1, (millis + 999) / 1_000));
    }

    /** Describes why a request failed, and logs an unexpected exception. */
    public static Problem of(String request, Throwable e) {
        if (e instanceof ProblemException known) {
            return known.problem();
        }
        // An asynchronous operation fails like this if its node stops, or gets no response from the other nodes.
        if (e instanceof CompletionException && e.getCause() instanceof IllegalStateException unfinished) {
            return Problem.failed(503, "Not confirmed", String.valueOf(unfinished.getMessage()), Outcome.UNKNOWN);
        }
        if (e instanceof CompletionException && e.getCause() != null) {
            return of(request, e.getCause());
        }
        String message = String.valueOf(e.getMessage());
        if (e instanceof SecurityException) {
            return Problem.of(403, "Refused", message);
        }
        if (e instanceof QuorumException quorum) {
            return Problem.of(quorum);
        }
        if (e instanceof InvalidContextException) {
            return Problem.badInput("context", message, "the context of an earlier response for this key")
                    .problem();
        }
        if (e instanceof DynamoException failed) {
            int status = e instanceof LimitExceededException ? 409 : e instanceof ValueException ? 500 : 503;
            String title = failed.outcome() == Outcome.UNKNOWN ? "Not confirmed" : "The operation failed";
            return Problem.failed(status, title, message, failed.outcome());
        }
        if (e instanceof IllegalArgumentException) {
            return Problem.of(400, "Bad input", message);
        }
        LOG.error("{} failed", ForeignText.oneLine(request), ForeignText.loggable(e));
        return Problem.failed(500, "Internal error", "see the log of the server", Outcome.UNKNOWN);
    }
}
