package io.dynamo.core.admin;

import io.dynamo.api.OverloadedException;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MemberChange;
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
import io.dynamo.spi.ByteStore;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

/** Changes the cluster through one node. Thread-safe. */
public final class EmbeddedAdmin implements ClusterAdmin, Inspection {

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long START_NANOS = TimeUnit.MINUTES.toNanos(10);
    /** Any client may ask for a plan, and each one costs a thread and requests to the owners. */
    private static final int PLANS_MAX = 8;

    private final NodeCore core;
    private final StatusReporter reporter;
    private final EmbeddedInspector inspector;
    private final AdminHandlers handlers;
    private final AdminRequests requests;
    private final StatusCollector statuses;
    private final AtomicInteger plans = new AtomicInteger();
    // Fails when the node is closed: it would never learn that a change has ended.
    private final CompletableFuture<Membership> closed = new CompletableFuture<>();

    private record Preview(ClusterState before, ClusterState after, Survey survey) {}

    /** {@code stores} opens a store of any mode, whose requests complete on the given executor. */
    public EmbeddedAdmin(NodeCore core, BiFunction<String, Executor, ByteStore> stores) {
        this.core = core;
        this.reporter = new StatusReporter(core);
        this.inspector = new EmbeddedInspector(core, this);
        this.handlers = new AdminHandlers(core, this, reporter, stores);
        this.requests = new AdminRequests(core, handlers::answer);
        this.statuses = new StatusCollector(core, requests, this::members);
        core.serveAdmin(requests::serve);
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

    /** Members that have no link to another one report that they are catching up, but they are not the cause. */
    private List<String> waitsFor(ClusterState state) {
        List<Peer> peers = state.phase() == ClusterState.Phase.STABLE
                ? List.of()
                : core.membership().peers();
        Predicate<Peer> isDown = peer -> !peer.isLinked() || core.hasFailedStorage(peer);
        Predicate<Peer> holdsUp = peers.stream().noneMatch(isDown)
                ? peer -> peer.isSelf() ? core.isCatchingUp() : peer.isCatchingUp()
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
        if (plans.incrementAndGet() > PLANS_MAX) {
            plans.decrementAndGet();
            return CompletableFuture.failedStage(new OverloadedException(
                    "node " + core.id() + " is computing " + PLANS_MAX + " plans already: try again in a second",
                    Duration.ofSeconds(1)));
        }

        return unlessClosed(preview(change, UnaryOperator.identity())
                .thenApply(preview -> toView(preview, change))
                .whenComplete((plan, failure) -> plans.decrementAndGet()));
    }

    /**
     * Computes the successor of a state, and asks the members what it would mean for them.
     *
     * @param start returns that state, given the current one
     */
    private CompletableFuture<Preview> preview(ClusterChange change, UnaryOperator<ClusterState> start) {
        // Not on the caller's thread, which may be a network thread: choosing the next owners can take seconds.
        Executor callbacks = core.runtime().callbacks();
        ClusterState current = core.membership().state();
        return CompletableFuture.supplyAsync(() -> start.apply(current), callbacks)
                .thenComposeAsync(before -> preview(change, before, successor(before, change)), callbacks);
    }

    private CompletableFuture<Preview> preview(ClusterChange change, ClusterState before, ClusterState after) {
        Executor callbacks = core.runtime().callbacks();
        CompletableFuture<Map<String, Long>> free = mayHarm(change) && after != before
                ? statuses.freeBytes()
                : CompletableFuture.completedFuture(Collections.emptyMap());
        return free.thenComposeAsync(bytes -> survey(after, bytes), callbacks)
                .thenApplyAsync(survey -> new Preview(before, after, survey), callbacks);
    }

    private CompletableFuture<Survey> survey(ClusterState after, Map<String, Long> freeBytes) {
        Membership now = members();
        // During a move, members also count partitions that they are only comparing. That is not recovery.
        List<String> recovering = now.members().stream()
                .filter(member -> now.phase() == Phase.STABLE && member.copying() > 0)
                .map(Member::id)
                .toList();
        List<Integer> moving =
                toView(after).moves().stream().map(Move::partition).distinct().toList();
        return statuses.sizes(moving).thenApply(sizes -> new Survey(freeBytes, recovering, sizes));
    }

    private Membership toView(Preview preview, ClusterChange change) {
        List<String> consequences = mayHarm(change)
                ? new Consequences(settings(), preview.before(), preview.after(), change, preview.survey()).sentences()
                : List.of();
        return toView(preview.after(), preview.survey().sizes(), List.of(), consequences);
    }

    private boolean mayHarm(ClusterChange change) {
        if (change instanceof StoreQuorum wanted) {
            return wanted.n() > core.routing().quorum(wanted.store()).n();
        }
        return change instanceof StoreDrop
                || is(MemberChange.Kind.LEAVE, change)
                || is(MemberChange.Kind.REMOVE, change);
    }

    private static boolean is(MemberChange.Kind kind, ClusterChange change) {
        return change instanceof MemberChange members && members.kind() == kind;
    }

    /** Checks a change against the state being voted on: two changes that are each safe may be unsafe together. */
    private CompletableFuture<ClusterState> judge(ClusterChange change, Preview preview) {
        boolean isForced = (change instanceof MemberChange members && members.isForced())
                || (change instanceof StoreDrop drop && drop.isForced());
        String refused = change instanceof StoreQuorum
                ? "refused until there is enough storage space: "
                : "refused unless forced (--force, or " + change.getClass().getSimpleName() + ".forced()): ";
        Consequences planned =
                new Consequences(settings(), preview.before(), preview.after(), change, preview.survey());
        AtomicReference<Consequences> proposed = new AtomicReference<>(planned);
        UnaryOperator<ClusterState> how = before -> {
            ClusterState after = successor(before, change);
            if (after != before) {
                Consequences now = new Consequences(settings(), before, after, change, preview.survey());
                if (!isForced && !now.sentences().isEmpty()) {
                    throw new IllegalArgumentException(refused + String.join("; ", now.sentences()));
                }
                proposed.set(now);
            }
            return after;
        };
        return (planned.needsOverruling()
                        ? core.membership().overrule(how)
                        : core.membership().change(how))
                .thenApply(state -> {
                    if (isForced && change instanceof MemberChange) {
                        Consequences accepted = Objects.requireNonNull(proposed.get());
                        core.forced(accepted.sentences(), accepted.lostPartitions());
                    }
                    return state;
                });
    }

    @Override
    public CompletionStage<Membership> change(ClusterChange change) {
        Objects.requireNonNull(change, "change");
        core.limit().stack().check();
        CompletableFuture<Membership> ended = new CompletableFuture<>();
        if (change instanceof MemberChange join && join.kind() == MemberChange.Kind.JOIN) {
            return unlessClosed(CompletableFuture.runAsync(
                            () -> check(join), core.runtime().callbacks())
                    .thenCompose(possible -> {
                        awaitStart(join.node(), any -> true, ended, state -> awaitEnd(join, state.number(), ended));
                        return ended;
                    }));
        }
        if (change instanceof MemberChange replace && needsSuccessorFirst(replace)) {
            joinThenLeave(replace, ended);
        } else if (change instanceof MemberChange replace && replacesFailedMember(replace)) {
            // That member cannot store the new state, so the change would wait for it forever.
            MemberChange remove = MemberChange.remove(replace.node());
            CompletableFuture<ClusterState> removed = core.membership()
                    .change(state -> successor(state, replace))
                    .thenCompose(replacing -> preview(remove, current -> replacing))
                    .thenCompose(preview -> judge(remove, preview));
            awaitEnd(removed, change, ended);
        } else if (mayHarm(change)) {
            // While reads are switching owners, only a removal can start. Other changes wait until the switch is done.
            UnaryOperator<ClusterState> start =
                    state -> state.isSwitching() && !is(MemberChange.Kind.REMOVE, change) ? state.advance() : state;
            awaitEnd(preview(change, start).thenCompose(preview -> judge(change, preview)), change, ended);
        } else {
            awaitEnd(core.membership().change(state -> successor(state, change)), change, ended);
        }
        return unlessClosed(ended);
    }

    /** Completes as soon as the change is chosen, when no other member knows it yet. */
    CompletionStage<Membership> changeByGossip(StoreQuorum quorum) {
        return unlessClosed(core.membership()
                .changeByGossip(state -> successor(state, quorum))
                .thenApply(this::toView));
    }

    /**
     * Replaces a member in two steps: waits until the successor has joined, then lets the member leave. The wait is not part
     * of the cluster state, so an abort cannot name it: any new state cancels it, unless the member has left or was removed.
     */
    private void joinThenLeave(MemberChange replace, CompletableFuture<Membership> ended) {
        long asked = core.membership().state().number();
        UnaryOperator<ClusterState> leave =
                state -> isJoined(replace.successor(), state) ? state.leave(replace.node()) : state;
        awaitStart(
                replace.successor(),
                state -> state.number() == asked || !isJoined(replace.node(), state),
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

    private boolean replacesFailedMember(MemberChange change) {
        Peer member =
                change.kind() == MemberChange.Kind.REPLACE ? core.membership().peer(change.node()) : null;
        return member != null && member.isLinked() && core.hasFailedStorage(member);
    }

    /** Returns whether a change replaces a member, and the others are too few for W until its successor runs. */
    private boolean needsSuccessorFirst(MemberChange change) {
        ClusterState state = core.membership().state();
        List<String> next =
                state.latest().members().stream().map(RingMember::id).toList();
        return change.kind() == MemberChange.Kind.REPLACE
                && next.contains(change.node())
                && !state.currentIds().contains(change.successor())
                && next.size() < state.latest().partitions()
                && new Quorums(settings(), state.latest()).all().stream().anyMatch(quorum -> quorum.w() >= next.size());
    }

    private CompletionStage<Membership> unlessClosed(CompletableFuture<Membership> answer) {
        return answer.applyToEitherAsync(
                closed, Function.identity(), core.runtime().callbacks());
    }

    /** Refuses a join that the seeds would refuse. A join that has already begun is accepted. */
    private void check(MemberChange join) {
        ClusterState state = core.membership().state();
        ClusterState.Member member = state.member(join.node());
        if (member == null || member.standing() == Standing.REMOVED) {
            var unused = successor(state, join);
        } else if (member.standing() == Standing.LEAVING) {
            throw new IllegalArgumentException(
                    "node " + join.node() + " is leaving: abort that, or wait until it has left");
        }
    }

    /**
     * A new node commits its own join: an owner that is not running yet could keep writes from reaching their quorum.
     */
    private void awaitStart(
            String id,
            Predicate<ClusterState> isWanted,
            CompletableFuture<Membership> ended,
            Consumer<ClusterState> started) {
        awaitStart(id, core.runtime().nanoTime() + START_NANOS, isWanted, ended, started);
    }

    private void awaitStart(
            String id,
            long endNanos,
            Predicate<ClusterState> isWanted,
            CompletableFuture<Membership> ended,
            Consumer<ClusterState> started) {
        ClusterState state = core.membership().state();
        if (core.services().stopReason().isRemoved()) {
            ended.completeExceptionally(unfinished("was removed"));
        } else if (isJoined(id, state)) {
            started.accept(state);
        } else if (!isWanted.test(state)) {
            ended.completeExceptionally(overtaken());
        } else if (core.runtime().nanoTime() - endNanos > 0) {
            ended.completeExceptionally(new CancellationException(
                    "node " + id + " has not joined within ten minutes: open it with cluster.seeds"));
        } else {
            core.runtime().schedule(LOOK_NANOS, () -> awaitStart(id, endNanos, isWanted, ended, started));
        }
    }

    /** Stops waiting for changes. */
    public void close() {
        statuses.close();
        closed.completeExceptionally(unfinished("is closed"));
    }

    private static CancellationException overtaken() {
        return new CancellationException("the change was aborted, or superseded by another one: see members()");
    }

    private static boolean isJoined(String id, ClusterState state) {
        ClusterState.Member member = state.member(id);
        return member != null && member.standing() == Standing.JOINED;
    }

    private IllegalStateException unfinished(String why) {
        return new IllegalStateException(
                "node " + core.id() + " " + why + "; the change may continue: see members() of another node");
    }

    private ClusterState successor(ClusterState state, ClusterChange change) {
        if (change instanceof StoreDrop drop) {
            return successor(state, drop);
        }
        return change instanceof StoreQuorum quorum
                ? successor(state, quorum)
                : ClusterChanges.successor(state, (MemberChange) change);
    }

    /** Drops a store even if it is already gone: it may have been redefined without this node knowing yet. */
    private ClusterState successor(ClusterState state, StoreDrop drop) {
        Stores.checkName(drop.store());
        List<String> names = stores().stream().map(StoreView::name).toList();
        if (!names.contains(drop.store()) && !state.owners().generations().containsKey(drop.store())) {
            throw new IllegalArgumentException(
                    "store " + drop.store() + " does not exist; allowed: a name that dynamo stores lists");
        }
        return state.drop(drop.store());
    }

    private ClusterState successor(ClusterState state, StoreQuorum wanted) {
        if (!wanted.store().isEmpty()) {
            Stores.checkName(wanted.store());
        }
        Quorums.check(wanted, settings().store(wanted.store()));
        return state.quorum(toView(state).quorum(wanted.store()), wanted);
    }

    /** Waits until no partition moves, and all members know it. */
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
                ended.completeExceptionally(overtaken());
            }
        } else {
            core.runtime().schedule(LOOK_NANOS, () -> awaitEnd(change, number, ended));
        }
    }

    /** A node stops before it uses a state in which it is not a member, so it knows only the previous one. */
    private void endWithoutThisNode(ClusterChange change, CompletableFuture<Membership> ended) {
        ClusterState state = core.membership().state();
        Membership last = toView(state.phase() == ClusterState.Phase.SWITCHING ? state.advance() : state);
        if (!ClusterChanges.isMember(core.id(), last) && ClusterChanges.hasTakenEffect(change, last)) {
            ended.complete(last);
        } else {
            ended.completeExceptionally(unfinished("was removed"));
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
                state.owners() == state.latest()
                        ? List.of()
                        : new Moves(settings(), state.owners(), state.latest()).sized(sizes),
                new Quorums(settings(), state.readers()).all(),
                waitsFor,
                consequences);
    }

    private Member toView(ClusterState.Member member) {
        Peer peer = core.membership().peer(member.id());
        int copying = peer == null
                ? 0
                : peer.isSelf()
                        ? core.recovery().map(RecoveryProgress::getPartitions).orElse(0)
                        : peer.copying();
        String address = member.isExpected() ? "" : member.address().toString();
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
