package io.dynamo.spring;

import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionAttributeListener;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionIdListener;
import jakarta.servlet.http.HttpSessionListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;

/** Records what happens to the attribute "a" and to its session, on all instances. Keeps the latest new session. */
final class RecordingListener implements HttpSessionListener, HttpSessionIdListener, HttpSessionAttributeListener {
    static final AtomicReference<HttpSession> LATEST = new AtomicReference<>();
    private static final Queue<String> EVENTS = new ConcurrentLinkedQueue<>();

    static void record(String event) {
        EVENTS.add(event);
    }

    static List<String> takeEvents() {
        List<String> events = new ArrayList<>(EVENTS);
        EVENTS.clear();
        return events;
    }

    @Override
    public void sessionCreated(HttpSessionEvent event) {
        LATEST.set(event.getSession());
        record("created");
    }

    @Override
    public void sessionDestroyed(HttpSessionEvent event) {
        record("destroyed with " + event.getSession().getAttribute("a"));
    }

    @Override
    public void sessionIdChanged(HttpSessionEvent event, String formerId) {
        record("has a new id: " + !event.getSession().getId().equals(formerId));
    }

    @Override
    public void attributeAdded(HttpSessionBindingEvent event) {
        recordAttribute("added ", event);
    }

    @Override
    public void attributeReplaced(HttpSessionBindingEvent event) {
        recordAttribute("replaced ", event);
    }

    @Override
    public void attributeRemoved(HttpSessionBindingEvent event) {
        recordAttribute("removed ", event);
    }

    private static void recordAttribute(String what, HttpSessionBindingEvent event) {
        if (event.getName().equals("a")) {
            record(what + event.getValue());
        }
    }
}
