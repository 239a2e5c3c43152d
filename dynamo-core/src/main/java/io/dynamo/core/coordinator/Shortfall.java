package io.dynamo.core.coordinator;

import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.api.WriteId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts the answers that a request lacks in one of its preference lists: towards R or W, or towards PR or PW.
 *
 * @param required the number of answers needed
 * @param counted the number received
 * @param ofOwners whether only answers of owners are counted
 */
record Shortfall(PreferenceList list, int required, int counted, boolean ofOwners) {

    /** Returns what a request lacks in the first list without a quorum; null if all have one. */
    static @Nullable Shortfall inAny(QuorumRequest request) {
        for (PreferenceList list : request.lists.all()) {
            Shortfall missing = in(request, list);
            if (missing != null) {
                return missing;
            }
        }
        return null;
    }

    /** Returns what a request lacks in one of its preference lists; null if that list has a quorum. */
    static @Nullable Shortfall in(QuorumRequest request, PreferenceList list) {
        int owners = request.countedOwners(list);
        int all = owners + request.countedFallbacks(list);
        int needed = list.within(request.required);
        if (all < needed) {
            return new Shortfall(list, needed, all, false);
        }
        int ownersRequired = list.within(request.requiredOwners);
        return owners < ownersRequired ? new Shortfall(list, ownersRequired, owners, true) : null;
    }

    /** Returns the failure of a request. It names the option that was not met, and why an answer did not count. */
    static QuorumException failure(QuorumRequest request, String operation, Outcome outcome, @Nullable WriteId id) {
        Shortfall missing = inAny(request);
        PreferenceList first = request.lists.first();
        int required = missing == null ? first.within(request.required) : missing.required;
        int counted = missing == null ? 0 : missing.counted;
        int fallbacks = missing == null ? 0 : counted - request.countedOwners(missing.list);
        List<ReplicaAnswer> answers = request.answers();
        for (int i = 0; i < answers.size(); i++) {
            ReplicaCall call = request.calls.get(i);
            if (!call.isOk()) {
                continue;
            }
            String why = missing == null ? "all answers together were not enough" : missing.whyNot(request, call);
            if (why.isEmpty() && missing != null && !QuorumRequest.isOwnerIn(missing.list, call) && fallbacks-- <= 0) {
                why = "the owners that this fallback stands in for are already counted";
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
                missing != null && missing.ofOwners ? " with " + (id == null ? "pr" : "pw") + " = " + required : "";
        String owners = missing != null && missing.list != first ? " at the next owners of its partition" : "";
        return new QuorumException(operation + option + owners, outcome, required, counted, answers, id);
    }

    private String whyNot(QuorumRequest request, ReplicaCall call) {
        // An owner of another list has stored no hint for this one.
        boolean isFallback =
                call.status == Status.HINTED || call.status != Status.ACKNOWLEDGED && list.contains(call.peer);
        if (!QuorumRequest.isOwnerIn(list, call) && (ofOwners || !isFallback)) {
            return "it is not an owner";
        }
        if (request.counts(call)) {
            return "";
        }
        return call.isLost() ? "it has lost its data since" : "an owner may know more than this fallback";
    }
}
