package io.dynamo.core.coordinator;

import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.WriteId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts the answers that a request lacks: R or W, or those of primaries among them.
 *
 * @param required the number of answers that had to come
 * @param counted the number that did
 * @param ofPrimaries whether only answers of primaries are counted
 */
record Shortfall(int required, int counted, boolean ofPrimaries) {

    /** Returns what a failed request lacks. If its quorum was reached, no answer was good enough. */
    static Shortfall of(QuorumRequest request) {
        Shortfall missing = request.lacks();
        return missing == null ? new Shortfall(request.required, 0, false) : missing;
    }

    /** Returns what a request lacks in the first list that has not given its quorum; null if all have. */
    static @Nullable Shortfall inAny(QuorumRequest request) {
        for (PreferenceList list : request.lists.all()) {
            Shortfall missing = in(request, list);
            if (missing != null) {
                return missing;
            }
        }
        return null;
    }

    /** Returns what a request lacks in one of its preference lists; null if that has given its quorum. */
    static @Nullable Shortfall in(QuorumRequest request, PreferenceList list) {
        int primaries = request.countedPrimaries(list);
        int all = primaries + request.countedFallbacks(list);
        int needed = list.within(request.required);
        if (all < needed) {
            return new Shortfall(needed, all, false);
        }
        int owners = list.within(request.requiredPrimaries);
        return primaries < owners ? new Shortfall(owners, primaries, true) : null;
    }

    /** Returns the failure of the request, which names the option that it did not meet. */
    QuorumException failure(String operation, Outcome outcome, List<ReplicaAnswer> answers, @Nullable WriteId id) {
        String option = ofPrimaries ? " with " + (id == null ? "pr" : "pw") + " = " + required : "";
        return new QuorumException(operation + option, outcome, required, counted, answers, id);
    }
}
