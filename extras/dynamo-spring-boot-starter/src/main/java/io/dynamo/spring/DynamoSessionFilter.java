package io.dynamo.spring;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpUpgradeHandler;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.session.web.http.SessionRepositoryFilter;

/**
 * Completes Spring Session's filter to the Servlet API. That filter still finds, creates and saves the session of a
 * request, but the application gets a {@link ServletSession}.
 */
final class DynamoSessionFilter extends SessionRepositoryFilter<DynamoSession> {
    private static final String EXCHANGE = SessionExchange.class.getName();

    private final DynamoSessionRepository repository;
    private final SessionIdResolver resolver;
    private final SessionListeners listeners;
    private final SessionWatcher watcher;

    DynamoSessionFilter(
            DynamoSessionRepository repository,
            SessionIdResolver resolver,
            SessionListeners listeners,
            SessionWatcher watcher) {
        super(repository);
        setHttpSessionIdResolver(resolver);
        this.repository = repository;
        this.resolver = resolver;
        this.listeners = listeners;
        this.watcher = watcher;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        SessionExchange exchange = request.getAttribute(EXCHANGE) instanceof SessionExchange begun
                ? begun
                : new SessionExchange(repository, listeners);
        request.setAttribute(EXCHANGE, exchange);
        exchange.beginDispatch();
        try {
            super.doFilterInternal(request, response, (springRequest, springResponse) -> {
                HttpServletRequest spring = (HttpServletRequest) springRequest;
                Consumer<String> sendId = id -> resolver.setSessionId(spring, response, id);
                Response ours = new Response((HttpServletResponse) springResponse, exchange, sendId);
                try {
                    chain.doFilter(new Request(spring, ours, exchange, sendId), ours);
                } finally {
                    exchange.finishHandler();
                }
            });
        } finally {
            exchange.endDispatch();
        }
    }

    private final class Request extends HttpServletRequestWrapper {
        private final HttpServletRequest spring;
        private final HttpServletResponse response;
        private final SessionExchange exchange;
        private final Consumer<String> sendId;

        Request(
                HttpServletRequest spring,
                HttpServletResponse response,
                SessionExchange exchange,
                Consumer<String> sendId) {
            super(spring);
            this.spring = spring;
            this.response = response;
            this.exchange = exchange;
            this.sendId = sendId;
        }

        @Override
        public HttpSession getSession() {
            return Objects.requireNonNull(getSession(true));
        }

        @Override
        public @Nullable HttpSession getSession(boolean create) {
            ServletSession found = exchange.find(spring);
            if (found != null || !create) {
                return found;
            }
            if (response.isCommitted()) {
                throw new IllegalStateException("Cannot create a session after the response has been committed");
            }
            return exchange.create(spring, sendId);
        }

        @Override
        public String changeSessionId() {
            ServletSession session = exchange.find(spring);
            if (session == null) {
                throw new IllegalStateException("Cannot change the session id, because the request has no session");
            }
            String formerId = session.getId();
            String id = spring.changeSessionId();
            exchange.markIdUnsent();
            exchange.sendIdIfLate(sendId);
            listeners.idChanged(session, formerId);
            return id;
        }

        @Override
        public boolean isRequestedSessionIdValid() {
            return !exchange.hasEndedASession() && super.isRequestedSessionIdValid();
        }

        @Override
        public boolean isRequestedSessionIdFromCookie() {
            return resolver.usesCookies() && getRequestedSessionId() != null;
        }

        /** A WebSocket of a user must not outlive the session (Jakarta WebSocket, WSC-7.2-3). */
        @Override
        public <T extends HttpUpgradeHandler> T upgrade(Class<T> type) throws IOException, ServletException {
            ServletSession session = exchange.find(spring);
            T connection = super.upgrade(type);
            if (session != null) {
                watcher.closeAtEnd(session.getId(), session.expiresAt(), connection, session::closeWebSocket);
            }
            return connection;
        }

        /**
         * Omits the attributes in which Spring Session keeps the session. After an include, Spring MVC restores all
         * listed attributes, which would drop a new session, or bring back one that has ended.
         */
        @Override
        public Enumeration<String> getAttributeNames() {
            List<String> names = Collections.list(super.getAttributeNames());
            names.removeIf(name -> name.startsWith(SESSION_REPOSITORY_ATTR + "."));
            return Collections.enumeration(names);
        }

        /** Without arguments, the context would hold the container's request, and so the container's sessions. */
        @Override
        public AsyncContext startAsync() {
            return startAsync(this, response);
        }

        @Override
        public AsyncContext startAsync(ServletRequest asyncRequest, ServletResponse asyncResponse) {
            AsyncContext context = super.startAsync(asyncRequest, asyncResponse);
            exchange.beginAsync(context);
            return context;
        }
    }

    /** Notes each call after which the container may ignore headers without Spring Session noticing. */
    private static final class Response extends HttpServletResponseWrapper {
        private final SessionExchange exchange;
        private final Consumer<String> sendId;

        Response(HttpServletResponse spring, SessionExchange exchange, Consumer<String> sendId) {
            super(spring);
            this.exchange = exchange;
            this.sendId = sendId;
        }

        private void begin() {
            exchange.beginResponse();
            exchange.sendIdIfLate(sendId);
        }

        @Override
        public ServletOutputStream getOutputStream() throws IOException {
            begin();
            return super.getOutputStream();
        }

        @Override
        public PrintWriter getWriter() throws IOException {
            begin();
            return super.getWriter();
        }

        @Override
        public void flushBuffer() throws IOException {
            begin();
            super.flushBuffer();
        }

        /** Every forward begins with this call, and Tomcat suspends the response when the forward returns. */
        @Override
        public void resetBuffer() {
            begin();
            super.resetBuffer();
        }

        @Override
        public void sendRedirect(String location, int status) throws IOException {
            begin();
            super.sendRedirect(location, status);
        }

        @Override
        public void sendRedirect(String location, boolean clearsBuffer) throws IOException {
            begin();
            super.sendRedirect(location, clearsBuffer);
        }

        @Override
        public void sendRedirect(String location, int status, boolean clearsBuffer) throws IOException {
            begin();
            super.sendRedirect(location, status, clearsBuffer);
        }
    }
}
