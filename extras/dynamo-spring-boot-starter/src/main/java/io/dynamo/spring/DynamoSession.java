package io.dynamo.spring;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.convert.ConversionException;
import org.springframework.session.PrincipalNameIndexResolver;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;

/** Holds one request's copy of a session, and tracks what the request has changed. Not thread-safe. */
final class DynamoSession implements Session {
    private static final PrincipalNameIndexResolver<Session> USERS = new PrincipalNameIndexResolver<>();

    private final AttributeCodec codec;
    private final SessionIdGenerator ids;
    private final InstantSource clock;
    private final Map<String, Object> attributes = new LinkedHashMap<>();
    private final Set<String> touched = new LinkedHashSet<>();
    private String id;
    private Instant accessed;
    private Duration timeout;

    /** The id and the state as this request last loaded or saved them. A new session has no such id. */
    private @Nullable String savedId;

    private SessionState saved;
    private @Nullable ConversionException decodingFailure;

    DynamoSession(
            @Nullable String savedId,
            SessionState saved,
            AttributeCodec codec,
            SessionIdGenerator ids,
            InstantSource clock) {
        this.codec = codec;
        this.ids = ids;
        this.clock = clock;
        this.savedId = savedId;
        this.saved = saved;
        id = savedId == null ? ids.generate() : savedId;
        accessed = saved.accessed();
        timeout = saved.timeout();
        saved.attributes().forEach(this::decode);
    }

    private void decode(String name, String text) {
        try {
            attributes.put(name, codec.decode(text));
        } catch (ConversionException e) {
            decodingFailure = e;
        }
    }

    /** Returns why an attribute is missing from this copy; null if none is. Saving preserves such attributes. */
    @Nullable
    ConversionException decodingFailure() {
        return decodingFailure;
    }

    @Nullable
    String savedId() {
        return savedId;
    }

    SessionState saved() {
        return saved;
    }

    /** Returns the state to save. Only attributes that were set are encoded again: equal objects may give other bytes. */
    SessionState current() {
        Map<String, String> encoded = new LinkedHashMap<>(saved.attributes());
        for (String name : touched) {
            Object value = attributes.get(name);
            encoded.compute(name, (same, old) -> value == null ? null : codec.encode(value));
        }
        String user = touched.isEmpty() ? saved.user() : userHash();
        return new SessionState(saved.created(), accessed, timeout, user, encoded);
    }

    /** Falls back to the stored hash if the attribute that names the user may be unreadable. */
    String userHash() {
        return Optional.ofNullable(USERS.resolveIndexValueFor(this))
                .map(SessionIds::hash)
                .orElse(decodingFailure == null ? "" : saved.user());
    }

    void markSaved(SessionState state) {
        savedId = id;
        saved = state;
        touched.clear();
    }

    @Override
    public String getId() {
        return id;
    }

    @Override
    public String changeSessionId() {
        id = ids.generate();
        return id;
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Spring's signature
    public <T> @Nullable T getAttribute(String name) {
        return (T) attributes.get(name);
    }

    @Override
    public Set<String> getAttributeNames() {
        return new LinkedHashSet<>(attributes.keySet());
    }

    @Override
    public void setAttribute(String name, @Nullable Object value) {
        attributes.compute(name, (same, old) -> value);
        touched.add(name);
    }

    @Override
    public void removeAttribute(String name) {
        setAttribute(name, null);
    }

    @Override
    public Instant getCreationTime() {
        return saved.created();
    }

    @Override
    public Instant getLastAccessedTime() {
        return accessed;
    }

    /** Spring Session calls this before it gives the session to a request, wherever the request carried the id. */
    @Override
    public void setLastAccessedTime(Instant time) {
        if (SessionIds.isHandle(id)) {
            throw new IllegalStateException("a session cannot be accessed by its handle: a request must have its id");
        }
        accessed = time;
    }

    @Override
    public Duration getMaxInactiveInterval() {
        return timeout;
    }

    @Override
    public void setMaxInactiveInterval(Duration interval) {
        timeout = interval;
    }

    @Override
    public boolean isExpired() {
        return !timeout.isNegative() && !clock.instant().isBefore(accessed.plus(timeout));
    }
}
