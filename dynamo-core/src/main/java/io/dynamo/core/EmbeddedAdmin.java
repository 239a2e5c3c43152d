package io.dynamo.core;

import io.dynamo.api.ClusterAdmin;
import io.dynamo.api.ClusterChange;
import io.dynamo.api.MemberChange;
import io.dynamo.api.RecoveryProgress;
import io.dynamo.api.StoreQuorum;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.Quorums;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.ring.Placement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Changes the cluster through one node. Thread: any. */
final class EmbeddedAdmin implements ClusterAdmin {

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final NodeCore core;
    // Fails when the node is closed: nobody would tell of the end of a change then.
    private final CompletableFuture<Membership> closed = new CompletableFuture<>();

    EmbeddedAdmin(NodeCore core) {
        this.core = core;
    }

    @Override
    public Membership members() {
        return shown(core.membership().state());
    }

    @Override
    public Membership plan(ClusterChange change) {
        Objects.requireNonNull(change, "change");
        return shown(successor(core.membership().state(), change));
    }

    @Override
    public CompletionStage<Membership> change(ClusterChange change) {
        Objects.requireNonNull(change, "change");
        if (change instanceof MemberChange join && join.kind() == MemberChange.Kind.JOIN) {
            throw new IllegalArgumentException("a node joins by itself: open " + join.node() + " with cluster.seeds");
        }
        core.limit().stack().check();
        CompletableFuture<Membership> ended = new CompletableFuture<>();
        var unused = core.membership().change(state -> successor(state, change)).whenComplete((state, failure) -> {
            if (failure == null) {
                awaitEnd(change, state.number(), ended);
            } else {
                ended.completeExceptionally(failure);
            }
        });
        return ended.applyToEitherAsync(
                closed, Function.identity(), core.runtime().callbacks());
    }

    /** Ends the waiting for changes. */
    void close() {
        closed.completeExceptionally(unfinished("is closed"));
    }

    private IllegalStateException unfinished(String why) {
        return new IllegalStateException(
                "node " + core.id() + " " + why + "; the change may go on: see members() of another node");
    }

    private ClusterState successor(ClusterState state, ClusterChange change) {
        return change instanceof StoreQuorum quorum
                ? successor(state, quorum)
                : successor(state, (MemberChange) change);
    }

    private ClusterState successor(ClusterState state, StoreQuorum wanted) {
        if (!wanted.store().isEmpty()) {
            EmbeddedNode.checkName(wanted.store());
        }
        Quorums.check(wanted, settings().store(wanted.store()));
        return state.quorum(shown(state).quorum(wanted.store()), wanted);
    }

    /** Returns the next state; the present one if the change has begun before, so that a command may be repeated. */
    private static ClusterState successor(ClusterState state, MemberChange change) {
        ClusterState.Member member = state.member(change.node());
        boolean isRepeated = member != null
                && switch (change.kind()) {
                    case LEAVE -> member.standing() != Standing.JOINED;
                    case REPLACE ->
                        member.standing() != Standing.JOINED && state.present().contains(change.successor());
                    case REMOVE -> member.standing() == Standing.REMOVED;
                    case JOIN, ABORT -> false;
                };
        if (isRepeated) {
            return state;
        }
        return switch (change.kind()) {
            case JOIN ->
                state.join(new ClusterState.Member(
                        change.node(), ClusterState.NOWHERE, change.weight(), change.zone(), Standing.JOINED));
            case LEAVE -> state.leave(change.node());
            case REMOVE -> state.remove(change.node());
            case REPLACE -> state.replace(change.node(), change.successor());
            case ABORT -> state.abort();
        };
    }

    /** Waits until no partition moves, and all members know it. */
    private void awaitEnd(ClusterChange change, long number, CompletableFuture<Membership> ended) {
        if (core.health().problem().startsWith(ClusterState.REMOVED)) {
            endWithoutThisNode(change, ended);
        } else if (core.membership().hasSettledSince(number)) {
            Membership now = members();
            if (hasTakenEffect(change, now)) {
                ended.complete(now);
            } else {
                ended.completeExceptionally(new CancellationException(
                        "the change was aborted, or overtaken by another one: see members()"));
            }
        } else {
            core.runtime().schedule(LOOK_NANOS, () -> awaitEnd(change, number, ended));
        }
    }

    /** A node stops before it uses a state in which it is no member, so it knows only the one before. */
    private void endWithoutThisNode(ClusterChange change, CompletableFuture<Membership> ended) {
        ClusterState state = core.membership().state();
        Membership last = shown(state.phase() == ClusterState.Phase.SWITCHING ? state.advance() : state);
        if (!isMember(core.id(), last) && hasTakenEffect(change, last)) {
            ended.complete(last);
        } else {
            ended.completeExceptionally(unfinished("was removed"));
        }
    }

    private static boolean hasTakenEffect(ClusterChange change, Membership now) {
        if (change instanceof StoreQuorum quorum) {
            return now.quorum(quorum.store()).equals(quorum);
        }
        MemberChange asked = (MemberChange) change;
        return switch (asked.kind()) {
            case LEAVE -> !isMember(asked.node(), now);
            case REPLACE -> !isMember(asked.node(), now) && isMember(asked.successor(), now);
            case JOIN, REMOVE, ABORT -> true;
        };
    }

    private static boolean isMember(String id, Membership membership) {
        return membership.members().stream().anyMatch(member -> member.id().equals(id));
    }

    private Membership shown(ClusterState state) {
        List<Member> members = state.members().stream()
                .filter(member -> member.standing() != Standing.REMOVED)
                .map(this::shown)
                .toList();
        Phase phase = switch (state.phase()) {
            case STABLE -> Phase.STABLE;
            case COPYING -> Phase.COPYING;
            case SWITCHING -> Phase.SWITCHING;
        };
        return new Membership(
                state.number(),
                phase,
                members,
                state.owners() == state.latest() ? List.of() : moves(state.owners(), state.latest()),
                new Quorums(settings(), state.readers()).all());
    }

    private Member shown(ClusterState.Member member) {
        Peer peer = core.membership().peer(member.id());
        int copying = peer == null
                ? 0
                : peer.isSelf()
                        ? core.view()
                                .recovery()
                                .map(RecoveryProgress::partitions)
                                .orElse(0)
                        : peer.copying();
        String address = member.isExpected() ? "" : member.address().toString();
        return new Member(member.id(), address, member.zone(), member.standing() == Standing.LEAVING, copying);
    }

    /** Returns the moves of the store whose N changes, or else of stores without settings. */
    private List<Move> moves(Placement from, Placement to) {
        Quorums before = new Quorums(settings(), from);
        StoreQuorum after = new Quorums(settings(), to)
                .all().stream()
                        .filter(quorum ->
                                quorum.n() != before.of(quorum.store()).n())
                        .findFirst()
                        .orElse(before.of(""));
        int n = before.of(after.store()).n();
        Map<String, Long> stored = core.context().storage().engine().statistics();
        int owned = core.membership()
                .state()
                .ownedBy(core.id(), settings()::replicasMax)
                .cardinality();
        long keys = stored.getOrDefault("records.estimated", 0L) / Math.max(1, owned);
        long bytes = stored.getOrDefault("bytes", 0L) / Math.max(1, owned);
        return IntStream.range(0, from.partitions())
                .mapToObj(partition ->
                        new Move(partition, owners(from, partition, n), owners(to, partition, after.n()), keys, bytes))
                .filter(move -> !move.from().equals(move.to()))
                .toList();
    }

    private NodeSettings settings() {
        return core.context().settings();
    }

    private static List<String> owners(Placement placement, int partition, int n) {
        return Arrays.stream(placement.preferenceList(partition))
                .limit(n)
                .mapToObj(member -> placement.members().get(member).id())
                .toList();
    }
}
