package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Id;
import io.dynamo.json.Json;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.testsupport.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three servers from the commit in {@code .ci/baseline} to this build, and rolls one back, as
 * docs/deploying.md describes it. A load from this build's client runs throughout. After each step, the old client and
 * the new one each make all {@link PublicCalls}. A second test upgrades from an older protocol, as the README of the
 * manifests describes it.
 */
@Tag("nightly")
@Timeout(900)
class UpgradeIT {

    private static final Path ROOT = Path.of("..", "..").toAbsolutePath();
    private static final Path OLD = ROOT.resolve("target/baseline/extras/dynamo-server/target/dynamo.jar");
    private static final String OLDER_PROTOCOL = "36eb4ef6";
    private static final String[] IDS = {"a", "b", "c"};
    private static final String GROUP = "{team}";
    private static final String KEY = GROUP + "board";

    record Task(@Id int id, @Sum int votes) {}

    record Board(List<Task> tasks) {
        Board with(Task task) {
            return new Board(Stream.concat(tasks.stream(), Stream.of(task)).toList());
        }
    }

    private final Map<String, Optional<Board>> lastSeenByWatch = new ConcurrentHashMap<>();
    private Board acknowledged = new Board(List.of());
    private Records<Board> boards;
    private Store<String> notes;
    private Processes cluster;
    private int rounds;

    @TempDir
    private Path directory;

    private void startOn(Path jar) {
        cluster = new Processes(directory, "request.timeout=10s");
        Stream.of(IDS).forEach(id -> cluster.install(id, jar));
        cluster.bootstrap(IDS);
    }

    @AfterEach
    void stop() {
        Optional.ofNullable(cluster).ifPresent(Processes::close);
    }

    @Test
    void servers_upgradedOneByOneAndOneRolledBack_keepServing_andLoseNothing() {
        run(List.of(ROOT.resolve(".ci/build-baseline").toString()));
        startOn(OLD);
        DynamoConfig config = DynamoConfig.of(Map.of("client.seeds", cluster.address("a"), "client.timeout", "10s"));
        try (DynamoClient client = DynamoClient.connect(config);
                CartLoad adds = new CartLoad(cluster, "upgrade", Duration.ofMillis(50));
                MixedLoad mixed = new MixedLoad(client)) {
            notes = client.store("notes", Codec.utf8(), Reconciler.lastWriteWins());
            boards = Records.open(client, "boards", acknowledged);
            boards.watch(KEY, board -> lastSeenByWatch.put("key", board));
            boards.watchGroup(GROUP, (key, board) -> lastSeenByWatch.put("group", board));
            adds.through(IDS);
            adds.awaitMoreThrough(IDS);
            oldCommand("a", "wait-ready");
            makeAllCalls(DynamoJar.JAR, "a");

            for (String id : IDS) {
                deploy(id, DynamoJar.JAR, adds);
            }
            appendAndAwaitWatches();
            deploy("a", OLD, adds);

            adds.stop();
            adds.assertNothingIsLost();
            adds.assertRefusedAtMost(0);
            mixed.assertAllWasRight();
            System.out.println(acknowledged.tasks().size() + " appends to a list");
        }
    }

    @Test
    void newProtocol_canBeUndoneAfterAStalledRollout_andIsReachedByTheStepsOfTheReadme() throws IOException {
        run(List.of(ROOT.resolve(".ci/build-baseline").toString(), OLDER_PROTOCOL));
        Path older = ROOT.resolve("target/baseline-" + OLDER_PROTOCOL + "/extras/dynamo-server/target/dynamo.jar");
        startOn(older);
        command(older, "a", "put", "notes", "first", "one");

        // A rollout replaces the last pod first, and then waits for it.
        cluster.stop("c");
        cluster.install("c", DynamoJar.JAR);
        cluster.launch("c").awaitOutput("keeps the format of an earlier release");
        IntStream.range(0, 5).forEach(i -> command(older, "a", "put", "notes", "stalled-" + i, "two"));
        cluster.stop("c");
        cluster.install("c", older);
        cluster.start("c");
        command(older, "c", "wait-ready");

        String readme = Files.readString(Path.of("deploy", "README.md")).replace("\r", "");
        String section = readme.substring(readme.indexOf("### Upgrade to a new protocol"));
        section.split("```(sh)?\n", -1)[1].lines().forEach(this::kubectl);

        assertThat(command(DynamoJar.JAR, "c", "scan", "notes").lines())
                .hasSize(6)
                .contains("first\tone");
        command(DynamoJar.JAR, "c", "put", "notes", "last", "three");
        cluster.stop("c");
        cluster.install("c", older);
        cluster.launch("c").awaitOutput("written by a newer release");
    }

    /** Does to the processes what a command does to the pods. */
    private void kubectl(String command) {
        switch (command.replace(" --timeout 10m", "")) {
            case "kubectl scale statefulset/dynamo --replicas 0" ->
                Stream.of(IDS).forEach(cluster::stop);
            case "kubectl wait pod --selector app=dynamo --for delete" ->
                assertThat(cluster.running()).isEmpty();
            case "kubectl apply -k production" -> {
                Stream.of(IDS).forEach(id -> cluster.install(id, DynamoJar.JAR));
                Stream.of(IDS).forEach(cluster::launch);
            }
            case "kubectl rollout status statefulset/dynamo" -> Stream.of(IDS).forEach(cluster::awaitServing);
            case "kubectl exec dynamo-0 -- dynamo wait-ready" -> command(DynamoJar.JAR, "a", "wait-ready");
            default -> fail("this test cannot follow: " + command);
        }
    }

    /** Restarts a node with another build, and checks that each client reads what the other has written. */
    private void deploy(String id, Path jar, CartLoad adds) {
        String step = id + (jar.equals(OLD) ? " is rolled back" : " is upgraded");
        // Batches and large values have messages of their own.
        List<String> keys = IntStream.range(0, 20).mapToObj(i -> "large-" + i).toList();
        String large = step.repeat(3_000);
        notes.putAll(keys.stream().map(key -> Map.entry(key, large)));

        appendDuring(() -> {
            cluster.stop(id);
            cluster.install(id, jar);
            cluster.start(id);
            oldCommand(id, "wait-ready");
        });
        adds.awaitMoreThrough(IDS);
        adds.awaitNothingIsLost(step);
        keys.forEach(key -> assertThat(notes.get(key, Option.r(3)).value()).contains(large));
        appendAndAwaitWatches();

        byte[] printed = oldCommand(id, "get", "boards", KEY).getBytes(StandardCharsets.UTF_8);
        assertThat(Json.codec(Board.class).decode(printed)).isEqualTo(acknowledged);
        oldCommand(id, "put", "notes", "step", step);
        assertThat(notes.get("step").value()).contains(step);

        makeAllCalls(OLD, id);
        makeAllCalls(DynamoJar.JAR, id);
    }

    /** Runs the next round of {@link PublicCalls} with the libraries of a build. */
    private void makeAllCalls(Path jar, String seed) {
        String classPath =
                jar + File.pathSeparator + Path.of("target", "test-classes").toAbsolutePath();
        String round = Integer.toString(++rounds);
        run(ChildProcess.java(List.of("-cp", classPath, PublicCalls.class.getName(), cluster.address(seed), round)));
    }

    private void appendDuring(Runnable restart) {
        CompletableFuture<Void> restarted = CompletableFuture.runAsync(restart);
        try {
            do {
                Task task = nextTask();
                acknowledged = acknowledged.with(task);
                assertThat(boards.update(KEY, board -> board.with(task))).isEqualTo(acknowledged);
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            } while (!restarted.isDone());
        } finally {
            restarted.join();
        }
    }

    private void appendAndAwaitWatches() {
        Task task = nextTask();
        boards.update(KEY, board -> board.with(task));
        acknowledged = acknowledged.with(task);
        assertThat(boards.get(KEY, Option.r(3))).contains(acknowledged);
        patiently("the watches")
                .untilAsserted(
                        () -> assertThat(lastSeenByWatch.values()).hasSize(2).containsOnly(Optional.of(acknowledged)));
    }

    private Task nextTask() {
        return new Task(acknowledged.tasks().size(), 1);
    }

    private String oldCommand(String seed, String... arguments) {
        return command(OLD, seed, arguments);
    }

    private String command(Path jar, String seed, String... arguments) {
        return run(DynamoJar.command(
                jar, List.of("client.seeds=" + cluster.address(seed), "client.timeout=10s"), arguments));
    }

    private String run(List<String> command) {
        try (ChildProcess process = new ChildProcess(directory, command)) {
            assertThat(process.exitCode(Duration.ofMinutes(15)))
                    .as(process::output)
                    .isZero();
            return process.output();
        }
    }
}
