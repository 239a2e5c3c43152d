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
import io.dynamo.proto.NodeStatus;
import java.time.Instant;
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

/** Follows one store of a real cluster: asks every member for its view and its events, five times a second (ADR 0052). */
public final class InspectedCluster implements ClusterBackend {

    private static final Logger LOG = LoggerFactory.getLogger(InspectedCluster.class);

    private static final long EVENTS_MILLIS = 200;
    private static final long MEMBERS_MILLIS = 1_000;
    private static final long ANSWER_SECONDS_MAX = 3;

    /** Members refuse each other's requests for a moment when the ring changes. */
    private static final long TOLERATED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<ClusterAdmin> admin;
    private final String store;
    private final Optional<Function<byte[], String>> values;
    private final WatchedKeys watched = new WatchedKeys(Inspection.WATCHED_MAX);
    private final NavigableMap<String, Feed> feeds = new ConcurrentSkipListMap<>();

    // Asking for the members may block one thread. Answers that arrive after the end are discarded.
    private final ScheduledExecutorService threads = new ScheduledThreadPoolExecutor(
            2, Threads.daemons("dashboard-feed"), new ThreadPoolExecutor.DiscardPolicy());

    private volatile Set<String> leaving = Set.of();
    private volatile Consumer<NodeEvent> listener = event -> {};

    /**
     * Begins to follow a store, and waits for the first answers.
     *
     * @param values converts the values to text; empty if they must not be shown
     * @throws io.dynamo.dashboard.http.ProblemException if no member answers
     */
    public InspectedCluster(Supplier<ClusterAdmin> admin, String store, Optional<Function<byte[], String>> values) {
        this.admin = admin;
        this.store = store;
        this.values = values;
        findMembers();
        fetch(feeds.values().stream());
        if (feeds.values().stream().allMatch(feed -> feed.view.isEmpty())) {
            close();
            throw Problem.of(503, "No response", feeds.isEmpty() ? "no node responds" : whyUnseen(feeds.firstKey()))
                    .exception();
        }
        var unusedMembers = threads.scheduleWithFixedDelay(
                this::findMembers, MEMBERS_MILLIS, MEMBERS_MILLIS, TimeUnit.MILLISECONDS);
        var unusedEvents = threads.scheduleWithFixedDelay(
                () -> feeds.values().forEach(Feed::fetchIfIdle), 0, EVENTS_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void findMembers() {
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

    private void fetch(Stream<Feed> some) {
        CompletableFuture.allOf(some.map(Feed::fetch).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, ANSWER_SECONDS_MAX + 1, TimeUnit.SECONDS)
                .join();
    }

    /** The events of one member. One request is under way at a time. */
    private final class Feed {

        private final String member;
        private final long id = ThreadLocalRandom.current().nextLong();
        private volatile Optional<NodeStatus> view = Optional.empty();
        private volatile String problem = "it has not responded yet";
        private CompletableFuture<?> fetched = CompletableFuture.completedFuture(null);
        private long received;
        private long answeredNanos;

        Feed(String member) {
            this.member = member;
        }

        synchronized void fetchIfIdle() {
            if (fetched.isDone()) {
                var unused = fetch();
            }
        }

        synchronized CompletableFuture<?> fetch() {
            fetched = fetched.thenCompose(done -> ask(
                            member,
                            request()
                                    .setEvents(Events.newBuilder()
                                            .setFeed(id)
                                            .setReceived(received)
                                            .addAllKeys(watched.all()))))
                    .thenApply(AdminResponse::getEvents)
                    .whenCompleteAsync(this::ended, threads)
                    .exceptionally(reported -> null);
            return fetched;
        }

        private void ended(@Nullable Batch batch, Throwable failure) {
            if (batch != null) {
                take(batch);
            } else if (view.isEmpty() || System.nanoTime() - answeredNanos > TOLERATED_NANOS) {
                problem = reason(failure);
                view = Optional.empty();
            }
        }

        private void take(Batch batch) {
            boolean isWhole = batch.getNumber() == received + 1;
            received = batch.getNumber();
            answeredNanos = System.nanoTime();
            view = Optional.of(batch.getStatus());
            problem = "";
            if (!isWhole) {
                listener.accept(new NodeEvent.EventsLost(member, Instant.now(), 0));
            }
            try {
                batch.getEventsList().stream().map(EventMapper::event).forEach(listener);
            } catch (RuntimeException e) {
                LOG.error("the events of node {} cannot be shown", member, e);
            }
        }
    }

    AdminRequest.Builder request() {
        return AdminRequest.newBuilder().setStore(store).setWithValues(showsValues());
    }

    CompletableFuture<AdminResponse> ask(String member, AdminRequest.Builder request) {
        return CompletableFuture.completedFuture(request.build())
                .thenCompose(same -> ((Inspection) admin.get()).ask(member, same))
                .orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }

    static String reason(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        return Objects.requireNonNullElse(cause.getMessage(), "it does not respond");
    }

    List<String> watched() {
        return watched.all();
    }

    /** Converts a value that a member has sent. */
    public String text(byte[] value) {
        return values.orElse(ShownValues::any).apply(value);
    }

    @Override
    public boolean showsValues() {
        return values.isPresent();
    }

    @Override
    public Description description() {
        return new Description("application", "", false);
    }

    @Override
    public List<String> ids() {
        return List.copyOf(feeds.keySet());
    }

    @Override
    public Optional<NodeAccess> node(String id) {
        return Optional.ofNullable(feeds.get(id)).flatMap(feed -> feed.view).map(view -> new InspectedNode(this, view));
    }

    @Override
    public String whyUnseen(String id) {
        Feed feed = feeds.get(id);
        return feed == null ? "" : feed.problem;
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
            // Throws without the right to read the store. With a watched key, the members would deny all events.
            new InspectedNode(this, anyNode().view())
                    .answer(request().setTree(AdminRequest.Subtree.getDefaultInstance()));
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
