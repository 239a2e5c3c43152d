package io.dynamo.spring;

import io.dynamo.api.Option;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.convert.ConversionException;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;

/**
 * Keeps each session as a document, so that the changes of parallel requests merge. A session ends by a mark in its
 * document, because a delete would lose to a concurrent save (ADR 0048).
 */
final class DynamoSessionRepository implements SessionRepository<DynamoSession> {
    private static final Logger LOG = LoggerFactory.getLogger(DynamoSessionRepository.class);

    /** Marks a logout. */
    private static final String REVOKED = "/revoked";

    /** Marks a change of id. Its value tells the requests apart that have tried one. */
    private static final String SUCCESSOR = "/successor";

    /** A document stays this much longer than needed, because clocks differ. */
    private static final Duration MARGIN = Duration.ofMinutes(1);

    /** Stores allow no longer lifetime, and applications say "for ever" with {@code Integer.MAX_VALUE} seconds. */
    private static final int LIFETIME_DAYS_MAX = 3_600;

    /** Ids come from cookies. A longer one might not be a valid key. */
    private static final int ID_LENGTH_MAX = 256;

    private final Store<Document> store;
    private final AttributeCodec codec;
    private final Duration defaultTimeout;
    private final SessionIdGenerator ids;
    private final InstantSource clock;

    DynamoSessionRepository(
            Store<Document> store,
            AttributeCodec codec,
            Duration defaultTimeout,
            SessionIdGenerator ids,
            InstantSource clock) {
        this.store = store;
        this.codec = codec;
        this.defaultTimeout = defaultTimeout;
        this.ids = ids;
        this.clock = clock;
    }

    @Override
    public DynamoSession createSession() {
        Instant now = clock.instant();
        return new DynamoSession(null, new SessionState(now, now, defaultTimeout, Map.of()), codec, ids, clock);
    }

    @Override
    public @Nullable DynamoSession findById(String id) {
        if (id.isEmpty() || id.length() > ID_LENGTH_MAX) {
            return null;
        }
        try {
            return store.get(id)
                    .value()
                    .flatMap(DynamoSessionRepository::unmarked)
                    .map(state -> new DynamoSession(id, state, codec, ids, clock))
                    .filter(session -> !session.isExpired())
                    .orElse(null);
        } catch (ConversionException e) {
            // An error would lock the user out until the session ends, for example after a class has changed.
            LOG.warn("An attribute of a session cannot be read, so its user must log in again", e);
            return null;
        }
    }

    @Override
    public void save(DynamoSession session) {
        String id = session.getId();
        String formerId = session.savedId();
        SessionState before = session.saved();
        SessionState after = session.current();
        if (formerId == null) {
            create(id, after);
        } else if (!formerId.equals(id)) {
            create(id, handOver(formerId).orElseGet(before::withoutAttributes).with(before, after));
        } else if (!after.equals(before)) {
            change(id, before, after);
        }
        session.markSaved(after);
    }

    @Override
    public void deleteById(String id) {
        mark(
                id,
                document -> SessionState.in(document)
                        .map(state -> state.withoutAttributes().writeTo(document))
                        .orElse(document)
                        .set(REVOKED, "true"));
    }

    private void create(String id, SessionState state) {
        write(id, state.timeout(), absent -> Optional.of(state.writeTo(Document.EMPTY)));
    }

    private void change(String id, SessionState before, SessionState after) {
        write(
                id,
                after.timeout(),
                found -> found.map(document -> unmarked(document)
                        .map(state -> state.with(before, after).writeTo(document))
                        .orElse(document)));
        if (!after.timeout().equals(before.timeout())) {
            mergeVersions(id);
        }
    }

    /** Ends an id, and returns its state; empty if a logout or another change of id has ended it. */
    private Optional<SessionState> handOver(String formerId) {
        String successor = "\"" + UUID.randomUUID() + "\"";
        return mark(
                        formerId,
                        document -> document.get(SUCCESSOR).isPresent() ? document : document.set(SUCCESSOR, successor))
                .filter(document -> document.get(REVOKED).isEmpty())
                .filter(document -> document.get(SUCCESSOR).equals(Optional.of(successor)))
                .flatMap(SessionState::in);
    }

    /** Writes even if it finds no session: the replicas that have it may be out of reach. */
    private Optional<Document> mark(String id, UnaryOperator<Document> mark) {
        write(id, markedLife(defaultTimeout), found -> Optional.of(mark.apply(found.orElse(Document.EMPTY))));
        return mergeVersions(id);
    }

    /** Updates a document and renews its lifetime. Does so again if its content turns out to need another one. */
    private void write(String id, Duration life, UnaryOperator<Optional<Document>> change) {
        store.update(id, change, expiry(life))
                .flatMap(DynamoSessionRepository::life)
                .filter(needed -> !needed.equals(life))
                .ifPresent(needed -> store.update(id, UnaryOperator.identity(), expiry(needed)));
    }

    /**
     * Concurrent versions expire one by one, so a version with a longer timeout would outlive a mark. Of two writers that
     * call this, at least one finds both versions, and merges them under the later expiry.
     */
    private Optional<Document> mergeVersions(String id) {
        return store.update(id, UnaryOperator.identity());
    }

    private static boolean isMarked(Document document) {
        return document.get(REVOKED).isPresent() || document.get(SUCCESSOR).isPresent();
    }

    private static Optional<SessionState> unmarked(Document document) {
        return isMarked(document) ? Optional.empty() : SessionState.in(document);
    }

    private static Optional<Duration> life(Document document) {
        return SessionState.in(document)
                .map(state -> isMarked(document) ? markedLife(state.timeout()) : state.timeout());
    }

    /** Beyond a cut that lasts one timeout, a request may still renew the session for another. */
    private static Duration markedLife(Duration timeout) {
        return timeout.multipliedBy(2);
    }

    private static Option expiry(Duration life) {
        return life.isNegative() || life.toDays() > LIFETIME_DAYS_MAX
                ? Option.neverExpires()
                : Option.expiresAfter(life.plus(MARGIN));
    }
}
