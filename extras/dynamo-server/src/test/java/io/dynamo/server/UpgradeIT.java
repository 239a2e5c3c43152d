package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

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
import java.nio.charset.StandardCharsets;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three servers from the commit in {@code .ci/baseline} to this build, and rolls one back, as
 * docs/deploying.md describes it. A load from this build's client runs throughout. After each step, the old client and
 * the new one each make all {@link PublicCalls}.
 */
@Tag("nightly")
@Timeout(900)
class UpgradeIT {

    private static final Path ROOT = Path.of("..", "..").toAbsolutePath();
    private static final Path OLD = ROOT.resolve("target/baseline/extras/dynamo-server/target/dynamo.jar");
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

    @BeforeEach
    void startTheBaseline() {
        run(List.of(ROOT.resolve(".ci/build-baseline").toString()));
        cluster = new Processes(directory, "request.timeout=10s");
        Stream.of(IDS).forEach(id -> cluster.install(id, OLD));
        cluster.bootstrap(IDS);
    }

    @AfterEach
    void stop() {
        Optional.ofNullable(cluster).ifPresent(Processes::close);
    }

    @Test
    void servers_upgradedOneByOneAndOneRolledBack_keepServing_andLoseNothing() {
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
        return run(DynamoJar.command(
                OLD, List.of("client.seeds=" + cluster.address(seed), "client.timeout=10s"), arguments));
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
