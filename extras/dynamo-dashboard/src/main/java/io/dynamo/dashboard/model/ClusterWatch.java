package io.dynamo.dashboard.model;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.dynamo.api.DynamoException;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.inspect.NodeInspector.Placement;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.http.Json;
import io.dynamo.dashboard.http.ProblemException;
import io.dynamo.dashboard.model.ClusterOverview.Belief;
import io.dynamo.dashboard.model.ClusterOverview.Config;
import io.dynamo.dashboard.model.ClusterOverview.Members;
import io.dynamo.internal.runtime.Threads;
import io.dynamo.proto.MemberStatus;
import io.dynamo.proto.NodeStatus;
import io.dynamo.proto.RecoveryProgress;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the status of all nodes twice a second, builds a {@link ClusterOverview} from it, and appends that to the
 * {@link Journal} (the event stream of the open browser pages) if it has changed. Thread-safe.
 *
 * <p>A membership change proceeds in steps, and each step raises the cluster's <em>membership number</em>.
 */
public final class ClusterWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterWatch.class);
    private static final long PERIOD_MILLIS = 500;
    private static final long CHECK_MILLIS = 50;
    private static final long EARLY_POLL_MILLIS = 20;

    private final ClusterBackend backend;
    private final Journal journal;
    private final HintTable hints;
    private final GossipNews gossip;
    private final int initialMemberCount;
    private final Clock clock = Clock.systemUTC();
    // Discards tasks after close, because nodes may still emit events.
    private final ScheduledExecutorService timer = new ScheduledThreadPoolExecutor(
            1, Threads.daemons("dashboard-watch"), new ThreadPoolExecutor.DiscardPolicy());
    // The view that a node has of a member, by "node member". See beliefAbout for why it is cached.
    private final Map<String, Belief> beliefs = new TreeMap<>();
    private final String store;
    private volatile Optional<Layout> lastLayout = Optional.empty();
    private volatile Runnable moveListener = () -> {};
    /** The membership number for which the listener of {@link #whenMoved} was last called. */
    private long lastStableNumber;

    /** Describes the membership change that the dashboard has started and that is still running; empty if none is. */
    private volatile String runningChange = "";

    private volatile Announcement announcement = new Announcement("", /* lastNumber= */ 0);

    private String publishedJson = "";
    private final AtomicBoolean isEarlyPollScheduled = new AtomicBoolean();
    private volatile long publishedMillis;

    /** The text that the page shows about the dashboard's latest change, whether it is running or finished. */
    private record Announcement(String text, long lastNumber) {
        /** Returns "" after {@code lastNumber}: higher numbers belong to a change that the dashboard did not start. */
        String textAt(long membershipNumber) {
            return membershipNumber <= lastNumber ? text : "";
        }
    }

    /** The assignment of partitions to members, and the membership, as one running node reports them. */
    public record Layout(Placement placement, Membership members) {}

    public ClusterWatch(ClusterBackend backend, Journal journal, EventReceiver.Parts parts, String store) {
        this.backend = backend;
        this.journal = journal;
        this.hints = parts.hints();
        this.gossip = parts.gossip();
        this.store = store;
        this.initialMemberCount = backend.ids().size();
        hints.whenChanged(this::publishSoon);
        var unused = timer.scheduleWithFixedDelay(this::poll, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Runs a task as often as the state is polled, until this watch is closed. */
    public void repeat(Runnable task) {
        var unused = timer.scheduleWithFixedDelay(task, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Sets the listener that is called after partitions have moved to new owners. */
    public void whenMoved(Runnable listener) {
        moveListener = listener;
    }

    /** Returns the current N, R and W, or the last known ones while no node runs; all 0 if no node ever ran. */
    public Config config() {
        return lastLayout
                .or(this::fetchLayout)
                .map(layout -> effectiveConfig(layout.members()))
                .orElse(new Config(0, 0, 0));
    }

    /** Fetches and caches the layout. Returns the last known one while no node runs; empty if no node ever ran. */
    public Optional<Layout> fetchLayout() {
        backend.serving().stream()
                .flatMap(node -> tryQuery(() -> new Layout(node.placement(), node.members())).stream())
                .findFirst()
                .ifPresent(current -> lastLayout = Optional.of(current));
        return lastLayout;
    }

    public String runningChange() {
        return runningChange;
    }

    /** Publishes the description of a membership change that the dashboard is starting. */
    public void beginChange(String description) {
        runningChange = description;
        announcement = new Announcement(description, /* lastNumber= */ Long.MAX_VALUE);
        pollAndPublish();
    }

    /** Marks that change as finished, and publishes its outcome. */
    public void endChange(String description) {
        runningChange = "";
        reportOutcome(description);
    }

    /** Announces the outcome of a change that has just ended. It is shown until the next change begins. */
    public void reportOutcome(String description) {
        announce(description, pollState().members().number());
    }

    /** Shows a description on the page for as long as the membership number is at most {@code lastNumber}. */
    public void announce(String description, long lastNumber) {
        announcement = new Announcement(description, lastNumber);
        pollAndPublish();
    }

    /** Publishes the state, and only logs a failure, because an exception would cancel the timer. */
    private void poll() {
        try {
            pollAndPublish();
        } catch (RuntimeException e) {
            LOG.warn("the state of the cluster cannot be read", e);
        }
    }

    /** Schedules an early poll to show a changed hint, unless a state was published within the last period. */
    private void publishSoon() {
        if (clock.millis() - publishedMillis > PERIOD_MILLIS && isEarlyPollScheduled.compareAndSet(false, true)) {
            Runnable poll = () -> {
                isEarlyPollScheduled.set(false);
                poll();
            };
            var unused = timer.schedule(poll, EARLY_POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** A state that the pages have been sent, with the number of the newest journal event at that time. */
    public record Published(@JsonUnwrapped ClusterOverview state, long event) {}

    /** Polls the nodes, publishes the state if it has changed, and returns it. */
    public synchronized Published pollAndPublish() {
        ClusterOverview state = pollState();
        notifyIfMoved();
        String json = Json.write(state);
        if (!json.equals(publishedJson)) {
            publishedJson = json;
            publishedMillis = clock.millis();
            journal.append("cluster", state);
        }
        return new Published(state, journal.last());
    }

    /** Calls the move listener once per finished membership change. If it fails, the next poll calls it again. */
    private void notifyIfMoved() {
        lastLayout
                .map(Layout::members)
                .filter(membership -> membership.phase() == Phase.STABLE && membership.number() != lastStableNumber)
                .flatMap(membership -> tryQuery(() -> {
                    moveListener.run();
                    return membership.number();
                }))
                .ifPresent(number -> lastStableNumber = number);
    }

    /** Polls all nodes, brings the tables of hints and gossip up to date with their answers, and returns the state. */
    public synchronized ClusterOverview pollState() {
        // Read first: a change that ends during the poll must not appear finished beside the members from before it.
        String change = runningChange;
        Optional<Layout> layout = fetchLayout();
        List<String> owners =
                layout.map(current -> current.placement().owners()).orElse(List.of());
        List<ClusterOverview.Node> nodes =
                backend.ids().stream().map(id -> pollNode(id, owners)).toList();
        hints.retain(nodes.stream().map(ClusterOverview.Node::id).toList());
        Optional<Membership> members = layout.map(Layout::members);
        boolean isExternalChange = change.isEmpty()
                && members.filter(membership -> membership.phase() != Phase.STABLE)
                        .isPresent();
        ClusterBackend.Description description = backend.description();
        long number = members.map(Membership::number).orElse(0L);
        return new ClusterOverview(
                nodes,
                new Members(
                        number,
                        members.map(membership -> membership.phase().name().toLowerCase(Locale.ROOT))
                                .orElse(""),
                        isExternalChange ? "The ring is changing" : change,
                        backend.nextId().map(backend.nodeIds()::format).orElse(""),
                        announcement.textAt(number),
                        gossip.informed(),
                        initialMemberCount),
                config(),
                owners.size(),
                description.mode(),
                description.storage(),
                description.isDemo(),
                backend.showsValues(),
                hints.all(),
                backend.links());
    }

    /** Returns N, R and W of the store, limited to the number of members. */
    private Config effectiveConfig(Membership membership) {
        StoreQuorum quorum = membership.quorum(store);
        int n = Math.min(quorum.n(), membership.members().size());
        return new Config(n, Math.min(quorum.r(), n), Math.min(quorum.w(), n));
    }

    /** Returns the status of a member as each of the given nodes sees it, skipping nodes that are down. */
    public Stream<MemberStatus> viewsOf(String member, List<String> nodes) {
        return nodes.stream()
                .flatMap(id -> backend.node(id).stream())
                .flatMap(node -> tryQuery(node::view).stream())
                .flatMap(view -> view.getMembersList().stream())
                .filter(status -> status.getId().equals(member));
    }

    /** Waits for a condition. Returns false if it does not hold in time. */
    public boolean await(BooleanSupplier condition, Duration limit) {
        CompletableFuture<Boolean> holds = new CompletableFuture<>();
        Runnable check = () -> {
            if (tryQuery(condition::getAsBoolean).orElse(false)) {
                holds.complete(true);
            }
        };
        Future<?> checks = timer.scheduleWithFixedDelay(check, 0, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        boolean held = holds.completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        checks.cancel(false);
        return held;
    }

    /** Polls one node. Its answer also corrects the tables of hints and gossip, which may have missed events. */
    private ClusterOverview.Node pollNode(String id, List<String> owners) {
        long askedMillis = clock.millis();
        Optional<NodeStatus> view = backend.node(id).flatMap(node -> tryQuery(node::view));
        Map<String, Belief> peerViews = new TreeMap<>();
        Map<String, Long> hintCounts = new TreeMap<>();
        Map<String, Long> missed = new TreeMap<>();
        for (MemberStatus member : view.map(NodeStatus::getMembersList).orElse(List.of())) {
            String other = backend.nodeIds().format(member.getId());
            if (member.getState() == MemberStatus.State.SELF) {
                continue;
            }
            peerViews.put(other, beliefAbout(id, member));
            if (member.getHints() > 0) {
                hintCounts.put(other, member.getHints());
            }
            if (member.getMissedWrites() > 0) {
                missed.put(other, member.getMissedWrites());
            }
        }
        if (view.isPresent()) {
            hints.removeStale(backend.nodeIds().format(id), hintCounts.keySet(), askedMillis);
        }
        if (gossip.isUninformed(backend.nodeIds().format(id))) {
            backend.node(id)
                    .flatMap(node -> tryQuery(() -> node.members().number()))
                    .ifPresent(
                            number -> gossip.recordKnownStep(backend.nodeIds().format(id), number, askedMillis));
        }
        int recovering = view.map(NodeStatus::getRecovery)
                .map(RecoveryProgress::getPartitions)
                .orElse(0);
        String unreachableReason = view.isPresent() ? "" : backend.unreachableReason(id);
        // A node that the dashboard cannot reach may still be running. It counts as up if another node sees it as up.
        boolean isUp = unreachableReason.isEmpty()
                ? view.isPresent()
                : viewsOf(id, backend.ids()).anyMatch(status -> status.getState() == MemberStatus.State.UP);
        return new ClusterOverview.Node(
                backend.nodeIds().format(id),
                isUp,
                unreachableReason,
                backend.isPaused(id),
                backend.leaving().contains(id),
                backend.diskDelay(id).toMillis(),
                Collections.frequency(owners, id),
                peerViews,
                hintCounts,
                missed,
                recovering);
    }

    /** Runs a query against a node; empty if it fails, for example because the node is closing. */
    public static <T> Optional<T> tryQuery(Supplier<T> query) {
        try {
            return Optional.of(query.get());
        } catch (IllegalStateException | DynamoException | ProblemException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns a node's view of a member. It is reused while the state stays the same: a recomputed start time would
     * differ slightly in each poll, and the overview would be published each time.
     */
    private Belief beliefAbout(String node, MemberStatus member) {
        String state = member.getState().name().toLowerCase(Locale.ROOT);
        return beliefs.compute(
                node + " " + member.getId(),
                (ignored, known) -> known != null && known.state().equals(state)
                        ? known
                        : new Belief(
                                state,
                                clock.millis() - TimeUnit.NANOSECONDS.toMillis(member.getSinceNanos()),
                                member.getReason()));
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
