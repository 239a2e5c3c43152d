package io.dynamo.spring;

import io.dynamo.api.QuorumException;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.Ordered;
import org.springframework.session.SessionRepository;
import org.springframework.session.web.http.HttpSessionIdResolver;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.util.function.SingletonSupplier;

/**
 * Logs a user out while no primary replica of the session is reachable. Declare it as a bean. Thread-safe.
 *
 * <p>An ordinary logout reads the session first, and so fails in that case. This filter ends the session without
 * reading it. It cannot verify a CSRF token that is stored in the session, so it acts only if the browser declares the
 * request as {@code Sec-Fetch-Site: same-origin}. It passes every other request on, as well as every logout whose
 * session can be read.
 */
public final class FallbackLogoutFilter implements Filter, Ordered {
    /** Completes a logout in place of the application's logout handlers, which do not run. */
    @FunctionalInterface
    public interface Handler {
        /** Removes other credentials, such as a remember-me cookie, and sends the response. The session has ended. */
        void onLogout(HttpServletRequest request, HttpServletResponse response) throws IOException, ServletException;
    }

    private final String path;
    private final Handler handler;
    // Filters are created with the web server, which is before most other beans.
    private final SingletonSupplier<SessionRepository<?>> sessions;
    private final SingletonSupplier<HttpSessionIdResolver> resolver;

    /**
     * Creates the filter.
     *
     * @param beans the application's bean factory
     * @param path the path to which a logout is posted, without the context path
     */
    public FallbackLogoutFilter(BeanFactory beans, String path, Handler handler) {
        Objects.requireNonNull(beans, "beans");
        if (!Objects.requireNonNull(path, "path").startsWith("/")) {
            throw new IllegalArgumentException("path = " + path + "; it must begin with /, as in /logout");
        }
        this.path = path;
        this.handler = Objects.requireNonNull(handler, "handler");
        sessions = SingletonSupplier.of(() -> beans.getBean(SessionRepository.class));
        resolver = SingletonSupplier.of(() -> new SessionIdResolver(beans));
    }

    /** Runs before Spring Session's filter, which reads the session for every response. */
    @Override
    public int getOrder() {
        return SessionRepositoryFilter.DEFAULT_ORDER - 1;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (request instanceof HttpServletRequest logout
                && response instanceof HttpServletResponse answer
                && isSameOriginLogout(logout)
                && endUnreadableSession(logout)) {
            resolver.obtain().expireSession(logout, answer);
            handler.onLogout(logout, answer);
        } else {
            chain.doFilter(request, response);
        }
    }

    private boolean isSameOriginLogout(HttpServletRequest request) {
        return request.getMethod().equals("POST")
                && request.getRequestURI().equals(request.getContextPath() + path)
                && "same-origin".equals(request.getHeader("Sec-Fetch-Site"));
    }

    /** Returns whether it has ended the session. Of several ids, any may be the one that is in use, so all are ended. */
    private boolean endUnreadableSession(HttpServletRequest request) {
        List<String> ids = resolver.obtain().resolveSessionIds(request).stream()
                .filter(id -> !SessionIds.isHandle(id))
                .toList();
        try {
            ids.forEach(sessions.obtain()::findById);
            return false;
        } catch (QuorumException unreadable) {
            ids.forEach(sessions.obtain()::deleteById);
            return true;
        }
    }
}
