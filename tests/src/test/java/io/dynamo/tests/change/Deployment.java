package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.testkit.internal.VirtualHosts;
import io.dynamo.tests.scripted.TestEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Runs nodes as an operator does: each from its configuration, on a port and an engine that a test chooses. */
final class Deployment {

    static final int PARTITIONS = 8;

    private static final Duration LIMIT = Duration.ofMinutes(2);

    final Map<String, TestEngine> engines = new TreeMap<>();
    final Map<String, Integer> ports = new TreeMap<>();
    final List<String> written = new ArrayList<>();
    final boolean isInMemory;
    private final Map<String, CompletableFuture<DynamoNode>> nodes = new TreeMap<>();
    private final VirtualHosts hosts;
    private final String name;
    private int[] seeds = {};

    /** The name begins the keys that it writes. The nodes of all deployments have the same {@code cluster.name}. */
    Deployment(VirtualHosts hosts, String name, boolean isInMemory) {
        this.hosts = hosts;
        this.name = name;
        this.isInMemory = isInMemory;
    }

    /** Sets the seeds of the nodes that start from now on. */
    Deployment seeds(int... seedPorts) {
        seeds = seedPorts;
        return this;
    }

    CompletableFuture<DynamoNode> start(String id, int port, String... settings) {
        DynamoConfig config = DynamoConfig.empty().with("node.id", id).with("cluster.partitions", PARTITIONS);
        for (int i = 0; i < seeds.length; i++) {
            config = config.with("cluster.seeds." + i, "virtual:" + seeds[i]);
        }
        for (int i = 0; i < settings.length; i += 2) {
            config = config.with(settings[i], settings[i + 1]);
        }
        TestEngine engine = engines.computeIfAbsent(id, any -> new TestEngine());
        engine.isInMemory = isInMemory;
        ports.put(id, port);
        nodes.put(id, hosts.start(config, port, engine));
        return nodes.get(id);
    }

    /** Starts nodes a, b, … on ports in a row, and waits until they are ready. */
    void startAll(int count, int firstPort) {
        IntStream.range(0, count).forEach(i -> start(Character.toString('a' + i), firstPort + i));
        awaitReady();
    }

    void stop(String... ids) {
        for (String id : ids) {
            hosts.stop(ports.get(id));
            nodes.remove(id);
            if (isInMemory) {
                engines.remove(id);
            }
        }
    }

    List<String> running() {
        return List.copyOf(nodes.keySet());
    }

    /** Returns the running nodes that have found their cluster. */
    List<String> open() {
        return running().stream().filter(id -> nodes.get(id).isDone()).toList();
    }

    DynamoNode node(String id) {
        return hosts.await(nodes.get(id));
    }

    boolean isReady(String id) {
        return nodes.get(id).isDone() && node(id).health().ready();
    }

    /** Waits until a restored node is ready or has stopped, and returns whether it has refused its snapshot. */
    boolean refusesItsSnapshot(String id) {
        await(() -> isReady(id) || !node(id).health().live());
        return node(id).health().problem().contains("storage.accept-snapshot");
    }

    void run(Duration duration) {
        hosts.runTo(hosts.now().plus(duration));
    }

    /** Waits until the running nodes are ready, and are all the members. */
    void awaitReady() {
        await(() -> running().stream().allMatch(id -> isReady(id) && members(id).equals(running())));
    }

    private void await(BooleanSupplier condition) {
        Duration end = hosts.now().plus(LIMIT);
        while (!condition.getAsBoolean()) {
            assertThat(hosts.now()).as(this::problems).isLessThan(end);
            run(Duration.ofMillis(100));
        }
    }

    private String problems() {
        return running().stream()
                .map(id -> nodes.get(id).isDone() ? node(id).health() + " of " + members(id) : id + " is not open")
                .toList()
                .toString();
    }

    List<String> members(String id) {
        return node(id).admin().members().members().stream()
                .map(member -> member.id())
                .toList();
    }

    AsyncStore<String> notes(String id) {
        return node(id).store("notes", Codec.utf8(), Reconciler.siblings()).async();
    }

    /** Writes new keys to all their primaries. */
    void write(String through, int keys) {
        Option all = Option.w(Math.min(3, members(through).size()));
        for (int i = 0; i < keys; i++) {
            String key = name + written.size();
            hosts.await(notes(through).put(key, "value", Context.none(), all));
            written.add(key);
        }
    }

    /** Returns those of the keys that a read through a node finds. */
    List<String> found(String through, List<String> keys, Option... options) {
        return keys.stream()
                .filter(key ->
                        hosts.await(notes(through).get(key, options)).value().isPresent())
                .toList();
    }

    void assertWhole() {
        awaitReady();
        running()
                .forEach(id ->
                        assertThat(found(id, written)).as("keys through %s", id).isEqualTo(written));
    }

    /** Ends a node without warning. Its disk keeps what it has acknowledged. */
    void kill(String id) {
        hosts.kill(ports.get(id));
        nodes.remove(id);
    }
}
