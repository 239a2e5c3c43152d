package io.dynamo.dashboard.http;

import io.dynamo.api.DynamoException;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.ReplicaAnswer.Status;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns exceptions into answers. */
public final class Failures {

    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);
    private static final Set<Status> GOOD =
            Set.of(Status.ACKNOWLEDGED, Status.HINTED, Status.VALUE, Status.TOMBSTONE, Status.NOT_FOUND);

    private Failures() {}

    /** Treats what never reaches a route of the API. */
    public static void addTo(RoutesConfig routes) {
        routes.exception(HttpResponseException.class, (e, ctx) -> send(ctx, of(ctx, e)));
        routes.exception(Exception.class, (e, ctx) -> send(ctx, of(ctx, e)));
    }

    public static Problem of(Context ctx, Exception e) {
        if (e instanceof HttpResponseException refused) {
            String detail = refused.getStatus() == 404 ? "there is nothing at " + ctx.path() : text(e);
            return Problem.of(refused.getStatus(), "Refused", detail);
        }
        return of(ctx.method() + " " + ctx.path(), e);
    }

    /**
     * Says why a request failed.
     *
     * @param request names it in the log if the reason is not known
     */
    public static Problem of(String request, Throwable e) {
        if (e instanceof Problem.ProblemException known) {
            return known.problem();
        }
        if (e instanceof CompletionException && e.getCause() != null) {
            return of(request, e.getCause());
        }
        if (e instanceof QuorumException quorum) {
            return of(quorum);
        }
        if (e instanceof InvalidContextException) {
            return Problem.badInput("context", "(not valid)", "the context of an earlier answer for this key")
                    .problem();
        }
        if (e instanceof DynamoException failed) {
            int status = e instanceof LimitExceededException ? 409 : 503;
            return new Problem(
                    "The node refused", status, text(e), null, null, failed.outcome(), null, null, null, null, null);
        }
        if (e instanceof IllegalArgumentException) {
            return Problem.of(400, "Bad input", text(e));
        }
        LOG.error("{} failed", request, e);
        return new Problem(
                "Internal error", 500, "the log tells more", null, null, Outcome.UNKNOWN, null, null, null, null, null);
    }

    /** Says which replicas answered, and of a write whether it may have been stored. */
    private static Problem of(QuorumException e) {
        boolean isWrite = e.writeId().isPresent();
        List<Problem.Replica> replicas =
                e.replicas().stream().map(Failures::replica).toList();
        String outcome = e.outcome() == Outcome.NOT_APPLIED
                ? " Nothing was written."
                : " It may have been written all the same.";
        return new Problem(
                "Too few replicas answered",
                503,
                "Only " + e.acknowledged() + " of the " + e.required() + " replicas that are needed have answered."
                        + (isWrite ? outcome : ""),
                null,
                null,
                isWrite ? e.outcome() : null,
                e.required(),
                e.acknowledged(),
                replicas,
                null,
                null);
    }

    private static Problem.Replica replica(ReplicaAnswer answer) {
        String words = answer.status().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return new Problem.Replica(
                answer.node(),
                GOOD.contains(answer.status()),
                answer.detail().isEmpty() ? words : words + ": " + answer.detail());
    }

    public static void send(Context ctx, Problem problem) {
        ctx.status(problem.status())
                .contentType(Problem.CONTENT_TYPE)
                .header("Cache-Control", "no-store")
                .result(Json.write(problem));
    }

    private static String text(Throwable e) {
        return String.valueOf(e.getMessage());
    }
}
