package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.dynamo.api.Dynamo;
import io.dynamo.testsupport.ChildProcess;
import jakarta.servlet.ServletContext;
import jakarta.websocket.server.ServerContainer;
import jakarta.websocket.server.ServerEndpointConfig;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.context.WebApplicationContext;

/**
 * For requests that follow one another, an application sees on two alternating instances, and on Jetty, what it would see with
 * Tomcat's own sessions. A seed reproduces the requests, but not the timing of asynchronous handlers.
 */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SessionLawIT {
    private static final int REQUESTS_PER_HISTORY = 12;
    private static final String SHOW = "/text?steps=show";
    private static final List<String> NAMES = List.of("a", "a", "a/b~", "");
    private static final List<String> BEAN_VERBS = List.of("buy", "buy", "cart", "cart", "checkout", "checkout");
    private static final List<String> SYNCHRONOUS =
            List.of("text", "empty", "chunked", "thrown", "refused", "redirect");
    private static final List<String> ASYNCHRONOUS = List.of("callable", "future", "stream");

    private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();
    private List<Integer> tomcat;
    private List<Integer> dynamo;
    private List<Integer> onJetty;

    @BeforeAll
    void start() {
        dynamo = List.of(port(instance()), port(sharingTheNode()));
        onJetty = List.of(port(sharingTheNode().properties(ContainerChoice.JETTY + "=true")));
        tomcat = List.of(port(sharingTheNode()
                .properties("spring.autoconfigure.exclude=" + DynamoSessionAutoConfiguration.class.getName())));
    }

    @AfterAll
    void stop() {
        for (int i = contexts.size() - 1; i >= 0; i--) {
            contexts.get(i).close();
        }
    }

    @Test
    void generatedHistories_lookAsWithTomcatsSessions() {
        long first = Long.getLong("dynamo.seed", new Random().nextLong());
        int histories = 600;
        int requests = 0;
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < histories; i++) {
            List<String> history = history(new Random(first + i));
            List<String> expected = play(history, tomcat);
            List<String> actual = play(history, (first + i) % 3 == 0 ? onJetty : dynamo);
            requests += actual.size();
            for (int n = 0; n < expected.size(); n++) {
                if (!expected.get(n).equals(actual.get(n))) {
                    differences.add("%n-Ddynamo.seed=%d%n%s%nbut Tomcat:%n%s"
                            .formatted(first + i, String.join("\n", actual.subList(0, n + 1)), expected.get(n)));
                    break;
                }
            }
        }
        System.out.printf("%d of %d histories differ (%d requests)%n", differences.size(), histories, requests);
        assertThat(differences).isEmpty();
    }

    /** The generator found this race, but its small sample rarely hits it. */
    @Test
    void streamThatIsFlushedWhileTheContainerSavesANewSession_hasItsCookie() {
        List<String> history = List.of("/stream?before=set:a:1&steps=flush");
        List<String> expected = play(history, tomcat);

        for (int i = 0; i < 500; i++) {
            assertThat(play(history, dynamo)).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // A new id and a logout in one request
                "/text?steps=set:a:1 /text?steps=renew,invalidate,get:a",
                "/text?steps=set:a:1 /text?steps=renew,renew,invalidate",
                "/text?steps=set:a:1 /text?steps=intrude,invalidate,get:a,invalidate",
                "/text?steps=set:a:1 /text?steps=valid,renew,valid,invalidate,valid,set:a:2,valid",
                "/text?steps=set:a:1,timeout::0",
                // A session that begins or changes while the response is written
                "/chunked?steps=write::40000,try:set",
                "/chunked?steps=write::9000,try:set,write::40000",
                "/text?steps=set:a:1 /chunked?steps=write::9000,renew,write::40000",
                "/text?steps=set:a:1 /chunked?steps=invalidate,write::40000,try:set",
                "/empty?steps=set:a:1,finish,set:a:2,meet,meet /text?meet&steps=get:a,set:a:2,meet",
                "/chunked?steps=write::1,include:set",
                "/text?steps=set:a:1 /chunked?steps=write::1,include:renew",
                "/chunked?steps=write::1,include:set,get:a,set:b:1",
                "/text?steps=set:a:1 /chunked?steps=write::1,include:invalidate",
                "/text?steps=set:a:1 /chunked?steps=write::1,invalidate,include:set",
                // A response that Spring Session does not see committed
                "/empty?steps=set:a:1,forward:get",
                "/empty?steps=set:a:1,forward",
                "/empty?steps=forward:set",
                "/empty?steps=set:a:1,invalidate,forward",
                "/text?steps=set:a:1 /empty?steps=renew,forward:get",
                "/empty?steps=set:a:1,sized",
                "/empty?steps=set:a:1,moved",
                "/text?steps=set:a:1 /empty?steps=renew,moved",
                "/empty?steps=set:a:1,formatted",
                // The application's own thread
                "/completed?steps=write::40000,try:set",
                "/completed?steps=set:a:1,add:a:2",
                "/text?steps=set:a:1 /completed?steps=flush,set:b:1,add:a:2",
                "/text?steps=set:a:1 /completed?steps=renew",
                "/text?steps=set:a:1 /completed?steps=invalidate",
                // Listeners
                "/text?steps=forget,set:a:1 /text?steps=set:a:2,renew /text?steps=add:a:3,invalidate,events",
                "/text?steps=forget,set:a:1,remove:a,invalidate,events",
                "/text?steps=forget,buy::1 /text?steps=buy::2 /text?steps=invalidate,events",
                "/text?steps=forget,set:a:1 /login?password=secret&username=al /logout /text?steps=events",
                "/text?steps=forget,bind,count /text?steps=count /text?steps=count,bind /text?steps=unbind,events",
                "/text?steps=forget,bind,count /text?steps=invalidate,events",
                "/callable?steps=bind,count /completed?steps=count /thrown?steps=count /text?steps=count",
                "/text?steps=bind /chunked?steps=count,flush,count /text?steps=count",
                // Other sentences of the API
                "/text?steps=source,set:a:1 /text?steps=source",
                "/text?steps=set-null,remove-null",
                // A session that the application keeps after its request
                "/text?steps=set:a:1 /text?steps=set:a:2 /text?steps=kept-get,kept-set",
                "/text?steps=set:a:1 /text?steps=kept-access",
                "/text?steps=set:a:1 /text?steps=renew /text?steps=forget,kept-invalidate,events,try:kept-get",
            })
    void history_looksAsWithTomcatsSessions(String requests) {
        List<String> history = List.of(requests.split(" "));

        List<String> expected = play(history, tomcat);

        assertThat(play(history, dynamo))
                .isEqualTo(expected)
                .noneMatch(seen -> seen.startsWith("/thrown") != seen.contains("-> 500"));
        assertThat(play(history, onJetty)).as("on Jetty").isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void webSocket_servesItsUser_untilTheSessionEndsAnywhere(boolean isOurs) throws InterruptedException {
        List<Integer> ports = isOurs ? dynamo : tomcat;
        List<Visitor> users = List.of(new Visitor(), new Visitor(), new Visitor());
        List<BrowserSocket> sockets = new ArrayList<>();
        for (Visitor user : users) {
            send(user, ports.getFirst(), "/login?password=secret&username=alice");
            sockets.add(user.openSocket(ports.getFirst()));
            assertThat(sockets.getLast().ask()).isEqualTo("alice");
            send(user, ports.getLast(), "/text?steps=renew");
        }
        System.gc(); // A connection is watched only as long as the container refers to it.

        send(users.get(0), ports.getLast(), "/logout");
        send(users.get(1), ports.getLast(), "/text?steps=seconds::1");
        Thread.sleep(2_100);
        send(users.get(1), ports.getLast(), SHOW); // Tomcat itself looks for expired sessions only once a minute.

        assertThat(sockets.get(0).next()).isEqualTo("closed with 1008");
        assertThat(sockets.get(1).next()).isEqualTo("closed with 1008");
        assertThat(sockets.get(2).ask()).isEqualTo("alice");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void webSocket_getsTheSessionOfItsHandshake(boolean isOurs) throws InterruptedException {
        List<Integer> ports = isOurs ? dynamo : tomcat;
        Visitor user = new Visitor();
        send(user, ports.getLast(), "/login?password=secret&username=alice");
        send(user, ports.getLast(), "/text?steps=set:a:1");

        assertThat(user.openSocket(ports.getFirst()).ask("a")).isEqualTo("[1]");
    }

    @Test
    void login_atAnotherApplicationOfTheCluster_doesNotCount() {
        int office = port(sharingTheNode().properties("spring.application.name=office"));
        Visitor customer = new Visitor();
        send(customer, dynamo.getFirst(), "/login?password=secret&username=alice");

        assertThat(send(customer, office, SHOW)).endsWith("null null[no session]");
        assertThat(send(customer, dynamo.getLast(), SHOW)).contains("alice");
    }

    @Test
    void idleTime_countsFromTheEndOfARequest() {
        Visitor visitor = new Visitor();

        send(visitor, dynamo.get(0), "/text?steps=set:a:1,seconds::3,work::11000"); // takes 3.3 s

        assertThat(send(visitor, dynamo.get(1), "/text?steps=get:a")).endsWith("[[1]]");
    }

    /** The second request overlaps the first. The manual lists this. */
    @Test
    void changeInPlaceAfterTheResponse_waitsForItsHandler() {
        List<String> history = List.of("/empty?steps=set:a:1,finish,add:a:2,meet,meet", "/text?steps=meet,get:a,meet");

        assertThat(play(history, dynamo).get(1)).endsWith("[[1]]");
    }

    private static List<String> history(Random random) {
        List<String> history = new ArrayList<>();
        for (int i = 0; i < REQUESTS_PER_HISTORY; i++) {
            history.add(
                    switch (random.nextInt(20)) {
                        case 0, 1 -> "/login?password=secret&username=" + pick(random, List.of("alice", "bob"));
                        case 2 -> pick(random, List.of("/logout", "/login?password=wrong&username=alice"));
                        case 3, 4, 5, 6 -> SHOW;
                        case 7, 8, 9, 10, 11 -> request(random, pick(random, ASYNCHRONOUS));
                        default -> request(random, pick(random, SYNCHRONOUS));
                    });
        }
        return history;
    }

    private static String request(Random random, String kind) {
        List<String> verbs = new ArrayList<>(List.of("set", "set", "remove", "get", "add", "add", "drop", "timeout"));
        verbs.addAll(List.of("show", "renew", "invalidate"));
        verbs.addAll(BEAN_VERBS);
        String path = "/" + kind + "?";
        if (ASYNCHRONOUS.contains(kind)) {
            path += "before=" + steps(random, verbs, random.nextInt(3)) + "&";
            verbs.addAll(List.of("work", "work", "work"));
        }
        if (kind.equals("future")) { // Spring has no session scope on the application's own threads.
            verbs.removeAll(BEAN_VERBS);
        }
        if (List.of("empty", "chunked", "stream").contains(kind)) {
            verbs.addAll(List.of("flush", "flush", "flush"));
        }
        String steps = steps(random, verbs, 1 + random.nextInt(7));
        // Tomcat, too, fails some requests that invalidate their session while the container's thread still uses it.
        return path + "steps="
                + (ASYNCHRONOUS.contains(kind) ? steps.replace("invalidate", "settle,invalidate") : steps);
    }

    /** Generates steps, and removes the verbs that must not follow them. */
    private static String steps(Random random, List<String> verbs, int count) {
        List<String> steps = new ArrayList<>();
        while (steps.size() < count) {
            String verb = pick(random, verbs);
            steps.add(verb + ":" + pick(random, NAMES) + ":" + pick(random, List.of(-1, 0, 1, 2, 3)));
            if (verb.equals("flush")) { // No cookie can be set from here on.
                verbs.removeAll(List.of("renew", "invalidate"));
            }
        }
        return String.join(",", steps);
    }

    /** Ends by showing the session, both with the current cookie and with the one that was current halfway through. */
    private List<String> play(List<String> history, List<Integer> ports) {
        Visitor visitor = new Visitor();
        Visitor former = visitor;
        List<String> seen = new ArrayList<>();
        for (String path : history) {
            if (seen.size() == history.size() / 2) {
                former = visitor.copy();
            }
            seen.add(send(visitor, ports.get(seen.size() % ports.size()), path));
            // Jetty sends a redirect while its handler goes on, so the next request would overlap.
            if (ports.equals(onJetty) && seen.getLast().contains("-> 30")) {
                assertThat(ScriptedApplication.LATEST_DISPATCH.get()).succeedsWithin(ChildProcess.MAX_WAIT);
            }
        }
        seen.add(send(visitor, ports.get(seen.size() % ports.size()), SHOW));
        seen.add(send(former, ports.get(seen.size() % ports.size()), SHOW));
        return seen;
    }

    private static String send(Visitor visitor, int port, String path) {
        HttpResponse<String> response =
                path.startsWith("/log") ? visitor.post(port, path, "") : visitor.get(port, path);
        return path + " -> " + response.statusCode() + " "
                + (response.statusCode() == 200 ? response.body().strip() : "");
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private int port(SpringApplicationBuilder application) {
        ConfigurableApplicationContext context = application.run();
        contexts.add(context);
        ServletContext container = ((WebApplicationContext) context).getServletContext();
        if (container.getAttribute(ServerContainer.class.getName()) instanceof ServerContainer sockets) {
            assertThatNoException()
                    .isThrownBy(() -> sockets.addEndpoint(
                            ServerEndpointConfig.Builder.create(BrowserSocket.Server.class, "/socket")
                                    .configurator(new BrowserSocket.Handshake())
                                    .build()));
        }
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    private SpringApplicationBuilder sharingTheNode() {
        return instance()
                .initializers(context -> context.getBeanFactory()
                        .registerSingleton("shared", contexts.get(0).getBean(Dynamo.class)));
    }

    private static SpringApplicationBuilder instance() {
        return new SpringApplicationBuilder(ScriptedApplication.class)
                .properties(
                        "server.port=0",
                        "server.address=127.0.0.1",
                        "server.servlet.session.tracking-modes=cookie",
                        "dynamo.request.timeout=10s",
                        "spring.main.banner-mode=off",
                        "logging.level.org.apache.catalina.core=off");
    }
}
