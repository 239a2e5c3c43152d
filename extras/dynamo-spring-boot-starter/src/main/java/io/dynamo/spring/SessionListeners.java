package io.dynamo.spring;

import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionAttributeListener;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionBindingListener;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionIdListener;
import jakarta.servlet.http.HttpSessionListener;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.session.Session;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.web.http.SessionEventHttpSessionListenerAdapter;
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
        List<?> adapted = context.getBeansOfType(SessionEventHttpSessionListenerAdapter.class).values().stream()
                .flatMap(SessionListeners::takeListeners)
                .toList();
        lifecycle = find(HttpSessionListener.class, adapted);
        ids = find(HttpSessionIdListener.class, List.of());
        attributes = find(HttpSessionAttributeListener.class, List.of());
        List<String> names = lifecycle.stream()
                .filter(listener -> !isTomcats(listener))
                .map(listener -> listener.getClass().getName())
                .toList();
        if (!names.isEmpty()) {
            LOG.warn(
                    "These listeners are told when an HTTP session is created or invalidated, but not when it expires:"
                            + " {}. Give whatever they release an expiry of its own",
                    names);
        }
    }

    private <L> List<L> find(Class<L> type, List<?> adapted) {
        return Stream.<Stream<?>>of(
                        ContainerListeners.of(servletContext(), context),
                        context.getBeanProvider(type).orderedStream(),
                        adapted.stream())
                .flatMap(listeners -> listeners.filter(type::isInstance).map(type::cast))
                .distinct()
                .toList();
    }

    /** Empties an adapter of Spring Session, which has no getter, so that its listeners are called only from here. */
    private static Stream<?> takeListeners(SessionEventHttpSessionListenerAdapter adapter) {
        DirectFieldAccessor fields = new DirectFieldAccessor(adapter);
        List<?> listeners = (List<?>) Objects.requireNonNull(fields.getPropertyValue("listeners"));
        fields.setPropertyValue("listeners", List.of());
        return listeners.stream();
    }

    /** Keeps that field accessible in a native image. */
    static final class Hints implements RuntimeHintsRegistrar {
        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader classes) {
            hints.reflection()
                    .registerType(SessionEventHttpSessionListenerAdapter.class, MemberCategory.ACCESS_DECLARED_FIELDS);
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

    /** Announces the end of a session, which can still be read. */
    void destroyed(HttpSession session, Session stored) {
        tell(lifecycle.reversed(), listener -> listener.sessionDestroyed(new HttpSessionEvent(session)));
        guard(() -> context.publishEvent(new SessionDeletedEvent(this, stored)));
    }

    /** Unbinds the attributes of a session that is no longer valid. */
    void unbindAll(HttpSession session, Session stored, Collection<String> names) {
        names.forEach(name ->
                guard(() -> attributeChanged(session, stored, name, stored.getAttribute(name), /* value= */ null)));
    }

    /** Tells an older Tomcat, whose own listener closes the WebSockets of a session. */
    void closeWebSockets(HttpSession session) {
        tell(
                lifecycle.stream().filter(SessionListeners::isTomcats).toList(),
                listener -> listener.sessionDestroyed(new HttpSessionEvent(session)));
    }

    private static boolean isTomcats(Object listener) {
        return listener.getClass().getName().startsWith("org.apache.tomcat.");
    }

    /** Tells a value that is about to become an attribute. */
    @SuppressWarnings("ReferenceEquality") // Setting the same object again does not rebind it.
    static void bind(HttpSession session, String name, @Nullable Object old, @Nullable Object value) {
        if (old != value && value instanceof HttpSessionBindingListener bound) {
            guard(() -> bound.valueBound(new HttpSessionBindingEvent(session, name, value)));
        }
    }

    @SuppressWarnings("ReferenceEquality") // as in bind
    void attributeChanged(
            HttpSession session, Session stored, String name, @Nullable Object old, @Nullable Object value) {
        if (old != value && old instanceof HttpSessionBindingListener unbound) {
            guard(() -> unbind(unbound, new HttpSessionBindingEvent(session, name, old), stored));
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
    private void unbind(HttpSessionBindingListener value, HttpSessionBindingEvent event, Session stored) {
        if (event.getName().startsWith(DESTRUCTION_CALLBACK)) {
            String name = event.getName().substring(DESTRUCTION_CALLBACK.length());
            Object bean = stored.getAttribute(name);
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

    static void guard(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            LOG.error("A listener of HTTP sessions has failed", e);
        }
    }
}
