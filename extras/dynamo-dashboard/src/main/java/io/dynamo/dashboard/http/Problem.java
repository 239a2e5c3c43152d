package io.dynamo.dashboard.http;

import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReplicaAnswer;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The body of an error response (RFC 9457). Components that do not apply are null, and are omitted from the JSON.
 *
 * @param title the kind of problem
 * @param detail what is wrong with this request
 * @param field the name of the invalid input; {@code value} is that input, and {@code allowed} describes valid ones
 * @param outcome whether a failed write may have been applied
 * @param required the number of replicas that had to answer
 * @param acknowledged the number of replicas that did
 * @param context the context of a read that found no value
 */
public record Problem(
        String title,
        int status,
        String detail,
        @Nullable String field,
        @Nullable String value,
        @Nullable String allowed,
        @Nullable Outcome outcome,
        @Nullable Integer required,
        @Nullable Integer acknowledged,
        @Nullable List<Replica> replicas,
        @Nullable Long traceId,
        @Nullable String context) {

    public static final String CONTENT_TYPE = "application/problem+json";

    private static final int SHOWN_CHARS_MAX = 160;

    /** The answer of one replica. */
    public record Replica(String node, ReplicaAnswer.Status status, String detail) {}

    public static Problem of(int status, String title, String detail) {
        return failed(status, title, detail, null);
    }

    public static Problem failed(int status, String title, String detail, @Nullable Outcome outcome) {
        return new Problem(title, status, detail, null, null, null, outcome, null, null, null, null, null);
    }

    static Problem of(QuorumException e) {
        String detail = "Only " + e.acknowledged() + " of the " + e.required() + " required replicas responded.";
        if (e.writeId().isPresent()) {
            detail += e.outcome() == Outcome.NOT_APPLIED
                    ? " Nothing was written."
                    : " The write may still have been applied.";
        }
        List<Replica> replicas = e.replicas().stream()
                .map(answer -> new Replica(answer.node(), answer.status(), answer.detail()))
                .toList();
        return new Problem(
                "Too few replicas responded",
                503,
                detail,
                null,
                null,
                null,
                e.outcome(),
                e.required(),
                e.acknowledged(),
                replicas,
                null,
                null);
    }

    /** Returns an exception that names the field, its value and what is allowed. */
    public static ProblemException badInput(String field, String value, String allowed) {
        String detail = field + " = " + truncate(value) + "; allowed: " + allowed;
        return new Problem(
                        "Bad input", 400, detail, field, truncate(value), allowed, null, null, null, null, null, null)
                .exception();
    }

    /** Returns an exception for a read that found no value. Its context lets the next write replace a tombstone. */
    public static ProblemException noKey(String key, @Nullable Long traceId, String context) {
        String detail = "there is no key " + truncate(key);
        return new Problem("Not found", 404, detail, null, null, null, null, null, null, null, traceId, context)
                .exception();
    }

    public static ProblemException notFound(String detail) {
        return of(404, "Not found", detail).exception();
    }

    /** Shortens input that an error message quotes. */
    public static String truncate(String input) {
        return input.length() <= SHOWN_CHARS_MAX ? input : input.substring(0, SHOWN_CHARS_MAX) + "…";
    }

    public Problem withTrace(@Nullable Long id) {
        return with(replicas, id);
    }

    /** Renames the nodes that the problem lists. */
    public Problem withNodes(UnaryOperator<String> name) {
        return replicas == null
                ? this
                : with(
                        replicas.stream()
                                .map(one -> new Replica(name.apply(one.node()), one.status(), one.detail()))
                                .toList(),
                        traceId);
    }

    private Problem with(@Nullable List<Replica> answers, @Nullable Long trace) {
        return new Problem(
                title, status, detail, field, value, allowed, outcome, required, acknowledged, answers, trace, context);
    }

    public ProblemException exception() {
        return new ProblemException(this);
    }
}
