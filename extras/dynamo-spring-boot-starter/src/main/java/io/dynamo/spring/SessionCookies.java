package io.dynamo.spring;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.List;
import org.springframework.session.web.http.CookieHttpSessionIdResolver;
import org.springframework.session.web.http.CookieSerializer;
import org.springframework.session.web.http.HttpSessionIdResolver;

/**
 * Reads and writes the session cookie as Spring Session does, but lets only one thread of a request write at a time.
 *
 * <p>Spring Session marks the cookie as written before it adds the header. An asynchronous handler that commits the
 * response in between would see the mark, and send the response without the cookie.
 */
final class SessionCookies implements HttpSessionIdResolver {
    private final CookieHttpSessionIdResolver cookies = new CookieHttpSessionIdResolver();

    SessionCookies(CookieSerializer serializer) {
        cookies.setCookieSerializer(serializer);
    }

    @Override
    public List<String> resolveSessionIds(HttpServletRequest request) {
        return cookies.resolveSessionIds(request);
    }

    @Override
    public void setSessionId(HttpServletRequest request, HttpServletResponse response, String sessionId) {
        synchronized (request) {
            cookies.setSessionId(request, response, sessionId);
        }
    }

    @Override
    public void expireSession(HttpServletRequest request, HttpServletResponse response) {
        synchronized (request) {
            cookies.expireSession(request, response);
        }
    }
}
