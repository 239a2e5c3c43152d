package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Judges the sessions by Spring Security's form login, against three processes that are the members of a cluster. */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FormLoginIT {
    private static final Pattern CSRF = Pattern.compile("name=\"_csrf\"[^>]* value=\"([^\"]+)\"");

    private final int a = FreePorts.inARow(6);
    private final int b = a + 1;
    private final int c = a + 2;
    private final List<ChildProcess> instances = new ArrayList<>();
    private final Visitor tester = new Visitor();

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Page.extractTo(directory);
        for (int port : List.of(a, b, c)) {
            instances.add(new ChildProcess(
                    directory,
                    ChildProcess.java(List.of(
                            "-cp",
                            System.getProperty("java.class.path"),
                            LoginApplication.class.getName(),
                            "--spring.config.location=member.yml",
                            "--INSTANCE=game-" + (port - a),
                            "--dynamo.cluster.seeds=127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d"
                                    .formatted(a + 3, b + 3, c + 3),
                            "--dynamo.cluster.ready-timeout=90s",
                            "--dynamo.request.timeout=10s",
                            "--dynamo.transport.grpc.host=127.0.0.1",
                            "--dynamo.transport.grpc.port=" + (port + 3),
                            "--dynamo.storage.rocksdb.path=data-" + port,
                            "--dynamo.storage.rocksdb.native-directory=native-" + port,
                            "--server.address=127.0.0.1",
                            "--server.port=" + port,
                            "--management.endpoint.health.show-details=always",
                            "--spring.security.user.name=alice",
                            "--spring.security.user.password=secret"))));
        }
        instances.forEach(instance -> instance.awaitOutput("Started LoginApplication"));
        for (int port : List.of(a, b, c)) {
            ChildProcess.patiently("all members are linked")
                    .until(() -> health(port).contains("\"ready\":true"));
        }
    }

    @AfterAll
    void stop() {
        ChildProcess.kill(instances);
    }

    @Test
    void login_withEachStepAtAnotherInstance_holdsAtAll_andRevokesTheFormerId() {
        Visitor alice = new Visitor();
        assertThat(target(alice.get(a, "/me"))).endsWith("/login");
        assertThat(target(alice.post(c, "/login", form(alice, b, "/login") + "&username=alice&password=wrong")))
                .endsWith("/login?error");
        Visitor thief = alice.copy();
        String form = form(alice, a, "/login?error") + "&username=alice&password=secret";

        assertThat(target(alice.post(b, "/login", form))).contains("/me");

        assertThat(List.of(a, b, c))
                .allSatisfy(port -> assertThat(alice.get(port, "/me").body()).isEqualTo("alice[]"));
        // The token of the form is valid only in the former session.
        assertThat(target(thief.copy().post(c, "/login", form))).doesNotContain("/me");
        assertLoggedOut(thief, a, b, c);
    }

    @Test
    void parallelRequests_atTwoInstances_keepEachOthersAttributes() {
        Visitor alice = loggedInAt(a);
        CompletableFuture<HttpResponse<String>> slow = hold(alice, a, "book");

        alice.get(b, "/add?item=pen");
        release(slow, a);

        assertThat(alice.get(c, "/me").body()).isEqualTo("alice[book, pen]");
    }

    @Test
    void logout_whileARequestRunsAtAnotherInstance_wins() {
        Visitor alice = loggedInAt(a);
        Visitor thief = alice.copy();
        CompletableFuture<HttpResponse<String>> slow = hold(alice, a, "book");

        logOut(alice, b);
        release(slow, a);

        assertLoggedOut(thief, a, b, c);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void instance_thatIsKilled_logsNobodyOut_andTheOthersGoOn() {
        Visitor alice = loggedInAt(a);
        alice.get(a, "/add?item=book");

        ChildProcess.kill(List.of(instances.get(0)));

        assertThat(alice.get(b, "/me").body()).isEqualTo("alice[book]");
        alice.get(c, "/add?item=pen");
        assertThat(alice.get(b, "/me").body()).isEqualTo("alice[book, pen]");
        assertThat(loggedInAt(b).get(c, "/me").body()).isEqualTo("alice[]");
        Visitor thief = alice.copy();
        logOut(alice, c);
        assertLoggedOut(thief, b, c);
        ChildProcess.patiently("game-0 is missed").until(() -> health(b).contains("\"missing\":[\"game-0\"]"));
        assertThat(health(b)).doesNotContain("DOWN");
    }

    private static Visitor loggedInAt(int port) {
        Visitor visitor = new Visitor();
        visitor.post(port, "/login", form(visitor, port, "/login") + "&username=alice&password=secret");
        assertThat(visitor.copy().get(port, "/me").body()).isEqualTo("alice[]");
        return visitor;
    }

    private static void logOut(Visitor visitor, int port) {
        assertThat(target(visitor.post(port, "/logout", form(visitor, port, "/logout"))))
                .endsWith("/login?logout");
    }

    /** Each request has the cookie as it is now, whatever an earlier answer has set. */
    private static void assertLoggedOut(Visitor visitor, int... ports) {
        for (int port : ports) {
            assertThat(target(visitor.copy().get(port, "/me"))).endsWith("/login");
        }
    }

    private CompletableFuture<HttpResponse<String>> hold(Visitor visitor, int port, String item) {
        CompletableFuture<HttpResponse<String>> slow = visitor.begin(port, "/add-slowly?item=" + item);
        tester.get(port, "/test/await-held");
        return slow;
    }

    private void release(CompletableFuture<HttpResponse<String>> slow, int port) {
        tester.get(port, "/test/release");
        assertThat(slow.join().statusCode()).isEqualTo(200);
    }

    private String health(int port) {
        return tester.get(port, "/actuator/health").body();
    }

    /** Loads a page, and returns the hidden field of its form. */
    private static String form(Visitor visitor, int port, String path) {
        return "_csrf="
                + CSRF.matcher(visitor.get(port, path).body())
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group(1);
    }

    private static String target(HttpResponse<String> response) {
        return response.headers()
                .firstValue("Location")
                .orElse("no redirect, but " + response.statusCode() + " " + response.body());
    }
}
