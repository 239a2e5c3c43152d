package io.dynamo.core.coordinator;

import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.api.WriteId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts the answers that a request lacks in one of its preference lists: R or W, or those of primaries among them.
 *
 * @param required the number of answers that had to come
 * @param counted the number that did
 * @param ofPrimaries whether only answers of primaries are counted
 */
record Shortfall(PreferenceList list, int required, int counted, boolean ofPrimaries) {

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
            return new Shortfall(list, needed, all, false);
        }
        int owners = list.within(request.requiredPrimaries);
        return primaries < owners ? new Shortfall(list, owners, primaries, true) : null;
    }

    /** Returns the failure of a request. It names the option that was not met, and why an answer did not count. */
    static QuorumException failure(QuorumRequest request, String operation, Outcome outcome, @Nullable WriteId id) {
        Shortfall missing = inAny(request);
        PreferenceList first = request.lists.first();
        int required = missing == null ? first.within(request.required) : missing.required;
        int counted = missing == null ? 0 : missing.counted;
        int fallbacks = missing == null ? 0 : counted - request.countedPrimaries(missing.list);
        List<ReplicaAnswer> answers = request.answers();
        for (int i = 0; i < answers.size(); i++) {
            ReplicaCall call = request.calls.get(i);
            if (!call.isOk()) {
                continue;
            }
            String why = missing == null ? "all answers together were not enough" : missing.whyNot(request, call);
            if (why.isEmpty()
                    && missing != null
                    && !QuorumRequest.isPrimaryIn(missing.list, call)
                    && fallbacks-- <= 0) {
                why = "the owners that this fallback stands for are counted already";
            }
            ReplicaAnswer answer = answers.get(i);
            answers.set(
                    i,
                    new ReplicaAnswer(
                            answer.node(),
                            call.okStatus(),
                            answer.elapsed(),
                            why.isEmpty() ? "" : "does not count: " + why));
        }
        String option =
                missing != null && missing.ofPrimaries ? " with " + (id == null ? "pr" : "pw") + " = " + required : "";
        String owners = missing != null && missing.list != first ? " at the next owners of its partition" : "";
        return new QuorumException(operation + option + owners, outcome, required, counted, answers, id);
    }

    private String whyNot(QuorumRequest request, ReplicaCall call) {
        // An owner of another list has stored no hint for this one.
        boolean isFallback =
                call.status == Status.HINTED || call.status != Status.ACKNOWLEDGED && list.contains(call.peer);
        if (!QuorumRequest.isPrimaryIn(list, call) && (ofPrimaries || !isFallback)) {
            return "it is no primary";
        }
        if (request.counts(call)) {
            return "";
        }
        return call.isLost() ? "it has lost its data since" : "an owner may know more than this fallback";
    }
}
