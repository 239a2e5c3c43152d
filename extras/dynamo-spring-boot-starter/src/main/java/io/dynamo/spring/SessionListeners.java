package io.dynamo.spring;

import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionAttributeListener;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionBindingListener;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionIdListener;
import jakarta.servlet.http.HttpSessionListener;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.catalina.Globals;
import org.apache.catalina.WebResourceRoot;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.web.servlet.ServletListenerRegistrationBean;
import org.springframework.context.ApplicationContext;
import org.springframework.session.Session;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.context.request.ServletRequestAttributes;

/**
 * Calls the application's session listeners as a servlet container does, and publishes Spring Session's events. A
 * listener that throws is logged, and stops neither the others nor a logout.
 */
final class SessionListeners implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(SessionListeners.class);
    private static final String DESTRUCTION_CALLBACK = ServletRequestAttributes.DESTRUCTION_CALLBACK_NAME_PREFIX;

    private final ApplicationContext context;
    private volatile List<HttpSessionListener> lifecycle = List.of();
    private volatile List<HttpSessionIdListener> ids = List.of();
    private volatile List<HttpSessionAttributeListener> attributes = List.of();

    SessionListeners(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public void afterSingletonsInstantiated() {
        lifecycle = find(HttpSessionListener.class);
        ids = find(HttpSessionIdListener.class);
        attributes = find(HttpSessionAttributeListener.class);
        List<String> names = lifecycle.stream()
                .map(listener -> listener.getClass().getName())
                .filter(name -> !name.startsWith("org.apache.tomcat."))
                .toList();
        if (!names.isEmpty()) {
            LOG.warn(
                    "These listeners are told when an HTTP session is created or invalidated, but not when it expires:"
                            + " {}. Give whatever they release an expiry of its own",
                    names);
        }
    }

    /** The Servlet API cannot list listeners. Only the container knows a {@code @WebListener}, for example. */
    private <L> List<L> find(Class<L> type) {
        Object resources = servletContext().getAttribute(Globals.RESOURCES_ATTR);
        Stream<Object> registered = resources != null
                ? Tomcat.listeners(resources)
                : context.getBeanProvider(ServletListenerRegistrationBean.class)
                        .orderedStream()
                        .filter(registration -> registration.isEnabled())
                        .map(registration -> registration.getListener());
        return Stream.concat(registered, context.getBeanProvider(type).orderedStream())
                .filter(type::isInstance)
                .map(type::cast)
                .distinct()
                .toList();
    }

    /** Is loaded only on Tomcat. */
    private static final class Tomcat {
        static Stream<Object> listeners(Object resources) {
            var application = ((WebResourceRoot) resources).getContext();
            return Stream.of(application.getApplicationLifecycleListeners(), application.getApplicationEventListeners())
                    .filter(Objects::nonNull)
                    .flatMap(Stream::of);
        }
    }

    ServletContext servletContext() {
        return Objects.requireNonNull(((WebApplicationContext) context).getServletContext());
    }

    void created(HttpSession session, Session stored) {
        tell(lifecycle, listener -> listener.sessionCreated(new HttpSessionEvent(session)));
        guard(() -> context.publishEvent(new SessionCreatedEvent(this, stored)));
    }

    void idChanged(HttpSession session, String formerId) {
        tell(ids, listener -> listener.sessionIdChanged(new HttpSessionEvent(session), formerId));
    }

    void destroyed(HttpSession session, Session stored) {
        List<HttpSessionListener> reversed = new ArrayList<>(lifecycle);
        Collections.reverse(reversed);
        tell(reversed, listener -> listener.sessionDestroyed(new HttpSessionEvent(session)));
        guard(() -> context.publishEvent(new SessionDeletedEvent(this, stored)));
        for (String name : stored.getAttributeNames()) {
            guard(() -> attributeChanged(session, name, stored.getAttribute(name), /* value= */ null));
        }
    }

    @SuppressWarnings("ReferenceEquality") // Setting the same object again does not rebind it.
    void attributeChanged(HttpSession session, String name, @Nullable Object old, @Nullable Object value) {
        if (old != value && value instanceof HttpSessionBindingListener bound) {
            guard(() -> bound.valueBound(new HttpSessionBindingEvent(session, name, value)));
        }
        if (old != value && old instanceof HttpSessionBindingListener unbound) {
            guard(() -> unbind(unbound, new HttpSessionBindingEvent(session, name, old)));
        }
        if (old == null && value != null) {
            tell(attributes, listener -> listener.attributeAdded(new HttpSessionBindingEvent(session, name, value)));
        } else if (old != null && value != null) {
            tell(attributes, listener -> listener.attributeReplaced(new HttpSessionBindingEvent(session, name, old)));
        } else if (old != null) {
            tell(attributes, listener -> listener.attributeRemoved(new HttpSessionBindingEvent(session, name, old)));
        }
    }

    /** The callback that destroys a session-scoped bean was stored apart from it, and has only an outdated copy. */
    private void unbind(HttpSessionBindingListener value, HttpSessionBindingEvent event) {
        if (event.getName().startsWith(DESTRUCTION_CALLBACK)) {
            String name = event.getName().substring(DESTRUCTION_CALLBACK.length());
            Object bean = event.getSession().getAttribute(name);
            if (bean != null
                    && context.containsLocalBean(name)
                    && context.getAutowireCapableBeanFactory() instanceof ConfigurableBeanFactory beans) {
                beans.destroyBean(name, bean);
                return;
            }
        }
        value.valueUnbound(event);
    }

    private static <L> void tell(List<L> listeners, Consumer<L> call) {
        listeners.forEach(listener -> guard(() -> call.accept(listener)));
    }

    private static void guard(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            LOG.error("A listener of HTTP sessions has failed", e);
        }
    }
}
