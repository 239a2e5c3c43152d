package io.dynamo.spring;

import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpSession;
import java.time.Duration;
import java.util.Collections;
import java.util.Enumeration;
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

    ServletSession(
            DynamoSession copy,
            SessionExchange exchange,
            DynamoSessionRepository repository,
            SessionListeners listeners) {
        this.copy = copy;
        this.exchange = exchange;
        this.repository = repository;
        this.listeners = listeners;
    }

    /** Tells the listeners of a session that was ended through the repository. */
    static void reportEnd(DynamoSession ended, DynamoSessionRepository repository, SessionListeners listeners) {
        ServletSession session =
                new ServletSession(ended, new SessionExchange(repository, listeners), repository, listeners);
        session.phase.set(Phase.ENDING);
        listeners.destroyed(session, ended);
        session.phase.set(Phase.ENDED);
    }

    private boolean usesCopy() {
        return exchange.isActive() || phase.get() != Phase.VALID;
    }

    private DynamoSession current() {
        DynamoSession current = usesCopy() ? copy : repository.findLatest(copy.getId());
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
            try {
                endedIds = repository.end(copy);
                listeners.destroyed(this, copy);
            } finally {
                phase.set(Phase.ENDED);
                exchange.detach(copy, endedIds);
            }
        }
    }

    @Override
    public @Nullable Object getAttribute(@Nullable String name) {
        DynamoSession current = current();
        return name == null ? null : current.getAttribute(name);
    }

    @Override
    public Enumeration<String> getAttributeNames() {
        return Collections.enumeration(current().getAttributeNames());
    }

    @Override
    public void setAttribute(String name, @Nullable Object value) {
        change(current(), session -> {
            Object old = session.getAttribute(name);
            session.setAttribute(name, value);
            listeners.attributeChanged(this, name, old, value);
        });
    }

    @Override
    public void removeAttribute(String name) {
        setAttribute(name, null);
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
