package io.dynamo.dashboard.model;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.dynamo.api.DynamoException;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.inspect.NodeInspector.Placement;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.NodeIds;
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
 * Polls the views of all nodes twice a second, and publishes the cluster's state when it has changed.
 *
 * <p>Thread-safe.
 */
public final class ClusterWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterWatch.class);
    private static final long PERIOD_MILLIS = 500;
    private static final long CHECK_MILLIS = 50;
    private static final long SOON_MILLIS = 20;

    private final ClusterBackend backend;
    private final Journal journal;
    private final HintTable hints;
    private final GossipNews gossip;
    private final int initial;
    private final Clock clock = Clock.systemUTC();
    // Discards tasks after close, because nodes may still emit events.
    private final ScheduledExecutorService timer = new ScheduledThreadPoolExecutor(
            1, Threads.daemons("dashboard-watch"), new ThreadPoolExecutor.DiscardPolicy());
    // Remembers when each belief began, so that its growing age does not count as a change.
    private final Map<String, Belief> beliefs = new TreeMap<>();
    private final String store;
    private volatile Optional<Layout> last = Optional.empty();
    private volatile Runnable moved = () -> {};
    private long settled;
    private volatile String change = "";
    private volatile String news = "";
    private volatile long newsUntil;
    private String published = "";
    private final AtomicBoolean isSoon = new AtomicBoolean();
    private volatile long publishedMillis;

    /** The placement and membership that all nodes agree on. */
    public record Layout(Placement placement, Membership members) {}

    public ClusterWatch(ClusterBackend backend, Journal journal, EventReceiver.Parts parts, String store) {
        this.backend = backend;
        this.journal = journal;
        this.hints = parts.hints();
        this.gossip = parts.gossip();
        this.store = store;
        this.initial = backend.ids().size();
        hints.whenChanged(this::publishSoon);
        var unused = timer.scheduleWithFixedDelay(this::poll, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Sets the listener that is called after partitions have moved to new owners. */
    public void whenMoved(Runnable listener) {
        moved = listener;
    }

    /** Returns the current N, R and W, or the last known ones while no node runs. */
    public Config config() {
        return last.or(this::layout).map(layout -> toView(layout.members())).orElse(new Config(0, 0, 0));
    }

    /** Returns the current layout, or the last known one while no node runs; empty if no node ever ran. */
    public Optional<Layout> layout() {
        backend.serving().stream()
                .flatMap(node -> ask(() -> new Layout(node.placement(), node.members())).stream())
                .findFirst()
                .ifPresent(now -> last = Optional.of(now));
        return last;
    }

    /** Describes the membership change under way; empty if there is none. */
    public String change() {
        return change;
    }

    public void begin(String words) {
        change = words;
        news = words;
        newsUntil = Long.MAX_VALUE;
        publish();
    }

    public void end(String words) {
        change = "";
        ended(words);
    }

    /** Sets the description of the change that has just ended. */
    public void ended(String words) {
        news(words, state().members().number());
    }

    /**
     * Sets the description of the latest change, valid up to a step. Later steps belong to a change that the dashboard
     * did not start.
     */
    public void news(String words, long step) {
        news = words;
        newsUntil = step;
        publish();
    }

    /** An exception must not cancel the timer. */
    private void poll() {
        try {
            publish();
        } catch (RuntimeException e) {
            LOG.warn("the state of the cluster cannot be read", e);
        }
    }

    /** Publishes before the next poll, unless the state was published a moment ago, as it always is under load. */
    private void publishSoon() {
        if (clock.millis() - publishedMillis > PERIOD_MILLIS && isSoon.compareAndSet(false, true)) {
            Runnable poll = () -> {
                isSoon.set(false);
                poll();
            };
            var unused = timer.schedule(poll, SOON_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * A state that the pages have been sent.
     *
     * @param event the number of the newest event at that time; newer states have higher numbers
     */
    public record Published(@JsonUnwrapped ClusterOverview state, long event) {}

    /** Publishes the state at once if it has changed, and returns it. */
    public synchronized Published publish() {
        ClusterOverview state = state();
        last.map(Layout::members)
                .filter(now -> now.phase() == Phase.STABLE && now.number() != settled)
                .flatMap(now -> ask(() -> {
                    moved.run();
                    return now.number();
                }))
                .ifPresent(number -> settled = number);
        String json = Json.write(state);
        if (!json.equals(published)) {
            published = json;
            publishedMillis = clock.millis();
            journal.append("cluster", state);
        }
        return new Published(state, journal.last());
    }

    public synchronized ClusterOverview state() {
        Optional<Layout> layout = layout();
        List<String> owners = layout.map(now -> now.placement().owners()).orElse(List.of());
        List<ClusterOverview.Node> nodes =
                backend.ids().stream().map(id -> node(id, owners)).toList();
        hints.retain(nodes.stream().map(ClusterOverview.Node::id).toList());
        Optional<Membership> members = layout.map(Layout::members);
        boolean isMoving = change.isEmpty()
                && members.filter(now -> now.phase() != Phase.STABLE).isPresent();
        ClusterBackend.Description description = backend.description();
        long number = members.map(Membership::number).orElse(0L);
        return new ClusterOverview(
                nodes,
                new Members(
                        number,
                        members.map(now -> now.phase().name().toLowerCase(Locale.ROOT))
                                .orElse(""),
                        isMoving ? "The ring is changing" : change,
                        backend.nextId().map(NodeIds::format).orElse(""),
                        number <= newsUntil ? news : "",
                        gossip.informed(),
                        initial),
                config(),
                owners.size(),
                description.mode(),
                description.storage(),
                description.isDemo(),
                backend.showsValues(),
                hints.all(),
                backend.links());
    }

    /** A cluster with fewer nodes than N has a replica on each. */
    private Config toView(Membership now) {
        StoreQuorum quorum = now.quorum(store);
        int n = Math.min(quorum.n(), now.members().size());
        return new Config(n, Math.min(quorum.r(), n), Math.min(quorum.w(), n));
    }

    /** Returns the views of a member from those of the given nodes that run. */
    public Stream<MemberStatus> viewsOf(String member, List<String> nodes) {
        return nodes.stream()
                .flatMap(id -> backend.node(id).stream())
                .flatMap(node -> ask(node::view).stream())
                .flatMap(view -> view.getMembersList().stream())
                .filter(status -> status.getId().equals(member));
    }

    /** Waits for a condition. Returns false if it does not hold in time. */
    public boolean await(BooleanSupplier condition, Duration limit) {
        CompletableFuture<Boolean> holds = new CompletableFuture<>();
        Runnable check = () -> {
            if (ask(condition::getAsBoolean).orElse(false)) {
                holds.complete(true);
            }
        };
        Future<?> checks = timer.scheduleWithFixedDelay(check, 0, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        boolean held = holds.completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        checks.cancel(false);
        return held;
    }

    private ClusterOverview.Node node(String id, List<String> owners) {
        long asked = clock.millis();
        Optional<NodeStatus> view = backend.node(id).flatMap(node -> ask(node::view));
        Map<String, Belief> believed = new TreeMap<>();
        Map<String, Long> kept = new TreeMap<>();
        Map<String, Long> missed = new TreeMap<>();
        for (MemberStatus member : view.map(NodeStatus::getMembersList).orElse(List.of())) {
            String other = NodeIds.format(member.getId());
            if (member.getState() == MemberStatus.State.SELF) {
                continue;
            }
            believed.put(other, belief(id, member));
            if (member.getHints() > 0) {
                kept.put(other, member.getHints());
            }
            if (member.getMissedWrites() > 0) {
                missed.put(other, member.getMissedWrites());
            }
        }
        if (view.isPresent()) {
            hints.reported(NodeIds.format(id), kept.keySet(), asked);
        }
        if (gossip.isUninformed(NodeIds.format(id))) {
            backend.node(id)
                    .flatMap(node -> ask(() -> node.members().number()))
                    .ifPresent(number -> gossip.knows(NodeIds.format(id), number, asked));
        }
        int recovering = view.map(NodeStatus::getRecovery)
                .map(RecoveryProgress::getPartitions)
                .orElse(0);
        String unseen = view.isPresent() ? "" : backend.whyUnseen(id);
        return new ClusterOverview.Node(
                NodeIds.format(id),
                unseen.isEmpty()
                        ? view.isPresent()
                        : viewsOf(id, backend.ids()).anyMatch(status -> status.getState() == MemberStatus.State.UP),
                unseen,
                backend.isPaused(id),
                backend.leaving().contains(id),
                backend.diskDelay(id).toMillis(),
                Collections.frequency(owners, id),
                believed,
                kept,
                missed,
                recovering);
    }

    /** Returns a node's answer; empty if the node closes while it is asked. */
    public static <T> Optional<T> ask(Supplier<T> question) {
        try {
            return Optional.of(question.get());
        } catch (IllegalStateException | DynamoException | ProblemException e) {
            return Optional.empty();
        }
    }

    private Belief belief(String node, MemberStatus member) {
        String state = member.getState().name().toLowerCase(Locale.ROOT);
        return beliefs.compute(
                node + " " + member.getId(),
                (ignored, known) -> known != null && known.state().equals(state)
                        ? known
                        : new Belief(
                                state,
                                clock.millis() - TimeUnit.NANOSECONDS.toMillis(member.getSinceNanos()),
                                member.getWhy()));
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
