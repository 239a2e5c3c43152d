package io.dynamo.spring;

import jakarta.annotation.PreDestroy;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequestAttributeEvent;
import jakarta.servlet.ServletRequestAttributeListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.web.servlet.ServletContextInitializer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.session.web.http.CookieSerializer;
import org.springframework.session.web.http.DefaultCookieSerializer;
import org.springframework.util.StringUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.annotation.SessionScope;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;
import org.springframework.web.servlet.support.RequestContextUtils;
import org.springframework.web.servlet.view.RedirectView;

/** Runs the steps in a request's query on its session, and reports what it saw. The path selects the kind of response. */
@EnableAutoConfiguration
@RestController
@Import(ScriptedApplication.Cart.class)
class ScriptedApplication {
    /** The end of the latest request's first dispatch, on any instance. */
    static final AtomicReference<CompletableFuture<Boolean>> LATEST_DISPATCH = new AtomicReference<>();

    private static final CyclicBarrier MEETING = new CyclicBarrier(2);
    private static final String DISPATCHED = "dispatched";
    private static final String INTRUDED = "intruded";

    @Autowired
    private Cart cart;

    @SessionScope
    static class Cart implements Serializable {
        private static final long serialVersionUID = 1;
        private final ArrayList<String> items = new ArrayList<>();

        List<String> items() {
            return items;
        }

        @PreDestroy
        void empty() {
            RecordingListener.record("emptied " + items);
            items.clear();
        }
    }

    @Bean
    static UserDetailsService users() {
        return name -> User.withUsername(name).password("{noop}secret").build();
    }

    @Bean
    static SecurityFilterChain security(HttpSecurity http) {
        return http.csrf(csrf -> csrf.disable())
                // The filter that writes these headers could race with an asynchronous handler that flushes.
                .headers(headers -> headers.disable())
                .formLogin(Customizer.withDefaults())
                .build();
    }

    /** Registers the listener with the container alone, as {@code @WebListener} does, and sets its timeout. */
    @Bean
    static ServletContextInitializer listener() {
        return context -> {
            context.addListener(new RecordingListener());
            context.setSessionTimeout(7);
        };
    }

    /** Takes its time, so that an asynchronous handler can commit the response while the cookie is being written. */
    @Bean
    static CookieSerializer cookieSerializer() {
        return new DefaultCookieSerializer() {
            @Override
            public void writeCookieValue(CookieValue cookie) {
                LockSupport.parkNanos(1_000_000);
                super.writeCookieValue(cookie);
            }
        };
    }

    /** Reports when the container's thread has left Spring Session's filter for the first time. */
    @Bean
    static FilterRegistrationBean<Filter> dispatchEnd() {
        FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>((request, response, chain) -> {
            CompletableFuture<Boolean> dispatched = new CompletableFuture<>();
            request.setAttribute(DISPATCHED, dispatched);
            LATEST_DISPATCH.set(dispatched);
            if (request.getParameter("meet") != null) { // before anything has read the session
                meetOtherRequest();
            }
            chain.doFilter(request, response);
            dispatched.complete(true);
        });
        registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
        return registration;
    }

    /** Asks for the session just when Spring Session detaches it from the request, as another thread might. */
    @Bean
    static ServletRequestAttributeListener intruder() {
        return new ServletRequestAttributeListener() {
            @Override
            public void attributeRemoved(ServletRequestAttributeEvent event) {
                if (event.getValue() instanceof HttpSession
                        && event.getServletRequest().getAttribute(INTRUDED) instanceof HttpServletRequest request) {
                    request.removeAttribute(INTRUDED);
                    request.getSession(false);
                }
            }
        };
    }

    @GetMapping("/text")
    String text(HttpServletRequest request, HttpServletResponse response) {
        return request.getRemoteUser() + " " + RequestContextUtils.getInputFlashMap(request) + run(request, response);
    }

    @GetMapping("/empty")
    void empty(HttpServletRequest request, HttpServletResponse response) {
        run(request, response);
    }

    @GetMapping("/chunked")
    void chunked(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String seen = run(request, response);
        response.getWriter().write(seen);
    }

    @GetMapping("/thrown")
    void thrown(HttpServletRequest request, HttpServletResponse response) {
        throw new IllegalStateException(run(request, response));
    }

    @GetMapping("/refused")
    void refused(HttpServletRequest request, HttpServletResponse response) throws IOException {
        response.sendError(409, run(request, response));
    }

    @GetMapping("/redirect")
    RedirectView redirect(HttpServletRequest request, HttpServletResponse response, RedirectAttributes redirect) {
        redirect.addFlashAttribute("seen", run(request, response));
        return new RedirectView("/text");
    }

    @GetMapping("/callable")
    Callable<String> callable(HttpServletRequest request, HttpServletResponse response) {
        String seen = runBeforeReturning(request, response);
        return () -> seen + run(request, response);
    }

    @GetMapping("/future")
    CompletableFuture<String> future(HttpServletRequest request, HttpServletResponse response) {
        String seen = runBeforeReturning(request, response);
        return CompletableFuture.supplyAsync(() -> seen + run(request, response));
    }

    @GetMapping("/stream")
    StreamingResponseBody stream(HttpServletRequest request, HttpServletResponse response) {
        runBeforeReturning(request, response);
        return body -> run(request, response);
    }

    /** Completes the request on another thread, without a second dispatch. */
    @GetMapping("/completed")
    void completed(HttpServletRequest request) {
        run(request.getParameter("before"), request, /* response= */ null);
        AsyncContext async = request.startAsync();
        CompletableFuture<?> dispatched = (CompletableFuture<?>) request.getAttribute(DISPATCHED);
        var unused = dispatched.thenRunAsync(() -> {
            HttpServletResponse response = (HttpServletResponse) async.getResponse();
            try {
                write(response, run((HttpServletRequest) async.getRequest(), response));
            } finally {
                async.complete();
            }
        });
    }

    /** Runs the steps that an asynchronous handler takes on the container's thread. */
    private String runBeforeReturning(HttpServletRequest request, HttpServletResponse response) {
        request.getSession();
        return run(request.getParameter("before"), request, response);
    }

    private String run(HttpServletRequest request, HttpServletResponse response) {
        return run(request.getParameter("steps"), request, response);
    }

    private String run(String steps, HttpServletRequest request, HttpServletResponse response) {
        List<String> seen = new ArrayList<>();
        for (String step : StringUtils.tokenizeToStringArray(steps, ",")) {
            String[] words = (step + "::").split(":", -1);
            String name = words[1];
            String value = words[2];
            switch (words[0]) {
                case "set" -> request.getSession().setAttribute(name, new ArrayList<>(List.of(value)));
                case "remove" -> request.getSession().removeAttribute(name);
                case "get" -> seen.add(list(request, name).toString());
                case "add" -> list(request, name).add(value);
                case "drop" -> list(request, name).remove(value);
                case "timeout" -> request.getSession().setMaxInactiveInterval(Integer.parseInt(value) * 600);
                case "buy" -> cart.items().add(value);
                case "cart" -> seen.add(cart.items().toString());
                case "checkout" -> ((ScopedObject) cart).removeFromScope();
                case "invalidate" -> request.getSession().invalidate();
                case "renew" -> {
                    request.getSession();
                    request.changeSessionId();
                }
                case "flush" -> flush(request, response);
                case "finish" -> {
                    response.setHeader("Connection", "close");
                    response.setContentLength(0);
                    flush(request, response);
                }
                case "write" -> write(response, " ".repeat(Integer.parseInt(value)));
                case "include", "forward", "sized", "moved", "formatted" -> respond(words[0], name, request, response);
                case "valid" -> seen.add("valid " + request.isRequestedSessionIdValid());
                case "try" -> seen.add(attempt(name, request, response));
                case "events" -> seen.add(RecordingListener.takeEvents().toString());
                case "forget" -> RecordingListener.takeEvents();
                case "kept-set" -> RecordingListener.LATEST.get().setAttribute("a", new ArrayList<>(List.of("kept")));
                case "kept-get" ->
                    seen.add(String.valueOf(RecordingListener.LATEST.get().getAttribute("a")));
                case "kept-invalidate" -> RecordingListener.LATEST.get().invalidate();
                case "seconds" -> request.getSession().setMaxInactiveInterval(Integer.parseInt(value));
                case "kept-access" ->
                    RecordingListener.LATEST.get().getAccessor().access(kept -> kept.removeAttribute("a"));
                case "settle" -> ((CompletableFuture<?>) request.getAttribute(DISPATCHED)).join();
                case "intrude" -> request.setAttribute(INTRUDED, request);
                case "meet" -> meetOtherRequest();
                // Moves the following steps relative to the save that runs when a request turns asynchronous.
                case "work" -> LockSupport.parkNanos(Integer.parseInt(value) * 300_000L);
                case "show" -> seen.add(show(request));
                default -> seen.add(probe(words[0], request));
            }
        }
        return seen.toString();
    }

    /** Runs a step that checks one sentence of the Servlet API. */
    private static String probe(String verb, HttpServletRequest request) {
        try {
            switch (verb) {
                case "bind" -> request.getSession().setAttribute(Probe.NAME, new Probe());
                case "unbind" -> request.getSession().removeAttribute(Probe.NAME);
                case "count" -> {
                    return "" + ((Probe) request.getSession().getAttribute(Probe.NAME)).count();
                }
                case "source" -> {
                    return request.isRequestedSessionIdFromCookie() + " " + request.isRequestedSessionIdFromURL();
                }
                case "set-null" -> request.getSession().setAttribute(null, "value");
                case "remove-null" -> request.getSession().removeAttribute(null);
                default -> throw new UnsupportedOperationException(verb);
            }
            return "done";
        } catch (IllegalArgumentException e) {
            return "bad argument";
        }
    }

    private String attempt(String verb, HttpServletRequest request, HttpServletResponse response) {
        try {
            return run(verb + ":a:1", request, response);
        } catch (IllegalStateException e) {
            return "refused";
        }
    }

    /** Responds in one of the ways that Spring Session does not watch. */
    private static void respond(String way, String verb, HttpServletRequest request, HttpServletResponse response) {
        String target = verb.isEmpty() ? "/empty?steps=" : "/chunked?steps=" + verb + ":a:1";
        try {
            switch (way) {
                case "include" -> request.getRequestDispatcher(target).include(request, response);
                case "forward" -> request.getRequestDispatcher(target).forward(request, response);
                case "moved" -> response.sendRedirect("/text", HttpServletResponse.SC_SEE_OTHER);
                case "formatted" -> response.getWriter().printf("%40000s", "");
                default -> {
                    response.setIntHeader("Content-Length", 1);
                    response.getOutputStream().write('.');
                }
            }
        } catch (IOException | ServletException e) {
            throw new IllegalArgumentException(way, e);
        }
    }

    private static void write(HttpServletResponse response, String text) {
        try {
            response.getWriter().write(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void flush(HttpServletRequest request, HttpServletResponse response) {
        request.getSession();
        try {
            response.flushBuffer();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void meetOtherRequest() {
        try {
            MEETING.await(10, TimeUnit.SECONDS);
        } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings("unchecked")
    private static List<String> list(HttpServletRequest request, String name) {
        Object value = request.getSession().getAttribute(name);
        return value == null ? new ArrayList<>() : (List<String>) value;
    }

    private static String show(HttpServletRequest request) {
        HttpSession session = request.getSession(false);
        if (session == null) {
            return "no session";
        }
        List<String> attributes = Collections.list(session.getAttributeNames()).stream()
                .sorted()
                .map(name -> name + "=" + show(session.getAttribute(name)))
                .toList();
        return session.isNew() + " " + session.getMaxInactiveInterval() + " " + attributes;
    }

    private static Object show(Object value) {
        if (value instanceof Cart bean) {
            return bean.items();
        }
        return value instanceof ArrayList ? value : value.getClass().getSimpleName();
    }
}
