package io.dynamo.spring;

import jakarta.servlet.http.HttpSessionActivationListener;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionBindingListener;
import jakarta.servlet.http.HttpSessionEvent;
import java.io.Serializable;

/** An attribute that records its binding, and moves its count out of a transient field for a migration. */
final class Probe implements HttpSessionBindingListener, HttpSessionActivationListener, Serializable {
    static final String NAME = "probe";
    private static final long serialVersionUID = 1;

    private transient int count;
    private int passiveCount;

    @SuppressWarnings({"serial", "unused"}) // It makes the serialization of an active object fail.
    private Object resource;

    int count() {
        return ++count;
    }

    @Override
    public void sessionWillPassivate(HttpSessionEvent event) {
        passiveCount = count;
        resource = null;
    }

    @Override
    public void sessionDidActivate(HttpSessionEvent event) {
        count = passiveCount;
        resource = new Object();
    }

    @Override
    public void valueBound(HttpSessionBindingEvent event) {
        RecordingListener.record("bound, " + visibility(event));
    }

    @Override
    public void valueUnbound(HttpSessionBindingEvent event) {
        RecordingListener.record("unbound at " + count + ", " + visibility(event));
    }

    private String visibility(HttpSessionBindingEvent event) {
        try {
            return equals(event.getSession().getAttribute(NAME)) ? "visible" : "not visible";
        } catch (IllegalStateException e) {
            return "invalid";
        }
    }
}
