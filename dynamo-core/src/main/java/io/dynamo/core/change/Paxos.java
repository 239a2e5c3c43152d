package io.dynamo.core.change;

import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.MembershipProtocol.Ballot;
import io.dynamo.core.wire.MembershipProtocol.BallotResponse;
import io.dynamo.core.wire.Message;
import io.dynamo.internal.ForeignText;
import io.dynamo.spi.StorageException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the successor of a cluster state by single-decree Paxos, with one instance per state number. The members that
 * own partitions vote, and a majority decides.
 *
 * <pre>
 * proposer                                     voter
 *   Ballot(round) ─────────────────────────────► promises to refuse lower rounds, and reports what it has accepted
 *   majority: takes the successor that was accepted in the highest round, or its own
 *   Ballot(round, successor) ──────────────────► accepts it, unless it has promised a higher round
 *   majority: it is chosen, whatever happens later
 * </pre>
 *
 * <p>Confined to the control {@link Lane}.
 */
final class Paxos {

    private static final Logger LOG = LoggerFactory.getLogger(Paxos.class);
    // In place of an encoded state: a ballot of the first phase has none, nor has a voter that has accepted nothing.
    private static final byte[] NOTHING = {};
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final NodeServices services;
    private final Map<String, PeerLink> links;
    private Vote vote;
    private @Nullable Proposal running;
    // The highest round seen in any vote; rounds do not restart with each state number.
    private long highestRound;
    private long lastBallotNanos;

    /**
     * The highest round that this node has promised for a state number, and the encoded state that it has accepted in
     * {@code acceptedRound}. The round is 0 and the state is empty if it has accepted none.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Vote(long number, long promised, long acceptedRound, byte[] accepted) {

        byte[] bytes() {
            return ByteBuffer.allocate(3 * Long.BYTES + accepted.length)
                    .putLong(number)
                    .putLong(promised)
                    .putLong(acceptedRound)
                    .put(accepted)
                    .array();
        }

        static Vote parse(byte @Nullable [] bytes) {
            if (bytes == null) {
                return new Vote(0, 0, 0, NOTHING);
            }
            ByteBuffer in = ByteBuffer.wrap(bytes);
            long number = in.getLong();
            long promised = in.getLong();
            long acceptedRound = in.getLong();
            byte[] accepted = new byte[in.remaining()];
            in.get(accepted);
            return new Vote(number, promised, acceptedRound, accepted);
        }
    }

    /** A vote that this node runs. {@code acceptedRound} is the highest round in which a voter has accepted a state. */
    private static final class Proposal {
        final long number;
        final long round;
        final List<String> voters;
        final Consumer<@Nullable ClusterState> done;
        final Set<String> agreed = new TreeSet<>();
        byte[] successor;
        long acceptedRound;
        boolean isSecondPhase;

        Proposal(
                long number, long round, List<String> voters, byte[] successor, Consumer<@Nullable ClusterState> done) {
            this.number = number;
            this.round = round;
            this.voters = voters;
            this.successor = successor;
            this.done = done;
        }

        Ballot ballot() {
            return new Ballot(number, round, isSecondPhase ? successor : NOTHING);
        }
    }

    /** Reads the stored vote of this node; throws a {@link StorageException} if it cannot be read. */
    Paxos(NodeServices services, Map<String, PeerLink> links) {
        this.services = services;
        this.links = links;
        this.vote = Vote.parse(services.meta().get(MetaKey.VOTE));
        this.highestRound = vote.promised();
        this.lastBallotNanos = services.runtime().nanoTime();
    }

    boolean isProposing() {
        return running != null;
    }

    /** Returns the successor that this node has accepted, if its proposer has given up or died; else null. */
    @Nullable
    ClusterState abandonedSuccessor(ClusterState current) {
        boolean isOpen = vote.number() == current.number() + 1 && vote.accepted().length > 0;
        boolean isQuiet = services.runtime().nanoTime() - lastBallotNanos > 2 * TIMEOUT_NANOS;
        return isOpen && isQuiet ? ClusterStateCodec.decode(vote.accepted()) : null;
    }

    /**
     * Proposes a successor.
     *
     * @param current the current state, whose partition owners vote; this node is one of them
     * @param done receives the state that was chosen, which may be another one; null if there was no majority
     */
    void propose(ClusterState current, ClusterState successor, Consumer<@Nullable ClusterState> done) {
        List<String> voters = current.voters();
        int self = voters.indexOf(services.id());
        if (self < 0 || running != null) {
            done.accept(null);
            return;
        }
        // Choose a higher round whose remainder is this voter's index, so that no two voters use the same round.
        long round = (highestRound / voters.size() + 1) * voters.size() + self;
        highestRound = round;
        Proposal proposal = new Proposal(successor.number(), round, voters, ClusterStateCodec.encode(successor), done);
        running = proposal;
        services.control().schedule(TIMEOUT_NANOS, () -> {
            if (running == proposal) {
                finishProposal(/* chosen= */ null);
            }
        });
        sendBallot(proposal, current);
    }

    private void sendBallot(Proposal proposal, ClusterState current) {
        for (String voter : proposal.voters) {
            PeerLink link = proposal.agreed.contains(voter) ? null : links.get(voter);
            if (link != null && link.isSelf()) {
                onBallot(proposal.ballot(), current, answer -> onResponse(voter, (BallotResponse) answer, current));
            } else if (link != null) {
                link.send(proposal.ballot());
            }
        }
    }

    /** Sends the ballot again to voters that have not answered, as frames may be lost. */
    void resendBallot(ClusterState current) {
        if (running != null) {
            sendBallot(running, current);
        }
    }

    private void finishProposal(@Nullable ClusterState chosen) {
        Proposal ending = running;
        running = null;
        if (ending != null) {
            ending.done.accept(chosen);
        }
    }

    /** Votes on a ballot. The answer is sent only after the vote is synced, as it must stay true after a crash. */
    void onBallot(Ballot ballot, ClusterState current, Consumer<Message.Notice> answer) {
        if (ballot.number() != current.number() + 1) {
            // The proposer or this node has an outdated state, and will soon learn the latest one.
            return;
        }
        if (isImplausible(ballot.round()) || (ballot.hasState() && isDamaged(ballot.state(), ballot.number()))) {
            return;
        }
        lastBallotNanos = services.runtime().nanoTime();
        Vote known = vote.number() == ballot.number() ? vote : new Vote(ballot.number(), 0, 0, NOTHING);
        highestRound = Math.max(highestRound, ballot.round());
        if (ballot.round() < known.promised()) {
            // Refuse the ballot by reporting the higher round that this node has promised.
            answer.accept(new BallotResponse(
                    ballot.number(), ballot.round(), ballot.hasState(), known.promised(), 0, NOTHING));
            return;
        }
        Vote next = ballot.hasState()
                ? new Vote(ballot.number(), ballot.round(), ballot.round(), ballot.state())
                : new Vote(ballot.number(), ballot.round(), known.acceptedRound(), known.accepted());
        vote = next;
        BallotResponse granted = new BallotResponse(
                ballot.number(),
                ballot.round(),
                ballot.hasState(),
                ballot.round(),
                known.acceptedRound(),
                known.accepted());
        services.meta().sync(MetaKey.VOTE.put(next.bytes()), () -> answer.accept(granted), this::logNotStored);
    }

    /**
     * Returns whether a round is too high to be real. The limit is the wall clock in milliseconds, which grows far
     * faster than rounds do. Unlike a fixed limit, it always leaves room for a higher round.
     */
    private boolean isImplausible(long round) {
        return round > services.runtime().wallMillis();
    }

    /** Returns whether a state is unreadable or has the wrong number. A vote for it would block this node forever. */
    private boolean isDamaged(byte[] state, long number) {
        try {
            return ClusterStateCodec.decode(state).number() != number;
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "node {}: ignored a Paxos message: {}",
                    services.id(),
                    ForeignText.sanitize(String.valueOf(e.getMessage())));
            return true;
        }
    }

    private void logNotStored(StorageException failure) {
        LOG.warn(
                "node {}: cannot vote on a membership change, as its storage has failed: {}",
                services.id(),
                failure.getMessage());
    }

    /** Counts the answer of a voter. A majority starts the second phase or ends the vote; one refusal aborts it. */
    void onResponse(String voter, BallotResponse response, ClusterState current) {
        if (isImplausible(response.promised())) {
            return;
        }
        highestRound = Math.max(highestRound, response.promised());
        Proposal proposal = running;
        if (proposal == null
                || !proposal.voters.contains(voter)
                || response.number() != proposal.number
                || response.round() != proposal.round
                || response.hasState() != proposal.isSecondPhase
                || (response.acceptedRound() > 0 && isDamaged(response.accepted(), proposal.number))) {
            return;
        }
        if (!response.isGranted()) {
            finishProposal(/* chosen= */ null);
            return;
        }
        if (!proposal.isSecondPhase && response.acceptedRound() > proposal.acceptedRound) {
            proposal.acceptedRound = response.acceptedRound();
            proposal.successor = response.accepted();
        }
        proposal.agreed.add(voter);
        if (2 * proposal.agreed.size() <= proposal.voters.size()) {
            return;
        }
        if (proposal.isSecondPhase) {
            finishProposal(ClusterStateCodec.decode(proposal.successor));
        } else {
            proposal.isSecondPhase = true;
            proposal.agreed.clear();
            sendBallot(proposal, current);
        }
    }
}
