package io.dynamo.spring;

import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionActivationListener;
import jakarta.servlet.http.HttpSessionEvent;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls the attributes that are {@link HttpSessionActivationListener}s. A session migrates with each request, so such an
 * attribute is activated when a request first reads it, and passivated for each save. Thread-safe.
 */
final class ActiveAttributes {
    private final HttpSession session;
    private final Map<String, HttpSessionActivationListener> byName = new ConcurrentHashMap<>();

    ActiveAttributes(HttpSession session) {
        this.session = session;
    }

    @SuppressWarnings("ReferenceEquality") // Each deserialized copy needs its own call.
    void activate(String name, @Nullable Object value) {
        if (value instanceof HttpSessionActivationListener listener && byName.put(name, listener) != listener) {
            SessionListeners.guard(() -> listener.sessionDidActivate(new HttpSessionEvent(session)));
        }
    }

    /** Records a value that the application has set, and which is therefore active. */
    void replace(String name, @Nullable Object value) {
        byName.compute(name, (_, _) -> value instanceof HttpSessionActivationListener listener ? listener : null);
    }

    /** Passivates the attributes for a save after which the request may go on, as when its response is committed. */
    SessionState whilePassive(Supplier<SessionState> serialization) {
        Map<String, HttpSessionActivationListener> wereActive = Map.copyOf(byName);
        passivateAll();
        try {
            return serialization.get();
        } finally {
            wereActive.forEach(this::activate);
        }
    }

    void passivateAll() {
        for (String name : List.copyOf(byName.keySet())) {
            HttpSessionActivationListener listener = byName.remove(name);
            if (listener != null) {
                SessionListeners.guard(() -> listener.sessionWillPassivate(new HttpSessionEvent(session)));
            }
        }
    }
}
