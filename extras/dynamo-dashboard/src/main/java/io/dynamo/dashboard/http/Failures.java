package io.dynamo.dashboard.http;

import io.dynamo.api.DynamoException;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ValueException;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts exceptions into error responses. */
public final class Failures {

    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);

    private Failures() {}

    /** Handles the exceptions of all routes of a server, and requests that match no route. */
    public static void addTo(RoutesConfig routes) {
        routes.exception(HttpResponseException.class, (e, ctx) -> send(ctx, e, UnaryOperator.identity()));
        routes.exception(Exception.class, (e, ctx) -> send(ctx, e, UnaryOperator.identity()));
    }

    /**
     * Sends the error response for an exception.
     *
     * @param nodeName converts a node's id into its name in the response
     */
    public static void send(Context ctx, Exception e, UnaryOperator<String> nodeName) {
        Problem problem = of(ctx.method() + " " + ctx.path(), e).withNodes(nodeName);
        if (problem.status() == 503) {
            long millis = e instanceof OverloadedException overloaded
                    ? overloaded.retryAfter().toMillis()
                    : 0;
            ctx.header("Retry-After", Long.toString(Math.max(1, (millis + 999) / 1_000)));
        }
        Json.send(ctx.status(problem.status()), Problem.CONTENT_TYPE, problem);
    }

    /** Describes why a request failed, and logs an unexpected exception. */
    public static Problem of(String request, Throwable e) {
        if (e instanceof ProblemException known) {
            return known.problem();
        }
        // An operation of a node ends this way if the node stops meanwhile, or gets no answer from the others.
        if (e instanceof CompletionException && e.getCause() instanceof IllegalStateException unfinished) {
            return Problem.failed(503, "Not confirmed", String.valueOf(unfinished.getMessage()), Outcome.UNKNOWN);
        }
        if (e instanceof CompletionException && e.getCause() != null) {
            return of(request, e.getCause());
        }
        String message = String.valueOf(e.getMessage());
        if (e instanceof HttpResponseException refused) {
            return Problem.of(
                    refused.getStatus(),
                    "Refused",
                    refused.getStatus() == 404 ? "there is no route for " + request : message);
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
            return Problem.failed(status, "The operation failed", message, failed.outcome());
        }
        if (e instanceof IllegalArgumentException) {
            return Problem.of(400, "Bad input", message);
        }
        LOG.error("{} failed", request, e);
        return Problem.failed(500, "Internal error", "see the log of the server", Outcome.UNKNOWN);
    }
}
