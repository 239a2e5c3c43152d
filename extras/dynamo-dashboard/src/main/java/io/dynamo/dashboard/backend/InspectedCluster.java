package io.dynamo.dashboard.backend;

import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.internal.admin.EventMapper;
import io.dynamo.internal.admin.Inspection;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.runtime.Threads;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminRequest.Events;
import io.dynamo.proto.AdminResponse;
import io.dynamo.proto.AdminResponse.Batch;
import io.dynamo.proto.MemberStatus;
import io.dynamo.proto.NodeStatus;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one store of a real cluster through admin requests to its members. It refreshes the list of members once a
 * second, and polls each member five times a second for its status and its new events. Each poll names the
 * <em>watched</em> keys, and the member emits no events about other keys.
 */
public final class InspectedCluster implements ClusterBackend {

    private static final Logger LOG = LoggerFactory.getLogger(InspectedCluster.class);

    private static final long EVENTS_MILLIS = 200;
    private static final long MEMBERS_MILLIS = 1_000;
    private static final long ANSWER_SECONDS_MAX = 3;

    /** How long failed polls are ignored, because members briefly refuse requests when the ring changes. */
    private static final long TOLERATED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<ClusterAdmin> admin;
    private final String store;
    private final Optional<Function<byte[], String>> valueToText;
    private final WatchedKeys watched = new WatchedKeys(Inspection.WATCHED_MAX);
    private final NavigableMap<String, Feed> feeds = new ConcurrentSkipListMap<>();

    // Two threads, because refreshing the members may block one. Responses that arrive after close are discarded.
    private final ScheduledExecutorService threads = new ScheduledThreadPoolExecutor(
            2, Threads.daemons("dashboard-feed"), new ThreadPoolExecutor.DiscardPolicy());

    private volatile Set<String> leaving = Set.of();
    private volatile Consumer<NodeEvent> listener = event -> {};

    /**
     * Starts polling, and waits for the first responses.
     *
     * @param values converts the values to text; empty if they must not be shown
     * @throws io.dynamo.dashboard.http.ProblemException if no member answers
     */
    public InspectedCluster(Supplier<ClusterAdmin> admin, String store, Optional<Function<byte[], String>> values) {
        this.admin = admin;
        this.store = store;
        this.valueToText = values;
        refreshMembers();
        fetch(feeds.values().stream());
        if (feeds.values().stream().allMatch(feed -> feed.view.isEmpty())) {
            close();
            // A refusal says more than the silence of a member that is down.
            throw feeds.values().stream()
                    .map(feed -> feed.problem)
                    .min(Comparator.comparingInt(Problem::status))
                    .orElse(noResponse("no node responds"))
                    .exception();
        }
        var unusedMembers = threads.scheduleWithFixedDelay(
                this::refreshMembers, MEMBERS_MILLIS, MEMBERS_MILLIS, TimeUnit.MILLISECONDS);
        var unusedEvents = threads.scheduleWithFixedDelay(
                () -> feeds.values().forEach(Feed::fetchIfIdle), 0, EVENTS_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void refreshMembers() {
        try {
            List<ClusterAdmin.Member> members = admin.get().members().members();
            members.forEach(member -> feeds.computeIfAbsent(member.id(), Feed::new));
            feeds.keySet()
                    .retainAll(members.stream().map(ClusterAdmin.Member::id).toList());
            leaving = members.stream()
                    .filter(ClusterAdmin.Member::isLeaving)
                    .map(ClusterAdmin.Member::id)
                    .collect(Collectors.toSet());
        } catch (RuntimeException e) {
            LOG.debug("cannot refresh the members; showing the last known list", e);
        }
    }

    /** Polls the given members now, and waits until all have responded or timed out. */
    private void fetch(Stream<Feed> selected) {
        CompletableFuture.allOf(selected.map(Feed::fetch).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, ANSWER_SECONDS_MAX + 1, TimeUnit.SECONDS)
                .join();
    }

    /**
     * Polls one member for batches of events, one request at a time. The member knows the subscription by its random
     * {@code id}, and numbers the batches, so a gap in the numbers means that events were lost.
     */
    private final class Feed {

        private final String member;
        private final long id = ThreadLocalRandom.current().nextLong();
        /** The member's latest status; empty while it does not respond, and {@code problem} then has the reason. */
        private volatile Optional<NodeStatus> view = Optional.empty();

        private volatile Problem problem = noResponse("it has not responded yet");
        private CompletableFuture<?> lastFetch = CompletableFuture.completedFuture(null);
        private long lastBatchNumber;
        private long answeredNanos;

        Feed(String member) {
            this.member = member;
        }

        synchronized void fetchIfIdle() {
            if (lastFetch.isDone()) {
                var unused = fetch();
            }
        }

        synchronized CompletableFuture<?> fetch() {
            lastFetch = lastFetch
                    .thenCompose(done -> ask(
                            member,
                            request()
                                    .setEvents(Events.newBuilder()
                                            .setFeed(id)
                                            .setReceived(lastBatchNumber)
                                            .addAllKeys(watched.all()))))
                    .thenApply(AdminResponse::getEvents)
                    .whenCompleteAsync(this::onFetchCompleted, threads)
                    .exceptionally(alreadyHandled -> null);
            return lastFetch;
        }

        private void onFetchCompleted(@Nullable Batch batch, Throwable failure) {
            if (batch != null) {
                handleBatch(batch);
            } else if (view.isEmpty() || System.nanoTime() - answeredNanos > TOLERATED_NANOS) {
                problem = problemOf(failure);
                view = Optional.empty();
            }
        }

        private void handleBatch(Batch batch) {
            boolean isConsecutive = batch.getNumber() == lastBatchNumber + 1;
            lastBatchNumber = batch.getNumber();
            answeredNanos = System.nanoTime();
            view = Optional.of(batch.getStatus());
            if (!isConsecutive) {
                // A count of 0 means that the number of lost events is unknown.
                listener.accept(new NodeEvent.EventsLost(member, Instant.now(), 0));
            }
            try {
                batch.getEventsList().stream().map(EventMapper::fromProto).forEach(listener);
            } catch (RuntimeException e) {
                LOG.error("the events of node {} cannot be shown", member, e);
            }
        }
    }

    AdminRequest.Builder request() {
        return AdminRequest.newBuilder().setStore(store).setWithValues(showsValues());
    }

    CompletableFuture<AdminResponse> ask(String member, AdminRequest.Builder request) {
        // admin.get() throws while no node runs. Calling it inside thenCompose turns that into a failed future.
        return CompletableFuture.completedFuture(request.build())
                .thenCompose(built -> ((Inspection) admin.get()).ask(member, built))
                .orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }

    /** Describes why a request to a member has failed. */
    static Problem problemOf(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        String reason = Objects.requireNonNullElse(cause.getMessage(), "it does not respond");
        return cause instanceof SecurityException ? Problem.of(403, "Refused", reason) : noResponse(reason);
    }

    private static Problem noResponse(String reason) {
        return Problem.of(503, "No response", reason);
    }

    List<String> watched() {
        return watched.all();
    }

    /** Converts a value that a member has sent. */
    public String text(byte[] value) {
        return valueToText.orElse(ShownValues::any).apply(value);
    }

    @Override
    public boolean showsValues() {
        return valueToText.isPresent();
    }

    @Override
    public Description description() {
        return new Description("application", /* storage= */ "", /* isDemo= */ false);
    }

    @Override
    public List<String> ids() {
        return List.copyOf(feeds.keySet());
    }

    /** Reads a key through a member; empty if that does not respond to the dashboard. */
    public Optional<ShownRead> read(String member, String key) {
        return inspected(member).map(node -> node.read(key));
    }

    @Override
    public Optional<? extends NodeAccess> node(String id) {
        return inspected(id);
    }

    private Optional<InspectedNode> inspected(String id) {
        return Optional.ofNullable(feeds.get(id)).flatMap(feed -> feed.view).map(view -> new InspectedNode(this, view));
    }

    @Override
    public String unreachableReason(String id) {
        Feed feed = feeds.get(id);
        return feed == null || feed.view.isPresent() ? "" : feed.problem.detail();
    }

    @Override
    public long lostMembers(String id) {
        return inspected(id).stream()
                .flatMap(node -> node.view().getMembersList().stream())
                .map(MemberStatus::getState)
                .filter(state -> state != MemberStatus.State.UP && state != MemberStatus.State.SELF)
                .count();
    }

    @Override
    public Set<String> leaving() {
        return leaving;
    }

    @Override
    public void listen(Consumer<NodeEvent> events) {
        listener = events;
    }

    /** Blocks until the members are watching the key, so that the next request for it is traced. */
    @Override
    public void watch(String key) {
        if (watched.all().isEmpty()) {
            // If the dashboard may not read the store, the members refuse every poll that names a watched key. So
            // before watching the first key, send a read of the Merkle tree, which throws if it is not permitted.
            new InspectedNode(this, anyNode().view())
                    .askAndWait(request().setTree(AdminRequest.Subtree.getDefaultInstance()));
        }
        watched.add(key, added -> fetch(feeds.values().stream().filter(feed -> feed.view.isPresent())), evicted -> {});
    }

    @Override
    public int watchedMax() {
        return Inspection.WATCHED_MAX;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
