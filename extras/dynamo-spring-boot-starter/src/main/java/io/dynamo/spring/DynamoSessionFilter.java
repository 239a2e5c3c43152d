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
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.session.web.http.HttpSessionIdResolver;
import org.springframework.session.web.http.SessionRepositoryFilter;

/**
 * Completes Spring Session's filter to the Servlet API. That filter still finds, creates and saves the session of a
 * request, but the application gets a {@link ServletSession}.
 */
final class DynamoSessionFilter extends SessionRepositoryFilter<DynamoSession> {
    private static final String EXCHANGE = SessionExchange.class.getName();

    private final DynamoSessionRepository repository;
    private final HttpSessionIdResolver resolver;
    private final SessionListeners listeners;

    DynamoSessionFilter(
            DynamoSessionRepository repository, HttpSessionIdResolver resolver, SessionListeners listeners) {
        super(repository);
        setHttpSessionIdResolver(resolver);
        this.repository = repository;
        this.resolver = resolver;
        this.listeners = listeners;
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
                Response ours = new Response((HttpServletResponse) springResponse, exchange);
                chain.doFilter(new Request((HttpServletRequest) springRequest, ours, exchange), ours);
            });
        } finally {
            exchange.endDispatch();
        }
    }

    private final class Request extends HttpServletRequestWrapper {
        private final HttpServletRequest spring;
        private final HttpServletResponse response;
        private final SessionExchange exchange;

        Request(HttpServletRequest spring, HttpServletResponse response, SessionExchange exchange) {
            super(spring);
            this.spring = spring;
            this.response = response;
            this.exchange = exchange;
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
            return exchange.create(spring, this::sendIdIfLate);
        }

        @Override
        public String changeSessionId() {
            ServletSession session = exchange.find(spring);
            if (session == null) {
                throw new IllegalStateException("Cannot change the session id, because the request has no session");
            }
            String formerId = session.getId();
            String id = spring.changeSessionId();
            sendIdIfLate(id);
            exchange.saveIfLate();
            listeners.idChanged(session, formerId);
            return id;
        }

        private void sendIdIfLate(String id) {
            if (exchange.isLate()) {
                resolver.setSessionId(spring, response, id);
            }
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

    private static final class Response extends HttpServletResponseWrapper {
        private final SessionExchange exchange;

        Response(HttpServletResponse spring, SessionExchange exchange) {
            super(spring);
            this.exchange = exchange;
        }

        @Override
        public ServletOutputStream getOutputStream() throws IOException {
            exchange.beginBody();
            return super.getOutputStream();
        }

        @Override
        public void flushBuffer() throws IOException {
            exchange.beginBody();
            super.flushBuffer();
        }

        @Override
        public PrintWriter getWriter() throws IOException {
            exchange.beginBody();
            return super.getWriter();
        }
    }
}
