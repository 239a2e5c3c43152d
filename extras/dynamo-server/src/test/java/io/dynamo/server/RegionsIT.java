package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.client.proto.HealthResponse;
import io.dynamo.json.Counters;
import io.dynamo.testsupport.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs two regions of three processes with a client in each, and prints the figures of the scorecard. Each region has
 * a hosts file in which the name of the other one leads to a {@link DelayedLink}. {@code -Dregions.millis} sets the round trip.
 */
@Tag("nightly")
@EnabledOnOs(OS.LINUX)
class RegionsIT implements Machines {

    private static final String[] EU = {"eu1", "eu2", "eu3"};
    private static final String[] US = {"us1", "us2", "us3"};
    private static final String[] ALL = {"eu1", "eu2", "eu3", "us1", "us2", "us3"};
    private static final int WARM_UP_ROUNDS = 100;
    private static final int ROUNDS = 300;
    private static final int BULK_KEYS = 5_000;
    private static final int VALUE_BYTES = 1_000;

    private final DelayedLink link = new DelayedLink(Duration.ofMillis(Long.getLong("regions.millis", 80)));
    private final List<ChildProcess> programs = new ArrayList<>();
    private Path directory;
    private Processes cluster;

    @Override
    public List<String> launcher(String name) {
        String zone = name.substring(0, 2);
        return List.of(
                "env",
                "JDK_JAVA_OPTIONS=-Djdk.net.hosts.file=" + zone + ".hosts",
                "DYNAMO_NODE_ZONE=" + zone,
                "DYNAMO_CLIENT_ZONE=" + zone);
    }

    @Override
    public String host(String name) {
        return name.substring(0, 2) + ".test";
    }

    @Override
    public String hostForTest(String name) {
        return DelayedLink.NEAR;
    }

    @AfterEach
    void close() throws IOException {
        ChildProcess.kill(programs);
        cluster.close();
        link.close();
    }

    @Test
    void clients_useTheirRegion_leaveItWhenItDies_andReturn(@TempDir Path temporary) throws IOException {
        bootstrap(temporary);
        ChildProcess eu = client("eu", "rounds");
        ChildProcess us = client("us", "rounds");
        printLatencies("eu", awaitRoundsIn("eu", eu, WARM_UP_ROUNDS, ROUNDS));
        printLatencies("us", awaitRoundsIn("us", us, WARM_UP_ROUNDS, ROUNDS));

        cluster.stop("us2");
        cluster.start("us2");
        print("ready %.1f s after a restarted node serves", secondsUntilReady());

        // A region that loses power or its network closes no connection.
        Stream.of(EU).forEach(id -> cluster.process(id).signal("STOP"));
        printLatencies("eu, served by us", awaitNextRoundsIn("us", eu));
        patiently("the status").until(this::status, text -> text.contains("Zone eu is unreachable: eu1, eu2 and eu3"));
        print("failed so far: %s in eu, %s in us", failures(eu), failures(us));

        client("us", "load").awaitOutput(Client.DONE);
        repair();
        awaitNextRoundsIn("eu", eu);

        cluster.kill(US);
        awaitNextRoundsIn("eu", us);
        client("eu", "check").awaitOutput(Client.DONE);
        print("failed in all: %s in eu, %s in us", failures(eu), failures(us));
    }

    private String status() {
        ChildProcess status = run("us", DynamoJar.command(List.of(), "--connect", cluster.address("us1"), "status"));
        status.exitCode();
        return status.output();
    }

    private void bootstrap(Path temporary) throws IOException {
        directory = temporary;
        cluster = new Processes(directory, this, "quorum.n=6", "quorum.r=2", "quorum.w=2");
        Files.write(
                directory.resolve("eu.hosts"), List.of(DelayedLink.NEAR + " eu.test", DelayedLink.FAR + " us.test"));
        Files.write(
                directory.resolve("us.hosts"), List.of(DelayedLink.NEAR + " us.test", DelayedLink.FAR + " eu.test"));
        for (String id : ALL) {
            link.forward(cluster.port(id));
        }
        cluster.bootstrap(ALL);
        secondsUntilReady();
    }

    /** Wakes eu, and times the repair until all nodes are ready. */
    private void repair() {
        long before = link.bytes();
        Stream.of(EU).forEach(id -> cluster.process(id).signal("CONT"));
        double seconds = secondsUntilReady();
        double megabytes = (link.bytes() - before) / 1e6;
        print(
                "repair: %.1f s, %.0f keys/s, %.0f MB on the link, %.1f MB/s",
                seconds, BULK_KEYS / seconds, megabytes, megabytes / seconds);
    }

    private double secondsUntilReady() {
        long startNanos = System.nanoTime();
        Stream.of(ALL).forEach(id -> cluster.client(id).awaitHealth(HealthResponse::getReady));
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private ChildProcess client(String zone, String task) {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        String seeds = cluster.address("eu1") + "," + cluster.address("us1");
        return run(zone, ChildProcess.java(List.of("-cp", classPath, Client.class.getName(), seeds, task)));
    }

    private ChildProcess run(String zone, List<String> command) {
        ChildProcess program = new ChildProcess(
                directory,
                Stream.concat(launcher(zone).stream(), command.stream()).toList());
        programs.add(program);
        return program;
    }

    private static List<String[]> awaitNextRoundsIn(String zone, ChildProcess client) {
        return awaitRoundsIn(zone, client, rounds(client).count(), 20);
    }

    /** Skips some rounds of a client, and returns those from the first that a zone has served. It must serve nearly all. */
    private static List<String[]> awaitRoundsIn(String zone, ChildProcess client, long before, int count) {
        List<String[]> rounds = List.of();
        // The limit applies to progress, because the rate of rounds depends on the machine.
        while (rounds.size() < count) {
            int enough = Math.min(count, rounds.size() + 20);
            rounds = patiently(enough + " rounds in " + zone)
                    .pollInterval(Duration.ofMillis(500))
                    .until(
                            () -> rounds(client)
                                    .skip(before)
                                    .dropWhile(round -> !round[1].startsWith(zone))
                                    .limit(count)
                                    .toList(),
                            found -> found.size() >= enough);
        }
        // A node that stalls on a busy machine sends a request to the other zone.
        assertThat(rounds).filteredOn(round -> !round[1].startsWith(zone)).hasSizeLessThanOrEqualTo(count / 5);
        return rounds;
    }

    private static Stream<String[]> rounds(ChildProcess client) {
        return client.output()
                .lines()
                .filter(line -> line.startsWith("round ") && line.endsWith(" ns"))
                .map(line -> line.split(" "));
    }

    private static List<String> failures(ChildProcess client) {
        return client.output()
                .lines()
                .filter(line -> line.startsWith("failed "))
                .toList();
    }

    private static void printLatencies(String client, List<String[]> rounds) {
        List<String> calls = List.of("get", "put", "update");
        for (String call : calls) {
            double[] millis = rounds.stream()
                    .mapToDouble(round -> Long.parseLong(round[2 + calls.indexOf(call)]) / 1e6)
                    .sorted()
                    .toArray();
            print(
                    "%s from %s: p50 %.1f ms, p99 %.1f ms",
                    call, client, millis[millis.length / 2], millis[(millis.length * 99 - 1) / 100]);
        }
    }

    private static void print(String format, Object... values) {
        System.out.println("regions: " + String.format(Locale.ROOT, format, values));
    }

    /** A client in a process of its own, because a JVM has one hosts file. It reads its zone as the commands do. */
    static final class Client {
        static final String DONE = "all keys are there";

        public static void main(String[] arguments) throws InterruptedException {
            DynamoConfig config =
                    Settings.withOverrides(DynamoConfig.empty()).forClient().with("client.seeds", arguments[0]);
            try (DynamoClient client = DynamoClient.connect(config)) {
                Store<byte[]> values = client.store("values", Codec.bytes(), Reconciler.siblings());
                List<String> keys =
                        IntStream.range(0, BULK_KEYS).mapToObj(i -> "bulk" + i).toList();
                switch (arguments[1]) {
                    case "load" -> values.putAll(keys.stream().map(key -> Map.entry(key, value(key))));
                    case "check" ->
                        assertThat(values.getAll(keys).reads())
                                .hasSize(BULK_KEYS)
                                .allSatisfy((key, read) ->
                                        assertThat(read.siblings()).containsOnly(value(key)));
                    default -> rounds(values, Counters.open(client, "counters"));
                }
                System.out.println(DONE);
            }
        }

        private static byte[] value(String key) {
            byte[] value = new byte[VALUE_BYTES];
            new Random(key.hashCode()).nextBytes(value);
            return value;
        }

        /** Prints the coordinator of each put, and the times of a get, that put and an update. Both clients use the same keys. */
        private static void rounds(Store<byte[]> values, Counters counters) throws InterruptedException {
            for (int round = 0; round < 20_000; round++) {
                String key = "key" + round % 100;
                try {
                    long start = System.nanoTime();
                    ReadResult<byte[]> read = values.get(key);
                    long got = System.nanoTime();
                    String coordinator =
                            values.put(key, value(key), read.context()).coordinator();
                    long put = System.nanoTime();
                    counters.add(key, 1);
                    System.out.println(String.format(
                            Locale.ROOT,
                            "round %s %d %d %d ns",
                            coordinator,
                            got - start,
                            put - got,
                            System.nanoTime() - put));
                } catch (DynamoException e) {
                    System.out.println("failed " + e);
                }
                TimeUnit.MILLISECONDS.sleep(25);
            }
        }
    }
}
