package io.dynamo.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when too few replicas responded in time (Dynamo §4.5).
 *
 * <p>For a write, {@link #outcome()} is {@link Outcome#UNKNOWN} as soon as any replica may have stored it.
 */
public final class QuorumException extends DynamoException {

    private static final long serialVersionUID = 1L;

    private final String operation;
    private final int required;
    private final int acknowledged;
    private final List<ReplicaAnswer> replicas;

    /**
     * Creates the exception.
     *
     * @param operation the request, for example {@code put carts/alice}
     * @param outcome whether the write may have been applied
     * @param required the number of replicas that had to respond
     * @param acknowledged the number that responded
     * @param replicas the response of each replica
     * @param writeId the id of the write; null for a read
     */
    public QuorumException(
            String operation,
            Outcome outcome,
            int required,
            int acknowledged,
            List<ReplicaAnswer> replicas,
            @Nullable WriteId writeId) {
        super(
                operation
                        + (replicas.isEmpty() ? "" : ": " + acknowledged + " of " + required + " needed answers")
                        + retryAdvice(outcome, writeId)
                        + (replicas.isEmpty() ? "" : "; " + replicas),
                outcome,
                writeId,
                null);
        this.operation = operation;
        this.required = required;
        this.acknowledged = acknowledged;
        this.replicas = List.copyOf(replicas);
    }

    /**
     * Returns the request that failed.
     *
     * @return for example {@code put carts/alice}
     */
    public String operation() {
        return operation;
    }

    /**
     * Returns the number of replicas that had to respond.
     *
     * @return R or W of the request
     */
    public int required() {
        return required;
    }

    /**
     * Returns the number of responses that counted towards the quorum. For any other response,
     * {@link ReplicaAnswer#detail()} explains why it did not count.
     *
     * @return less than {@link #required()}
     */
    public int acknowledged() {
        return acknowledged;
    }

    /**
     * Returns the response of each replica.
     *
     * @return one entry for each replica that was asked or was unreachable
     */
    public List<ReplicaAnswer> replicas() {
        return replicas;
    }
}
