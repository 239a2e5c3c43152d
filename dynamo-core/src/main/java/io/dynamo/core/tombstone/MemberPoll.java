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
 * Sends a purge request to several members, possibly including this node, and collects the answers. Members that do not
 * answer are asked again until the tries are used up.
 */
final class MemberPoll {

    private final PurgeLane purgeLane;
    private final PurgeRequest request;
    private final Consumer<Map<String, PurgeResponse>> done;
    private final Map<String, PurgeResponse> answers = new TreeMap<>();
    private final List<Peer> silent = new ArrayList<>();
    private final List<PeerRequest> requests = new ArrayList<>();
    private int open;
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
     * @param tries how often a silent member is asked
     * @param done receives the answers by member; silent members are missing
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
        // One more than the members, so that early answers do not end the poll before all members have been asked.
        open = members.size() + 1;
        for (Peer member : members) {
            if (member.isSelf()) {
                purgeLane.handler.answer(new Caller.Id(member.id(), 0), request, answer -> answered(member, answer));
            } else {
                requests.add(PeerRequest.ask(
                        purgeLane.requests,
                        member,
                        request,
                        answer -> answered(member, answer instanceof PurgeResponse purge ? purge : null)));
            }
        }
        end();
    }

    void stop() {
        requests.forEach(PeerRequest::forget);
    }

    private void answered(Peer member, @Nullable PurgeResponse answer) {
        if (answer == null) {
            silent.add(member);
        } else {
            answers.put(member.id(), answer);
        }
        end();
    }

    private void end() {
        if (--open > 0) {
            return;
        }
        if (silent.isEmpty() || triesLeft == 0) {
            purgeLane.memberPolls.remove(this);
            done.accept(answers);
        } else {
            List<Peer> again = List.copyOf(silent);
            silent.clear();
            ask(again);
        }
    }
}
