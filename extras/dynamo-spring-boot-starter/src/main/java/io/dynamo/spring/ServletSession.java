package io.dynamo.spring;

import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionBindingListener;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link HttpSession} that an application and its listeners see. Thread-safe.
 *
 * <p>During its request, it works on that request's copy. An application may keep it for longer, for example to end it
 * from another request. Each call then reads the stored session, and saves its change at once.
 */
final class ServletSession implements HttpSession {
    /**
     * Tomcat binds this attribute for a WebSocket, and closes that when it is unbound. It stays in this object, because
     * it means nothing to another instance.
     */
    private static final String SOCKET_LISTENER = "org.apache.tomcat.websocket.server.WsHttpSessionBindingListener";

    private enum Phase {
        VALID,
        /** The session has ended, but its listeners may still read it. */
        ENDING,
        ENDED
    }

    private final DynamoSession copy;
    private final SessionExchange exchange;
    private final DynamoSessionRepository repository;
    private final SessionListeners listeners;
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.VALID);
    private final ActiveAttributes active = new ActiveAttributes(this);
    private volatile @Nullable Object socketListener;

    ServletSession(
            DynamoSession copy,
            SessionExchange exchange,
            DynamoSessionRepository repository,
            SessionListeners listeners) {
        this.copy = copy;
        this.exchange = exchange;
        this.repository = repository;
        this.listeners = listeners;
        copy.setAroundSerialization(active::whilePassive);
    }

    /** Tells the listeners of a session that was ended through the repository. */
    static void reportEnd(DynamoSession ended, DynamoSessionRepository repository, SessionListeners listeners) {
        ServletSession session =
                new ServletSession(ended, new SessionExchange(repository, listeners), repository, listeners);
        session.phase.set(Phase.ENDING);
        listeners.destroyed(session, ended);
        session.phase.set(Phase.ENDED);
        session.unbindAll();
    }

    private void unbindAll() {
        List<String> names = namesIn(copy);
        names.forEach(name -> SessionListeners.guard(() -> read(copy, name)));
        listeners.unbindAll(this, copy, names);
    }

    /** Returns when the session expires, as far as this object's request knows. */
    Instant expiresAt() {
        return copy.expiresAt();
    }

    /** Closes the WebSocket that this object's request has opened. Call it when the stored session has ended. */
    void closeWebSocket() {
        phase.set(Phase.ENDED);
        if (socketListener instanceof HttpSessionBindingListener tomcat) {
            tomcat.valueUnbound(new HttpSessionBindingEvent(this, SOCKET_LISTENER, tomcat));
        }
        listeners.closeWebSockets(this);
    }

    /** Passivates the attributes for good, before the last save of the request. */
    void passivate() {
        active.passivateAll();
    }

    private boolean usesCopy() {
        return exchange.isActive() || phase.get() != Phase.VALID;
    }

    private DynamoSession current() {
        return requireValid(usesCopy() ? copy : repository.findLatest(copy.getId()));
    }

    private DynamoSession requireValid(@Nullable DynamoSession current) {
        if (current == null || phase.get() == Phase.ENDED) {
            throw new IllegalStateException("The session has already been invalidated, or has expired");
        }
        return current;
    }

    private void change(DynamoSession current, Consumer<DynamoSession> change) {
        change.accept(current);
        if (current.equals(copy)) {
            exchange.saveIfLate();
        } else {
            current.setAroundSerialization(active::whilePassive);
            repository.save(current);
        }
    }

    @Override
    public void invalidate() {
        DynamoSession current = current();
        if (!current.equals(copy)) {
            repository.deleteById(current.getId());
            phase.set(Phase.ENDED);
        } else if (phase.compareAndSet(Phase.VALID, Phase.ENDING)) {
            Set<String> endedIds = Set.of();
            boolean isFirst;
            try {
                isFirst = repository.end(copy);
                endedIds = copy.ids();
                if (isFirst) {
                    listeners.destroyed(this, copy);
                }
            } finally {
                phase.set(Phase.ENDED);
                exchange.detach(copy, endedIds);
            }
            if (isFirst) {
                unbindAll();
            }
        }
    }

    @Override
    public @Nullable Object getAttribute(@Nullable String name) {
        if (SOCKET_LISTENER.equals(name)) {
            requireValid(copy);
            return socketListener;
        }
        DynamoSession current = current();
        return name == null ? null : read(current, name);
    }

    private @Nullable Object read(DynamoSession session, String name) {
        Object value = session.getAttribute(name);
        active.activate(name, value);
        return value;
    }

    private static List<String> namesIn(DynamoSession session) {
        return session.getAttributeNames().stream()
                .filter(name -> !name.equals(SessionState.PROVIDER_LOGIN))
                .toList();
    }

    @Override
    public Enumeration<String> getAttributeNames() {
        return Collections.enumeration(namesIn(current()));
    }

    @Override
    public void setAttribute(@Nullable String name, @Nullable Object value) {
        if (name == null) {
            throw new IllegalArgumentException("name = null; allowed: the name of an attribute");
        } else if (name.equals(SOCKET_LISTENER)) {
            socketListener = value;
            return;
        }
        change(current(), session -> {
            Object old = read(session, name);
            SessionListeners.bind(this, name, old, value);
            session.setAttribute(name, value);
            active.replace(name, value);
            listeners.attributeChanged(this, session, name, old, value);
        });
    }

    @Override
    public void removeAttribute(@Nullable String name) {
        if (name == null) {
            current();
        } else {
            setAttribute(name, null);
        }
    }

    @Override
    public void setMaxInactiveInterval(int seconds) {
        change(usesCopy() ? copy : current(), session -> session.setMaxInactiveInterval(Duration.ofSeconds(seconds)));
    }

    @Override
    public int getMaxInactiveInterval() {
        return (int) (usesCopy() ? copy : current()).getMaxInactiveInterval().toSeconds();
    }

    @Override
    public String getId() {
        return copy.getId();
    }

    @Override
    public long getCreationTime() {
        return current().getCreationTime().toEpochMilli();
    }

    @Override
    public long getLastAccessedTime() {
        return current().previousAccess().toEpochMilli();
    }

    @Override
    public boolean isNew() {
        return current().isNew();
    }

    @Override
    public Accessor getAccessor() {
        return action -> {
            change(current(), DynamoSession::touch);
            action.accept(this);
        };
    }

    @Override
    public ServletContext getServletContext() {
        return listeners.servletContext();
    }

    /** Each request has its own object, and a listener may keep them in a set. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ServletSession session
                && SessionIds.key(getId()).equals(SessionIds.key(session.getId()));
    }

    @Override
    public int hashCode() {
        return copy.getCreationTime().hashCode(); // the id may change
    }
}
