package io.dynamo.core.admin;

import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.admin.StoreView;
import io.dynamo.core.admin.Consequences.Survey;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.Quorums;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.ring.RingMember;
import io.dynamo.internal.admin.Inspection;
import io.dynamo.internal.store.Stores;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminResponse;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.proto.NodeStatus;
import io.dynamo.proto.PartitionSize;
import io.dynamo.proto.RecoveryProgress;
import io.dynamo.spi.internal.ByteStore;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Plans and runs an operator's changes (of members, quorums and stores) through one node. Thread-safe.
 *
 * <p>The members agree on a numbered sequence of cluster states. A change that moves data passes through the phases
 * COPYING (the next primaries copy their partitions) and SWITCHING (reads go to them) back to STABLE. Here, a change
 * has up to three steps:
 *
 * <ol>
 *   <li>If it could cause harm, a preview computes the next cluster state, and asks the members for their free space
 *       and partition sizes. A change with {@link Consequences} is refused unless it is forced.
 *   <li>The members vote on the next state. A join skips this step here, because the new node proposes it itself.
 *   <li>This node polls its cluster state until the change has ended, and then completes the caller's future.
 * </ol>
 */
public final class EmbeddedAdmin implements ClusterAdmin, Inspection, Stores.Owner {

    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long JOIN_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(10);
    /** Any client may ask for a plan, and each one costs a thread and requests to the primaries. */
    private static final int PLANS_MAX = 8;

    private final NodeCore core;
    private final Stores openedStores;
    private final StatusReporter reporter;
    private final EmbeddedInspector inspector;
    private final AdminHandlers handlers;
    private final AdminRequests requests;
    private final StatusCollector statuses;
    private final AtomicInteger runningPlans = new AtomicInteger();
    // Fails when the node is closed, and never succeeds. Pending calls race against it, so that none hangs forever.
    private final CompletableFuture<Membership> closed = new CompletableFuture<>();

    private record Preview(ClusterState before, ClusterState after, Survey survey) {}

    /** {@code stores} opens a store of any mode, whose requests complete on the given executor. */
    public EmbeddedAdmin(NodeCore core, BiFunction<String, Executor, ByteStore> stores, Stores openedStores) {
        this.core = core;
        this.openedStores = openedStores;
        this.reporter = new StatusReporter(core);
        this.inspector = new EmbeddedInspector(core, this);
        this.handlers = new AdminHandlers(core, this, reporter, stores);
        this.requests = new AdminRequests(core, handlers::answer);
        this.statuses = new StatusCollector(core, requests, this::members);
        core.serveAdmin(requests::serve);
    }

    @Override
    public Stores openedStores() {
        return openedStores;
    }

    public EmbeddedInspector inspector() {
        return inspector;
    }

    public NodeStatus nodeStatus() {
        return reporter.status().build();
    }

    @Override
    public CompletableFuture<AdminResponse> ask(String member, AdminRequest request) {
        return CompletableFuture.completedFuture(request)
                .thenCompose(same -> {
                    if (request.hasSize() || request.hasStatus()) {
                        throw new IllegalArgumentException(
                                "only members may send this request: ask for a plan, or for the cluster's status");
                    }
                    handlers.check(request);
                    return requests.ask(member, request);
                })
                .thenApplyAsync(Function.identity(), core.runtime().answers());
    }

    @Override
    public Membership members() {
        ClusterState state = core.membership().state();
        return toView(state, Collections.emptyMap(), waitsFor(state), List.of());
    }

    /**
     * Returns the members that hold up the current change: those that are down or, if all are up, those that are
     * catching up (copying data or delivering hints). While one is down, the others cannot finish, so they are omitted.
     */
    private List<String> waitsFor(ClusterState state) {
        // A node that has left keeps its last state and loses its links, so all members would seem to be down.
        boolean hasLeft = core.services().stopReason().isRemoved();
        List<Peer> peers = hasLeft || state.phase() == ClusterState.Phase.STABLE
                ? List.of()
                : core.membership().peers();
        Predicate<Peer> isDown = peer -> !peer.isLinked() || core.nodeHealth().hasFailedStorage(peer);
        Predicate<Peer> holdsUp = peers.stream().noneMatch(isDown)
                ? peer -> peer.isSelf() ? core.nodeHealth().isCatchingUp() : peer.isCatchingUp()
                : isDown;
        return peers.stream().filter(holdsUp).map(Peer::id).toList();
    }

    @Override
    public List<StoreView> stores() {
        return reporter.stores();
    }

    @Override
    public CompletionStage<ClusterStatus> status() {
        return statuses.status();
    }

    @Override
    public CompletionStage<Membership> plan(ClusterChange change) {
        Objects.requireNonNull(change, "change");
        core.limit().stack().check();
        if (runningPlans.incrementAndGet() > PLANS_MAX) {
            runningPlans.decrementAndGet();
            return CompletableFuture.failedStage(new OverloadedException(
                    "node " + core.id() + " is computing " + PLANS_MAX + " plans already: try again in a second",
                    Duration.ofSeconds(1)));
        }

        return unlessClosed(preview(change, UnaryOperator.identity())
                .thenApply(preview -> toView(preview, change))
                .whenComplete((plan, failure) -> runningPlans.decrementAndGet()));
    }

    /**
     * Computes the state that a change would lead to, and collects the member reports needed to assess it.
     *
     * @param start maps the current state to the state to which the change is applied
     */
    private CompletableFuture<Preview> preview(ClusterChange change, UnaryOperator<ClusterState> start) {
        // Not on the caller's thread, which may be a network thread: choosing the next primaries can take seconds.
        Executor callbacks = core.runtime().callbacks();
        ClusterState current = core.membership().state();
        return CompletableFuture.supplyAsync(() -> start.apply(current), callbacks)
                .thenComposeAsync(before -> preview(change, before, nextState(before, change)), callbacks);
    }

    private CompletableFuture<Preview> preview(ClusterChange change, ClusterState before, ClusterState after) {
        Executor callbacks = core.runtime().callbacks();
        CompletableFuture<Map<String, Long>> free = mayHarm(change) && after != before
                ? statuses.freeBytes()
                : CompletableFuture.completedFuture(Collections.emptyMap());
        return free.thenComposeAsync(bytes -> survey(after, bytes), callbacks)
                .thenApplyAsync(survey -> new Preview(before, after, survey), callbacks);
    }

    /** Adds the recovering members, and the sizes of the partitions that would move, to the free space. */
    private CompletableFuture<Survey> survey(ClusterState after, Map<String, Long> freeBytes) {
        Membership now = members();
        // copying() means recovery only in a stable cluster. During a change, it also counts partitions that move.
        List<String> recovering = now.members().stream()
                .filter(member -> now.phase() == Phase.STABLE && member.copying() > 0)
                .map(Member::id)
                .toList();
        List<Integer> moving =
                toView(after).moves().stream().map(Move::partition).distinct().toList();
        Map<String, Map<Integer, PartitionSize>> copied = new TreeMap<>();
        CompletableFuture<?> measured = CompletableFuture.completedFuture(null);
        for (String id : freeBytes.keySet()) {
            List<Integer> incoming = now.moves().stream()
                    .filter(move -> Moves.isGainFor(id, move))
                    .map(Move::partition)
                    .distinct()
                    .toList();
            // The members measure in parallel, but their results are added one after another.
            measured = measured.thenCombine(statuses.sizesOn(id, incoming), (previous, sizes) -> copied.put(id, sizes));
        }
        return measured.thenCombine(
                statuses.sizes(moving), (previous, sizes) -> new Survey(freeBytes, recovering, sizes, copied));
    }

    private Membership toView(Preview preview, ClusterChange change) {
        List<String> consequences = mayHarm(change)
                ? new Consequences(settings(), preview.before(), preview.after(), change, preview.survey()).sentences()
                : List.of();
        return toView(preview.after(), preview.survey().sizes(), List.of(), consequences);
    }

    /** Returns whether a change can lose data or fill a disk: a higher N, a store drop, a leave or a removal. */
    private boolean mayHarm(ClusterChange change) {
        if (change instanceof StoreQuorum wanted) {
            return wanted.n() > core.routing().quorum(wanted.store()).n();
        }
        return change instanceof StoreDrop
                || isKind(MembershipChange.Kind.LEAVE, change)
                || isKind(MembershipChange.Kind.REMOVE, change);
    }

    private static boolean isKind(MembershipChange.Kind kind, ClusterChange change) {
        return change instanceof MembershipChange members && members.kind() == kind;
    }

    /**
     * Proposes a change, unless it is harmful and not forced. The check uses the state being voted on, not the
     * previewed one, because two changes that are each safe may be unsafe together.
     */
    private CompletableFuture<ClusterState> checkAndPropose(ClusterChange change, Preview preview) {
        boolean isForced = (change instanceof MembershipChange members && members.isForced())
                || (change instanceof StoreDrop drop && drop.isForced());
        String refused = change instanceof StoreQuorum
                ? "refused until there is enough storage space: "
                : "refused unless forced (--force, or " + change.getClass().getSimpleName() + ".forced()): ";
        Consequences planned =
                new Consequences(settings(), preview.before(), preview.after(), change, preview.survey());
        AtomicReference<Consequences> proposed = new AtomicReference<>(planned);
        UnaryOperator<ClusterState> step = before -> {
            ClusterState after = nextState(before, change);
            if (after != before) {
                Consequences now = new Consequences(settings(), before, after, change, preview.survey());
                if (!isForced && !now.sentences().isEmpty()) {
                    throw new IllegalArgumentException(refused + String.join("; ", now.sentences()));
                }
                proposed.set(now);
            }
            return after;
        };
        return (planned.mustBypassVote()
                        ? core.membership().overrule(step)
                        : core.membership().change(step))
                .thenApply(state -> {
                    if (isForced && change instanceof MembershipChange) {
                        Consequences accepted = Objects.requireNonNull(proposed.get());
                        core.services()
                                .stats()
                                .recordForcedChange(core.id(), accepted.sentences(), accepted.lostPartitions());
                    }
                    return state;
                });
    }

    @Override
    public CompletionStage<Membership> change(ClusterChange change) {
        Objects.requireNonNull(change, "change");
        core.limit().stack().check();
        CompletableFuture<Membership> ended = new CompletableFuture<>();
        if (change instanceof MembershipChange join && join.kind() == MembershipChange.Kind.JOIN) {
            return unlessClosed(CompletableFuture.runAsync(
                            () -> checkJoin(join), core.runtime().callbacks())
                    .thenCompose(possible -> {
                        awaitJoin(join.node(), any -> true, ended, state -> awaitEnd(join, state.number(), ended));
                        return ended;
                    }));
        }
        if (change instanceof MembershipChange replace && needsSuccessorFirst(replace)) {
            joinThenLeave(replace, ended);
        } else if (change instanceof MembershipChange replace && replacesFailedMember(replace)) {
            // The member's storage has failed, so it could never finish leaving. Start the replacement, then remove it.
            MembershipChange remove = MembershipChange.remove(replace.node());
            CompletableFuture<ClusterState> removed = core.membership()
                    .change(state -> nextState(state, replace))
                    .thenCompose(replacing -> preview(remove, current -> replacing))
                    .thenCompose(preview -> checkAndPropose(remove, preview));
            awaitEnd(removed, change, ended);
        } else if (mayHarm(change)) {
            // In the phase SWITCHING, only a removal can start at once. Any other change waits for that phase to end,
            // so it is previewed on the state that follows.
            UnaryOperator<ClusterState> start = state ->
                    state.isSwitching() && !isKind(MembershipChange.Kind.REMOVE, change) ? state.advance() : state;
            awaitEnd(preview(change, start).thenCompose(preview -> checkAndPropose(change, preview)), change, ended);
        } else {
            awaitEnd(core.membership().change(state -> nextState(state, change)), change, ended);
        }
        return unlessClosed(ended);
    }

    /** Changes a quorum without announcing it. Completes when the vote ends, before other members know the result. */
    CompletionStage<Membership> changeByGossip(StoreQuorum quorum) {
        return unlessClosed(core.membership()
                .changeByGossip(state -> nextState(state, quorum))
                .thenApply(this::toView));
    }

    /**
     * Replaces a member in two steps: waits until the successor has joined, then lets the member leave. Only this node
     * knows of the pending replacement, so an abort cannot cancel it directly. Instead, it is canceled if the cluster
     * state changes while the successor has not joined and the old member is still a full member.
     */
    private void joinThenLeave(MembershipChange replace, CompletableFuture<Membership> ended) {
        long initialNumber = core.membership().state().number();
        UnaryOperator<ClusterState> leave =
                state -> isJoined(replace.successor(), state) ? state.leave(replace.node()) : state;
        awaitJoin(
                replace.successor(),
                state -> state.number() == initialNumber || !isJoined(replace.node(), state),
                ended,
                state -> awaitEnd(core.membership().change(leave), replace, ended));
    }

    private void awaitEnd(
            CompletableFuture<ClusterState> begun, ClusterChange change, CompletableFuture<Membership> ended) {
        var unused = begun.whenComplete((state, failure) -> {
            if (failure == null) {
                awaitEnd(change, state.number(), ended);
            } else {
                ended.completeExceptionally(failure);
            }
        });
    }

    private boolean replacesFailedMember(MembershipChange change) {
        Peer member = change.kind() == MembershipChange.Kind.REPLACE
                ? core.membership().peer(change.node())
                : null;
        return member != null && member.isLinked() && core.nodeHealth().hasFailedStorage(member);
    }

    /** Returns whether a change replaces a member, and the other members are too few for W without its successor. */
    private boolean needsSuccessorFirst(MembershipChange change) {
        ClusterState state = core.membership().state();
        List<String> next =
                state.latestPlacement().members().stream().map(RingMember::id).toList();
        return change.kind() == MembershipChange.Kind.REPLACE
                && next.contains(change.node())
                && !state.currentIds().contains(change.successor())
                && next.size() < state.latestPlacement().partitions()
                && new Quorums(settings(), state.latestPlacement())
                        .all().stream().anyMatch(quorum -> quorum.w() >= next.size());
    }

    private CompletionStage<Membership> unlessClosed(CompletableFuture<Membership> answer) {
        return answer.applyToEitherAsync(
                closed, Function.identity(), core.runtime().callbacks());
    }

    /** Refuses a join that the seeds would refuse. A join that has already begun is accepted. */
    private void checkJoin(MembershipChange join) {
        ClusterState state = core.membership().state();
        ClusterState.Member member = state.member(join.node());
        if (member == null || member.standing() == Standing.REMOVED) {
            var unused = nextState(state, join);
        } else if (member.standing() == Standing.LEAVING) {
            throw new IllegalArgumentException(
                    "node " + join.node() + " is leaving: abort that, or wait until it has left");
        }
    }

    /**
     * Polls until a new node has joined, then calls {@code onJoined}. Fails {@code ended} on timeout, or once
     * {@code isWanted} is false. This node does not propose the join, because the new node may not be running yet: as a
     * primary, it would then keep writes from reaching their quorum.
     */
    private void awaitJoin(
            String id,
            Predicate<ClusterState> isWanted,
            CompletableFuture<Membership> ended,
            Consumer<ClusterState> onJoined) {
        awaitJoin(id, core.runtime().nanoTime() + JOIN_TIMEOUT_NANOS, isWanted, ended, onJoined);
    }

    private void awaitJoin(
            String id,
            long endNanos,
            Predicate<ClusterState> isWanted,
            CompletableFuture<Membership> ended,
            Consumer<ClusterState> onJoined) {
        ClusterState state = core.membership().state();
        if (core.services().stopReason().isRemoved()) {
            ended.completeExceptionally(unfinishedError("was removed"));
        } else if (isJoined(id, state)) {
            onJoined.accept(state);
        } else if (!isWanted.test(state)) {
            ended.completeExceptionally(supersededError());
        } else if (core.runtime().nanoTime() - endNanos > 0) {
            ended.completeExceptionally(new CancellationException(
                    "node " + id + " has not joined within ten minutes: open it with cluster.seeds"));
        } else {
            core.runtime().schedule(POLL_INTERVAL_NANOS, () -> awaitJoin(id, endNanos, isWanted, ended, onJoined));
        }
    }

    /** Fails all pending calls. Changes that have begun continue on the other members. */
    public void close() {
        statuses.close();
        closed.completeExceptionally(unfinishedError("is closed"));
    }

    private static CancellationException supersededError() {
        return new CancellationException("the change was aborted, or superseded by another one: see members()");
    }

    private static boolean isJoined(String id, ClusterState state) {
        ClusterState.Member member = state.member(id);
        return member != null && member.standing() == Standing.JOINED;
    }

    private UnavailableException unfinishedError(String reason) {
        return new UnavailableException(
                "node " + core.id() + " " + reason + "; the change may continue: see members() of another node",
                Outcome.UNKNOWN,
                null,
                null);
    }

    private ClusterState nextState(ClusterState state, ClusterChange change) {
        if (change instanceof StoreDrop drop) {
            return nextState(state, drop);
        }
        return change instanceof StoreQuorum quorum
                ? nextState(state, quorum)
                : ClusterChanges.successor(state, (MembershipChange) change);
    }

    /** Drops a store. One that was dropped before is accepted too: another node may have just recreated it. */
    private ClusterState nextState(ClusterState state, StoreDrop drop) {
        Stores.checkName(drop.store());
        List<String> names = stores().stream().map(StoreView::name).toList();
        if (!names.contains(drop.store()) && !state.placement().generations().containsKey(drop.store())) {
            throw new IllegalArgumentException(
                    "store " + drop.store() + " does not exist; allowed: a name that dynamo stores lists");
        }
        return state.drop(drop.store());
    }

    private ClusterState nextState(ClusterState state, StoreQuorum wanted) {
        if (!wanted.store().isEmpty()) {
            Stores.checkName(wanted.store());
        }
        Quorums.check(wanted, settings(), state.latestPlacement());
        return state.withQuorum(toView(state).quorum(wanted.store()), wanted);
    }

    /** Polls until the change that produced state {@code number} has ended on all members that are up. */
    private void awaitEnd(ClusterChange change, long number, CompletableFuture<Membership> ended) {
        if (core.services().stopReason().isRemoved()) {
            endWithoutThisNode(change, ended);
        } else if (change instanceof StoreDrop && core.membership().isInUse(number)) {
            ended.complete(members());
        } else if (core.membership().isStableSince(number)) {
            Membership now = members();
            if (ClusterChanges.hasTakenEffect(change, now)) {
                ended.complete(now);
            } else {
                ended.completeExceptionally(supersededError());
            }
        } else {
            core.runtime().schedule(POLL_INTERVAL_NANOS, () -> awaitEnd(change, number, ended));
        }
    }

    /**
     * Ends a change after this node was removed. A node stops before it adopts a state in which it is not a member, so
     * the outcome is derived from the last state that it knows.
     */
    private void endWithoutThisNode(ClusterChange change, CompletableFuture<Membership> ended) {
        ClusterState state = core.membership().state();
        Membership last = toView(state.phase() == ClusterState.Phase.SWITCHING ? state.advance() : state);
        if (!ClusterChanges.isMember(core.id(), last) && ClusterChanges.hasTakenEffect(change, last)) {
            ended.complete(last);
        } else {
            ended.completeExceptionally(unfinishedError("was removed"));
        }
    }

    private Membership toView(ClusterState state) {
        return toView(state, Collections.emptyMap(), List.of(), List.of());
    }

    private Membership toView(
            ClusterState state, Map<Integer, PartitionSize> sizes, List<String> waitsFor, List<String> consequences) {
        List<Member> members = state.members().stream()
                .filter(member -> member.standing() != Standing.REMOVED)
                .map(this::toView)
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
                state.placement() == state.latestPlacement()
                        ? List.of()
                        : new Moves(settings(), state.placement(), state.latestPlacement()).withSizes(sizes),
                new Quorums(settings(), state.readPlacement()).all(),
                waitsFor,
                consequences);
    }

    private Member toView(ClusterState.Member member) {
        Peer peer = core.membership().peer(member.id());
        // The number of partitions that the member has yet to copy from other replicas.
        int copying = peer == null
                ? 0
                : peer.isSelf()
                        ? core.nodeHealth()
                                .recoveryProgress()
                                .map(RecoveryProgress::getPartitions)
                                .orElse(0)
                        : peer.partitionsToCopy();
        String address = member.awaitsFirstStart() ? "" : member.address().toString();
        return new Member(
                member.id(),
                address,
                member.zone(),
                peer != null && peer.isLinked(),
                member.standing() == Standing.LEAVING,
                copying);
    }

    private NodeSettings settings() {
        return core.settings();
    }
}
