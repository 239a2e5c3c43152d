package io.dynamo.core.tombstone;

import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PeerRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one step of a {@link PurgeRound} (the agreement to remove tombstones) to several members, possibly including
 * this node, and collects the answers. Members that do not answer are asked again until the tries are used up.
 */
final class MemberPoll {

    private final PurgeLane purgeLane;
    private final PurgeRequest request;
    private final Consumer<Map<String, PurgeResponse>> done;
    private final Map<String, PurgeResponse> answers = new TreeMap<>();
    private final List<Peer> unresponsive = new ArrayList<>();
    private final List<PeerRequest> requests = new ArrayList<>();
    // The responses still awaited, plus one while requests are being sent.
    private int pending;
    private int triesLeft;

    private MemberPoll(
            PurgeLane purgeLane, int tries, PurgeRequest request, Consumer<Map<String, PurgeResponse>> done) {
        this.purgeLane = purgeLane;
        this.triesLeft = tries;
        this.request = request;
        this.done = done;
    }

    /**
     * Starts a poll.
     *
     * @param tries how often an unresponsive member is asked
     * @param done receives the answers by member; unresponsive members are missing
     */
    static void ask(
            PurgeLane purgeLane,
            List<Peer> members,
            int tries,
            PurgeRequest request,
            Consumer<Map<String, PurgeResponse>> done) {
        MemberPoll memberPoll = new MemberPoll(purgeLane, tries, request, done);
        purgeLane.memberPolls.add(memberPoll);
        memberPoll.ask(members);
    }

    private void ask(List<Peer> members) {
        triesLeft--;
        requests.clear();
        // The extra count keeps an immediate response from ending the poll before all members have been asked.
        pending = members.size() + 1;
        for (Peer member : members) {
            if (member.isSelf()) {
                // A local call sends no message, so it has no request number and uses 0.
                purgeLane.handler.answer(new Caller.Id(member.id(), 0), request, answer -> onAnswer(member, answer));
            } else {
                requests.add(PeerRequest.ask(
                        purgeLane.requests,
                        member,
                        request,
                        answer -> onAnswer(member, answer instanceof PurgeResponse purge ? purge : null)));
            }
        }
        countDown();
    }

    void stop() {
        requests.forEach(PeerRequest::cancel);
    }

    private void onAnswer(Peer member, @Nullable PurgeResponse answer) {
        if (answer == null) {
            unresponsive.add(member);
        } else {
            answers.put(member.id(), answer);
        }
        countDown();
    }

    private void countDown() {
        if (--pending > 0) {
            return;
        }
        if (unresponsive.isEmpty() || triesLeft == 0) {
            purgeLane.memberPolls.remove(this);
            done.accept(answers);
        } else {
            List<Peer> toRetry = List.copyOf(unresponsive);
            unresponsive.clear();
            ask(toRetry);
        }
    }
}
