package io.dynamo.spring;

import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import io.dynamo.api.BulkReadResult;
import io.dynamo.api.Entry;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import jakarta.servlet.http.HttpSession;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.session.IndexResolver;
import org.springframework.session.Session;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/**
 * Finds the sessions of a user, by name or by a further index.
 *
 * <p>Each session of a user has an entry with the key <code>{hash}sessionKey/timeout</code> for each index, where the
 * hash is that of the indexed value. A lookup scans these entries, reads their sessions, and deletes the entries of
 * ended sessions.
 */
final class SessionIndex {
    /** Limits the concurrent deletes that one lookup starts. */
    private static final int DELETES_MAX = 32;

    private static final ScopedValue<Boolean> LISTS_HANDLES_ONLY = ScopedValue.newInstance();

    private final Store<Document> store;
    private volatile IndexResolver<Session> furtherIndexes = session -> Map.of();

    SessionIndex(Store<Document> store) {
        this.store = store;
    }

    void setFurtherIndexes(IndexResolver<Session> resolver) {
        furtherIndexes = resolver;
    }

    /** Runs an action whose lookups list even the current request's session by its handle. */
    static <T> T withHandlesOnly(Supplier<T> action) {
        return ScopedValue.where(LISTS_HANDLES_ONLY, true).call(action::get);
    }

    /**
     * Adds a session to its user's indexes. Call it before writing the session, so that no failure leaves a session
     * without an entry. The entry is an empty document; {@code renew} makes it count as a write. The timeout is part of
     * its key, so that a slow request with an old, shorter timeout cannot make the current entry expire early.
     */
    void add(String key, SessionState state, Session session) {
        Set<String> hashes = new LinkedHashSet<>(state.user().isEmpty() ? Set.of() : Set.of(state.user()));
        furtherIndexes.resolveIndexesFor(session).forEach((name, value) -> hashes.add(hash(name, value)));
        for (String hash : hashes) {
            store.update(
                    "{" + hash + "}" + key + "/" + state.timeout(),
                    any -> Optional.of(Document.EMPTY.renew("")),
                    RequestOptions.ignoringValue(
                            SessionState.expiry(state.timeout().multipliedBy(2))));
        }
    }

    private static String hash(String indexName, String value) {
        return SessionIds.hash(PRINCIPAL_NAME_INDEX_NAME.equals(indexName) ? value : indexName + "=" + value);
    }

    /**
     * Returns the sessions with a value. The current request's session is listed by its id, and the others by handles.
     *
     * @param load returns the session of an id and its document; null if it has ended
     */
    Map<String, DynamoSession> find(
            String indexName, String value, BiFunction<String, Document, @Nullable DynamoSession> load) {
        String hash = hash(indexName, value);
        List<String> entries = store.scan("{" + hash + "}").map(Entry::key).toList();
        BulkReadResult<Document> found =
                store.getAll(entries.stream().map(SessionIndex::sessionKey).toList());
        if (!found.failures().isEmpty()) {
            // A partial result would let a session survive "log out everywhere".
            throw found.failures().values().iterator().next();
        }
        Map<String, DynamoSession> sessions = new LinkedHashMap<>();
        Set<String> ended = new LinkedHashSet<>();
        Optional<String> currentId = currentId();
        found.reads()
                .forEach((key, read) -> read.value().ifPresent(document -> {
                    String id = currentId
                            .filter(it -> SessionIds.key(it).equals(key))
                            .orElse(SessionIds.handle(key));
                    DynamoSession session = load.apply(id, document);
                    if (session != null && isIndexedAs(session, indexName, value)) {
                        sessions.put(id, session);
                    } else if (DynamoSessionRepository.hasEndMarker(document)) {
                        ended.add(key);
                    }
                }));
        entries.stream()
                .filter(entry -> ended.contains(sessionKey(entry)))
                .limit(DELETES_MAX)
                .forEach(this::delete);
        return sessions;
    }

    private boolean isIndexedAs(DynamoSession session, String indexName, String value) {
        return PRINCIPAL_NAME_INDEX_NAME.equals(indexName)
                ? session.userHash().equals(SessionIds.hash(value))
                : value.equals(furtherIndexes.resolveIndexesFor(session).get(indexName));
    }

    private static String sessionKey(String entry) {
        return entry.substring(entry.indexOf('}') + 1, entry.indexOf('/'));
    }

    /** Deletes an entry in the background. If that fails, the next lookup tries again. */
    private void delete(String entry) {
        var unused = store.async().delete(entry);
    }

    private static Optional<String> currentId() {
        return !LISTS_HANDLES_ONLY.isBound()
                        && RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current
                ? Optional.ofNullable(current.getRequest().getSession(false)).map(HttpSession::getId)
                : Optional.empty();
    }
}
