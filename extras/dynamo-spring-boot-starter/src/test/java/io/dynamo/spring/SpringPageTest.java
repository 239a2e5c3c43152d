package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.ConfigException;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Runs the application and the properties that docs/spring.md shows. */
@Tag("deep")
class SpringPageTest {
    @TempDir
    static Path page;

    @BeforeAll
    static void extract() throws IOException {
        Page.extractTo(page);
    }

    @Test
    void game_withoutNodeSettings_servesWithHealthAndMetrics_andFinishesARequestWhileItStops() throws Exception {
        int port = FreePorts.inARow(1);
        Visitor visitor = new Visitor();
        try (URLClassLoader classes = compileGame();
                ConfigurableApplicationContext game = new SpringApplication(
                                new DefaultResourceLoader(classes),
                                classes.loadClass("com.example.Game"),
                                SlowWriter.class)
                        .run(
                                "--server.address=127.0.0.1",
                                "--server.port=" + port,
                                "--management.endpoint.health.show-components=always",
                                "--management.endpoints.web.exposure.include=health,metrics")) {
            assertThat(visitor.post(port, "/players/alice/reward", "").body()).isEqualTo("{\"coins\":5}");
            assertThat(visitor.get(port, "/actuator/health/readiness").statusCode())
                    .isEqualTo(200);
            assertThat(visitor.get(port, "/actuator/health").body()).contains("\"dynamo\":{\"status\":\"UP\"}");
            assertThat(visitor.get(port, "/actuator/health/liveness").body())
                    .contains("UP")
                    .doesNotContain("dynamo");
            assertThat(visitor.get(port, "/actuator/metrics/dynamo.writes").body())
                    .contains("\"COUNT\",\"value\":1.0");

            SlowWriter writer = game.getBean(SlowWriter.class);
            CompletableFuture<HttpResponse<String>> running = visitor.begin(port, "/slow");
            assertThat(writer.begun).succeedsWithin(ChildProcess.MAX_WAIT);
            new Thread(game::close).start();
            ChildProcess.patiently("the web server drains").until(() -> !accepts(port));
            writer.released.complete(null);

            assertThat(running.join().body()).isEqualTo("written");
        }
    }

    @Test
    void memberAndClient_ofThePage_shareTheirData() {
        int port = FreePorts.inARow(1);
        try (ConfigurableApplicationContext member = start(
                        config("member.yml"),
                        "--INSTANCE=127.0.0.1",
                        "--dynamo.cluster.seeds=",
                        "--dynamo.transport.type=grpc",
                        "--dynamo.transport.grpc.port=" + port,
                        "--dynamo.storage.rocksdb.path=" + page.resolve("data"));
                ConfigurableApplicationContext client =
                        start(config("client.yml"), "--dynamo.client.seeds=127.0.0.1:" + port)) {
            names(client.getBean(DynamoClient.class)).put("alice", "Alice");

            assertThat(names(member.getBean(DynamoNode.class)).get("alice").value())
                    .contains("Alice");
        }
    }

    @Test
    void member_inATestProfile_needsTheInProcessTransport() {
        String[] profile = {
            config("member.yml"), "--INSTANCE=game-0", "--dynamo.cluster.seeds=", "--dynamo.storage.engine=memory"
        };
        assertThatThrownBy(() -> start(profile).close()).hasStackTraceContaining("set transport.type = in-process");

        try (ConfigurableApplicationContext member =
                start(profile[0], profile[1], profile[2], profile[3], "--dynamo.transport.type=in-process")) {
            assertThat(member.getBean(DynamoNode.class).health().ready()).isTrue();
        }
    }

    @Test
    void wrongProperties_evenWithLazyBeans_stopTheStart_andAreAllShownWithTheirPlaces() throws IOException {
        PrintStream console = System.out;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        try {
            assertThatThrownBy(() -> start("--spring.config.name=typo", "--spring.main.lazy-initialization=true"))
                    .hasRootCauseInstanceOf(ConfigException.class);
        } finally {
            System.setOut(console);
        }

        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("APPLICATION FAILED TO START")
                .contains(Files.readString(page.resolve("typo.txt")))
                .contains("cluster.ready-timeout = soon (class path resource [typo.yml] - 3:25); allowed: a duration");
    }

    @RestController
    static class SlowWriter {
        final CompletableFuture<Void> begun = new CompletableFuture<>();
        final CompletableFuture<Void> released = new CompletableFuture<>();
        private final Store<String> names;

        SlowWriter(Dynamo dynamo) {
            names = names(dynamo);
        }

        @GetMapping("/slow")
        String write() {
            begun.complete(null);
            released.join();
            names.put("alice", "Alice");
            return "written";
        }
    }

    /** Compiles the application as Spring Boot's parent does. Its reader has not added Spring Security yet. */
    private static URLClassLoader compileGame() throws IOException {
        String source = page.resolve("Game.java").toString();
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-parameters", "-proc:none", "-d", page.toString(), source))
                .isZero();
        return new URLClassLoader(
                new URL[] {page.toUri().toURL()}, new FilteredClassLoader("org.springframework.security"));
    }

    private static ConfigurableApplicationContext start(String... arguments) {
        SpringApplication application = new SpringApplication(DynamoAutoConfiguration.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        return application.run(arguments);
    }

    private static String config(String file) {
        return "--spring.config.location=" + page.resolve(file).toUri();
    }

    private static Store<String> names(Dynamo dynamo) {
        return dynamo.store("names", Codec.utf8(), Reconciler.lastWriteWins());
    }

    private static boolean accepts(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }
}
