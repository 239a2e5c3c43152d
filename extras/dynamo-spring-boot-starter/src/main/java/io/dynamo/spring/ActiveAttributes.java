package io.dynamo.spring;

import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionActivationListener;
import jakarta.servlet.http.HttpSessionEvent;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Calls the attributes that are {@link HttpSessionActivationListener}s. A session migrates with each request, so such an
 * attribute is activated when a request first reads it, and passivated when that request ends. Thread-safe.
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

    void passivateAll() {
        byName.values()
                .forEach(listener ->
                        SessionListeners.guard(() -> listener.sessionWillPassivate(new HttpSessionEvent(session))));
        byName.clear();
    }
}
