package io.dynamo.dashboard.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.dynamo.api.Outcome;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An answer that is not the one asked for (RFC 9457, {@code application/problem+json}).
 *
 * @param title the kind of problem
 * @param status the HTTP status
 * @param detail what is wrong with this request
 * @param field the input that is wrong
 * @param allowed what may be given there
 * @param outcome what is known about a write that failed
 * @param required how many replicas had to answer
 * @param acks how many did
 * @param replicas what each replica answered
 * @param traceId names the trace of the request
 * @param context gives a write the knowledge of a read that found nothing
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Problem(
        String title,
        int status,
        String detail,
        @Nullable String field,
        @Nullable String allowed,
        @Nullable Outcome outcome,
        @Nullable Integer required,
        @Nullable Integer acks,
        @Nullable List<Replica> replicas,
        @Nullable Long traceId,
        @Nullable String context) {

    static final String CONTENT_TYPE = "application/problem+json";

    /**
     * What one replica answered.
     *
     * @param node its id
     * @param ok whether it did what it was asked for
     * @param answer the answer in words
     */
    record Replica(String node, boolean ok, String answer) {}

    /** Ends a request with a problem. */
    public static final class ProblemException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient Problem problem;

        public ProblemException(Problem problem) {
            super(problem.detail());
            this.problem = problem;
        }

        Problem problem() {
            return problem;
        }
    }

    public static Problem of(int status, String title, String detail) {
        return new Problem(title, status, detail, null, null, null, null, null, null, null, null);
    }

    public Problem with(Outcome known) {
        return new Problem(title, status, detail, field, allowed, known, required, acks, replicas, traceId, context);
    }

    /** Renames the nodes that the problem lists. */
    public Problem withNodes(UnaryOperator<String> name) {
        List<Replica> renamed = replicas == null
                ? null
                : replicas.stream()
                        .map(replica -> new Replica(name.apply(replica.node()), replica.ok(), replica.answer()))
                        .toList();
        return new Problem(title, status, detail, field, allowed, outcome, required, acks, renamed, traceId, context);
    }

    public Problem withTrace(@Nullable Long id) {
        return new Problem(title, status, detail, field, allowed, outcome, required, acks, replicas, id, context);
    }

    /** Names the input that is wrong, and what may be given there. */
    public static ProblemException badInput(String field, Object value, String allowed) {
        String detail = field + " = " + value + "; allowed: " + allowed;
        return new ProblemException(
                new Problem("Bad input", 400, detail, field, allowed, null, null, null, null, null, null));
    }

    public static ProblemException noKey(String key, @Nullable Long traceId, String context) {
        String detail = "there is no key " + Input.shown(key);
        return new ProblemException(
                new Problem("Not found", 404, detail, null, null, null, null, null, null, traceId, context));
    }

    public static ProblemException notFound(String detail) {
        return new ProblemException(of(404, "Not found", detail));
    }

    public static ProblemException notYet(String detail) {
        return new ProblemException(of(501, "Not implemented", detail));
    }
}
