package io.dynamo.spring;

import jakarta.servlet.DispatcherType;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.session.web.http.CookieHttpSessionIdResolver;
import org.springframework.session.web.http.CookieSerializer;
import org.springframework.session.web.http.HttpSessionIdResolver;

/**
 * Reads and writes session ids as the application has configured, but lets only one thread of a request write at a time.
 *
 * <p>Spring Session marks the cookie as written before it adds the header. An asynchronous handler that commits the
 * response in between would see the mark, and send the response without the cookie.
 */
final class SessionIdResolver implements HttpSessionIdResolver {
    private final HttpSessionIdResolver configured;

    SessionIdResolver(BeanFactory beans) {
        configured = find(beans, HttpSessionIdResolver.class, "httpSessionIdResolver")
                .orElseGet(() -> {
                    CookieHttpSessionIdResolver cookies = new CookieHttpSessionIdResolver();
                    find(beans, CookieSerializer.class, "cookieSerializer").ifPresent(cookies::setCookieSerializer);
                    return cookies;
                });
    }

    boolean usesCookies() {
        return configured instanceof CookieHttpSessionIdResolver;
    }

    /** Chooses among several beans by name, as the injection into Spring Session's configuration does. */
    private static <T> Optional<T> find(BeanFactory beans, Class<T> type, String name) {
        ObjectProvider<T> candidates = beans.getBeanProvider(type);
        return candidates.getIfUnique() == null && beans.containsBean(name) && beans.isTypeMatch(name, type)
                ? Optional.of(beans.getBean(name, type))
                : Optional.ofNullable(candidates.getIfAvailable());
    }

    /**
     * For a back-channel logout, Spring Security sends itself a request with the id in a cookie, as a servlet container
     * would expect it: not encoded, and by default under another name.
     */
    @Override
    public List<String> resolveSessionIds(HttpServletRequest request) {
        List<String> ids = configured.resolveSessionIds(request);
        // Reading a parameter consumes the body, so that comes last.
        boolean isInternalLogout = request.getMethod().equals("POST")
                && request.getRequestURI().contains("/logout")
                && request.getCookies() != null
                && request.getCookies().length == 1
                && request.getParameter("_spring_security_internal_logout") != null;
        return isInternalLogout
                ? Stream.concat(Stream.of(request.getCookies()).map(Cookie::getValue), ids.stream())
                        .toList()
                : ids;
    }

    @Override
    public void setSessionId(HttpServletRequest request, HttpServletResponse response, String sessionId) {
        synchronized (request) {
            configured.setSessionId(request, acceptingHeaders(request, response), sessionId);
        }
    }

    /** During an include, the container's wrapper drops all headers. The Servlet API exempts the session cookie. */
    private static HttpServletResponse acceptingHeaders(HttpServletRequest request, HttpServletResponse response) {
        return request.getDispatcherType() == DispatcherType.INCLUDE
                        && response instanceof HttpServletResponseWrapper wrapper
                ? acceptingHeaders(request, (HttpServletResponse) wrapper.getResponse())
                : response;
    }

    @Override
    public void expireSession(HttpServletRequest request, HttpServletResponse response) {
        synchronized (request) {
            configured.expireSession(request, response);
        }
    }
}
