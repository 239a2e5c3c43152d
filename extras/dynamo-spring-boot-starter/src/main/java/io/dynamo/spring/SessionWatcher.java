package io.dynamo.spring;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.dynamo.api.DynamoException;
import io.dynamo.api.document.Document;
import io.dynamo.internal.ForeignText;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out when the sessions end for which this instance holds something. A session may expire, or end on another
 * instance, so only the store can tell. A change of id is no end. Thread-safe.
 */
final class SessionWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SessionWatcher.class);
    static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration LAZY_INTERVAL_MAX = Duration.ofHours(1);
    private static final int KEYS_PER_READ = 500;

    private final DynamoSessionRepository repository;
    private final InstantSource clock;
    private final Executor actions;
    private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("dynamo-sessions").factory());

    // Only the timer's thread uses it.
    private boolean isFailing;

    /** After its creation, only the timer's thread uses it. */
    private static final class Watch {
        final @Nullable Reference<?> connection;
        final Runnable action;
        String key;
        Instant due;
        Instant expiry;

        Watch(String id, Instant expiry, @Nullable Reference<?> connection, Runnable action, Instant due) {
            this.expiry = expiry;
            this.key = SessionIds.key(id);
            this.connection = connection;
            this.action = action;
            this.due = due;
        }
    }

    SessionWatcher(DynamoSessionRepository repository, InstantSource clock, Executor actions) {
        this.repository = repository;
        this.clock = clock;
        this.actions = actions;
    }

    void start() {
        var _ = timer.scheduleWithFixedDelay(this::check, INTERVAL.toMillis(), INTERVAL.toMillis(), MILLISECONDS);
    }

    /**
     * Runs an action within seconds of the end of a session, as long as a connection exists. The container does not
     * report that a connection has closed, but it releases the object then. {@code expiry} holds until the first read.
     */
    void closeAtEnd(String id, Instant expiry, Object connection, Runnable action) {
        watch(id, expiry, new WeakReference<>(connection), action);
    }

    /** Runs an action some time after the end of a session. This takes about one read per timeout. */
    void cleanUpAfterEnd(String id, Runnable action) {
        watch(id, Instant.MAX, /* connection= */ null, action);
    }

    /** The current request may not have saved the session yet. */
    private void watch(String id, Instant expiry, @Nullable Reference<?> connection, Runnable action) {
        watches.add(new Watch(id, expiry, connection, action, clock.instant().plus(INTERVAL)));
    }

    /** Reads the sessions that are due. */
    void check() {
        watches.removeIf(watch -> watch.connection != null && watch.connection.refersTo(null));
        Instant now = clock.instant();
        List<Watch> due =
                watches.stream().filter(watch -> !watch.due.isAfter(now)).toList();
        long unread = due.stream()
                .gather(Gatherers.windowFixed(KEYS_PER_READ))
                .mapToLong(this::check)
                .sum();
        if (unread > 0 && !isFailing) {
            LOG.warn("Cannot read {} HTTP sessions; meanwhile, WebSockets close only at the last known expiry", unread);
        }
        isFailing = unread > 0;
    }

    /** Returns how many of the sessions could not be read. */
    private int check(List<Watch> due) {
        List<String> keys = due.stream().map(watch -> watch.key).distinct().toList();
        try {
            Map<String, Document> found = read(keys);
            due.forEach(watch -> judge(watch, found.get(watch.key)));
            return keys.size() - found.size();
        } catch (RuntimeException e) {
            LOG.warn("Cannot check whether HTTP sessions have ended", ForeignText.loggable(e));
            return keys.size();
        }
    }

    private Map<String, Document> read(List<String> keys) {
        try {
            return repository.readAll(keys);
        } catch (DynamoException unavailable) {
            return Map.of();
        }
    }

    /** A session that cannot be read ends when it would have expired, as of its last read. */
    private void judge(Watch watch, @Nullable Document session) {
        Instant now = clock.instant();
        if (session != null) {
            Optional<String> successor = DynamoSessionRepository.successorIn(session);
            if (successor.isPresent()) {
                // It is stored just after this marker, so the next round reads it.
                watch.key = successor.get();
                return;
            }
            watch.expiry = repository.expiryOf(session).orElse(Instant.MIN);
        }
        if (!watch.expiry.isAfter(now)) {
            watches.remove(watch);
            actions.execute(watch.action);
        } else if (session != null && watch.connection == null) {
            Instant latest = now.plus(LAZY_INTERVAL_MAX);
            watch.due = watch.expiry.isBefore(latest) ? watch.expiry : latest;
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
