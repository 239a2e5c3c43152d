package io.dynamo.spring;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the session of one request, across its dispatches and threads. Thread-safe.
 *
 * <p>Spring Session saves the session and sends its id at the end of each dispatch, and once when it expects the
 * response to be committed. That misses what happens <em>late</em>: once the application has begun to respond, which may
 * close the headers at any time, or on an asynchronous thread that completes the request without another dispatch.
 */
final class SessionExchange {
    private final DynamoSessionRepository repository;
    private final SessionListeners listeners;
    private final AtomicInteger dispatches = new AtomicInteger();
    private final AtomicBoolean hasUnsentId = new AtomicBoolean();

    /** Guards Spring Session's state of the request. */
    private final Lock lock = new ReentrantLock();

    private final Set<String> endedIds = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Attached attached;
    private volatile boolean isAsync;
    private volatile boolean isResponding;

    /** The request's session as Spring Session, the repository and the application see it. */
    private record Attached(HttpSession spring, DynamoSession stored, ServletSession session) {}

    SessionExchange(DynamoSessionRepository repository, SessionListeners listeners) {
        this.repository = repository;
        this.listeners = listeners;
    }

    void beginDispatch() {
        dispatches.incrementAndGet();
    }

    void endDispatch() {
        dispatches.decrementAndGet();
    }

    void beginResponse() {
        isResponding = true;
    }

    void markIdUnsent() {
        hasUnsentId.set(true);
    }

    /** Sends a new id, and saves its session, if the end of the dispatch may be too late for that. */
    void sendIdIfLate(Consumer<String> send) {
        Attached current = attached;
        if (current != null && (isResponding || isAsync) && hasUnsentId.getAndSet(false)) {
            send.accept(current.stored.getId());
            saveIfLate();
        }
    }

    void beginAsync(AsyncContext context) {
        isAsync = true;
        context.addListener(new AsyncListener() {
            @Override
            public void onComplete(AsyncEvent event) {
                isAsync = false;
                finishHandler();
                save();
            }

            @Override
            public void onTimeout(AsyncEvent event) {}

            @Override
            public void onError(AsyncEvent event) {}

            @Override
            public void onStartAsync(AsyncEvent event) {}
        });
    }

    /** Returns whether the request will still save its session. */
    boolean isActive() {
        return isAsync || dispatches.get() > 0;
    }

    boolean hasEndedASession() {
        return !endedIds.isEmpty();
    }

    /**
     * Saves a change that the client might otherwise overtake with its next request. An asynchronous thread must not:
     * it may hold the monitor of an attribute that another thread is saving.
     */
    void saveIfLate() {
        if (isResponding && !isAsync) {
            save();
        }
    }

    /** Restarts the session's idle time, which counts from the end of a request, and passivates its attributes. */
    void finishHandler() {
        Attached current = attached;
        if (current != null) {
            current.stored.touch();
            if (!isAsync) {
                current.session.passivate();
            }
        }
    }

    private void save() {
        Attached current = attached;
        if (current != null) {
            repository.save(current.stored);
        }
    }

    @Nullable
    ServletSession find(HttpServletRequest spring) {
        lock.lock();
        try {
            HttpSession found = spring.getSession(false);
            // Spring Session may have read the session, on another thread, just before it ended.
            if (found != null && endedIds.contains(found.getId())) {
                repository.withoutDeleting(found::invalidate);
                found = spring.getSession(false);
            }
            return found == null ? null : attach(found);
        } finally {
            lock.unlock();
        }
    }

    /** Creates a session, unless another thread has just done so. */
    ServletSession create(HttpServletRequest spring, Consumer<String> sendId) {
        Attached created;
        lock.lock();
        try {
            ServletSession found = find(spring);
            if (found != null) {
                return found;
            }
            attach(spring.getSession(true));
            created = Objects.requireNonNull(attached);
            markIdUnsent();
        } finally {
            lock.unlock();
        }
        listeners.created(created.session, created.stored);
        sendIdIfLate(sendId);
        return created.session;
    }

    private ServletSession attach(HttpSession spring) {
        Attached current = attached;
        if (current == null || !current.spring.equals(spring)) {
            DynamoSession stored = (DynamoSession) spring.getAttribute(DynamoSession.SELF);
            current = new Attached(spring, stored, new ServletSession(stored, this, repository, listeners));
            attached = current;
        }
        return current.session;
    }

    /** Takes a session from the request, which may then create another one. */
    void detach(DynamoSession ended, Set<String> ids) {
        lock.lock();
        try {
            endedIds.addAll(ids);
            Attached current = attached;
            if (current != null && current.stored.equals(ended)) {
                attached = null;
                repository.withoutDeleting(current.spring::invalidate);
            }
        } finally {
            lock.unlock();
        }
    }
}
