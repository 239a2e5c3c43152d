package io.dynamo.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Store;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.SimulatedCluster;
import io.dynamo.testsupport.FreePorts;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.session.SessionIdGenerator;

/** Logs out over HTTP, with Spring Security's defaults, on the side of a network partition that has only fallbacks. */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FallbackLogoutIT {
    private static final Pattern CSRF = Pattern.compile("name=\"_csrf\"[^>]* value=\"([^\"]+)\"");
    private static final String SITE = "Sec-Fetch-Site";

    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 5, DynamoConfig.empty().with("cluster.partitions", 16));
    private final NodeInspector ring = NodeInspector.of(cluster.open("a"));
    private final List<String> fallbacks = preferenceList("any").subList(3, 5);
    private final int port = FreePorts.inARow(1);
    private ConfigurableApplicationContext application;
    private String id;
    private Visitor alice;
    private String logoutForm;

    /** The bean that docs/spring.md shows. */
    static class Documented {
        @Bean
        FallbackLogoutFilter fallbackLogout(BeanFactory beans) {
            return new FallbackLogoutFilter(
                    beans, "/logout", (request, response) -> response.sendRedirect("/login?logout"));
        }
    }

    @BeforeAll
    void start() {
        SpringApplication spring = new SpringApplication(LoginApplication.class, Documented.class);
        spring.addInitializers(context -> {
            context.getBeanFactory()
                    .registerSingleton("dynamo", synchronizing(Dynamo.class, cluster.open(fallbacks.get(0))));
            context.getBeanFactory().registerSingleton("ids", (SessionIdGenerator) this::newId);
        });
        application = spring.run(
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--logging.level.root=off",
                "--spring.security.user.name=alice",
                "--spring.security.user.password=secret");
    }

    @AfterAll
    void stop() {
        application.close();
    }

    @BeforeEach
    void logIn() {
        heal();
        alice = new Visitor();
        alice.post(port, "/login", form("/login") + "&username=alice&password=secret");
        logoutForm = form("/logout");
        assertThat(alice.get(port, "/me").body()).isEqualTo("alice[]");
    }

    @Test
    void logout_fromTheSameOrigin_removesTheCookie_andEndsTheSession() {
        Visitor otherCopy = alice.copy();
        isolate();

        HttpResponse<String> response = alice.post(port, "/logout", logoutForm, SITE, "same-origin");

        assertThat(target(response)).endsWith("/login?logout");
        assertThat(response.headers().firstValue("Set-Cookie").orElseThrow()).startsWith("SESSION=; Max-Age=0");
        heal();
        assertThat(target(otherCopy.get(port, "/me"))).endsWith("/login");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cross-site", "same-site", "none"})
    void logout_fromElsewhere_fails(String site) {
        isolate();
        assertFailed(postWithoutBody("/logout", SITE, site));
        assertStillLoggedIn();
    }

    @Test
    void otherRequests_fail_ratherThanCountAsAuthenticatedOrAnonymous() {
        isolate();
        assertFailed(alice.get(port, "/me"));
        assertFailed(postWithoutBody("/logout"));
        assertFailed(postWithoutBody("/logout/other", SITE, "same-origin"));
        assertStillLoggedIn();
    }

    @Test
    void handle_asACookie_endsNoSession() {
        String handle = SessionIds.handle(SessionIds.key(id));
        isolate();
        assertFailed(Visitor.withSession(Base64.getEncoder().encodeToString(handle.getBytes(UTF_8)))
                .post(port, "/logout", "", SITE, "same-origin"));
        assertStillLoggedIn();
    }

    @Test
    void logout_ofAReadableSession_stillNeedsItsCsrfToken() {
        assertThat(alice.post(port, "/logout", "", SITE, "same-origin").statusCode())
                .isEqualTo(403);
        assertStillLoggedIn();

        assertThat(target(alice.post(port, "/logout", logoutForm, SITE, "same-origin")))
                .endsWith("/login?logout");
    }

    /** After an error, Tomcat closes the connection. A body that it has not read would reset that before the response. */
    private HttpResponse<String> postWithoutBody(String path, String... headers) {
        return alice.post(port, path + "?" + logoutForm, "", headers);
    }

    private static void assertFailed(HttpResponse<String> response) {
        assertThat(response.statusCode()).isEqualTo(500);
        assertThat(response.headers().allValues("Set-Cookie")).isEmpty();
    }

    private void assertStillLoggedIn() {
        heal();
        assertThat(alice.get(port, "/me").body()).isEqualTo("alice[]");
    }

    private String form(String path) {
        return "_csrf="
                + CSRF.matcher(alice.get(port, path).body())
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group(1);
    }

    private static String target(HttpResponse<String> response) {
        return response.headers().firstValue("Location").orElse("no redirect, but " + response.statusCode());
    }

    private synchronized String newId() {
        id = Stream.generate(() -> UUID.randomUUID().toString())
                .filter(it ->
                        Collections.disjoint(preferenceList(SessionIds.key(it)).subList(0, 3), fallbacks))
                .findFirst()
                .orElseThrow();
        return id;
    }

    private List<String> preferenceList(String key) {
        return ring.place("sessions", key).preferenceList();
    }

    private synchronized void isolate() {
        cluster.run(Duration.ofSeconds(1));
        cluster.isolate(fallbacks.toArray(String[]::new));
        cluster.run(Duration.ofSeconds(10));
    }

    private synchronized void heal() {
        cluster.heal();
        cluster.run(Duration.ofSeconds(20));
    }

    /** Lets the server's threads use the simulated cluster, one at a time. */
    private <T> T synchronizing(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    synchronized (this) {
                        try {
                            Object result = method.invoke(target, arguments);
                            return result instanceof Store ? synchronizing(Store.class, result) : result;
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    }
                }));
    }
}
