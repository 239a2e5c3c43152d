package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.client.DynamoClient;
import io.dynamo.server.FaultyMachine.Fault;
import io.dynamo.testsupport.FreePorts;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Tests over gRPC that one faulty node is invisible to applications: calls succeed, each read sees the last
 * acknowledged write, clients stay {@code serving}, and {@code dynamo status} works. All timeouts and quorums have
 * their defaults. Each combination has its own cluster, and several run at once, because they mostly wait.
 * {@code -Dsick.only=REGEX} selects combinations by name.
 */
@Tag("nightly")
class SickNodeIT {

    private static final String SICK = "c";
    private static final int CLUSTERS_AT_ONCE = 7;
    private static final int KEYS = 8;
    /** Long enough for the members to drop their links to the sick node. */
    private static final Duration FAULT = Duration.ofSeconds(6);

    private static final Duration AFTERMATH = Duration.ofSeconds(2);

    private enum State {
        THREE_NODES,
        FIVE_NODES,
        JOIN,
        LEAVE,
        /** Removes the sick node itself, which never returns. Another dead member would be a second fault. */
        REMOVE,
        REPLACE_BEFORE_START,
        REPLACE,
        CHANGE_OF_N,
        /** The drop begins during the fault, which keeps the sick node from finishing it. */
        DROP;

        boolean movesData() {
            return this != THREE_NODES && this != FIVE_NODES && this != DROP;
        }
    }

    private final ExecutorService clusters = Executors.newFixedThreadPool(CLUSTERS_AT_ONCE);
    private final ExecutorService callers = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        clusters.shutdownNow();
        callers.shutdownNow();
        FaultyMachine.discardAll();
    }

    @TestFactory
    List<DynamicTest> oneFaultyNode_inAnyState_isInvisible() {
        // Loading the classes takes longer than the default timeouts allow.
        try (CommandLineCluster warmUp = CommandLineCluster.open(3, DynamoConfig.empty())) {
            List.of("put notes k v", "get notes k", "status").forEach(warmUp::run);
        }
        List<DynamicTest> tests = new ArrayList<>();
        for (State state : State.values()) {
            for (Fault fault : Fault.values()) {
                String name = state + "-" + fault;
                boolean isTried = state != State.REMOVE
                        || fault == Fault.CRASH
                        || fault == Fault.FREEZE
                        || fault == Fault.ISOLATED;
                if (isTried && name.matches(System.getProperty("sick.only", ".*"))) {
                    Future<?> run = clusters.submit(() -> run(name, state, fault));
                    tests.add(DynamicTest.dynamicTest(name, () -> run.get(3, TimeUnit.MINUTES)));
                }
            }
        }
        return tests;
    }

    private void run(String name, State state, Fault fault) {
        int port = FreePorts.inARow(6);
        String seeds = "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(port, port + 1, port + 2);
        try (LocalCluster cluster = DynamoNode.local(state == State.THREE_NODES ? 3 : 5, config(name, state, port));
                DynamoClient old = DynamoClient.connect(seeds)) {
            DynamoNode healthy = cluster.node("a");
            Application viaOld = new Application("old");
            Application viaNew = new Application("new");
            Application viaNode = new Application("node");
            viaOld.call(old);
            old.store("listed", Codec.utf8(), Reconciler.siblings()).put("key", "value");
            enter(state, cluster);
            CompletableFuture<Void> end = new CompletableFuture<>();
            List<CompletableFuture<Integer>> rounds = List.of(
                    repeat(end, 100, () -> viaOld.call(old)),
                    repeat(end, 100, () -> viaNode.call(healthy)),
                    repeat(end, 700, () -> viaNew.connectAndCall(seeds)),
                    repeat(end, 150, () -> checkScans(old)),
                    repeat(end, 1_500, () -> checkStatus(seeds)));
            FaultyMachine machine = FaultyMachine.of(name, SICK);
            try {
                suffer(cluster, machine, state, fault);
                end.complete(null);
                System.out.println(name + ": rounds of the old client, a node, new clients, scans and status: "
                        + rounds.stream().map(CompletableFuture::join).toList());
            } finally {
                end.complete(null);
                machine.heal();
            }
            assertThat(healthy.admin().members().phase() != Phase.STABLE)
                    .as("is unfinished")
                    .isEqualTo(state.movesData());
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(name + ": " + e.getMessage(), e);
        }
    }

    private static DynamoConfig config(String name, State state, int port) {
        DynamoConfig config = DynamoConfig.empty()
                .with("cluster.name", name)
                .with("cluster.partitions", 32)
                .with("transport.type", "faulty")
                .with("transport.faulty.port", port)
                .with("storage.engine", "faulty")
                .with("storage.faulty.path", name);
        // The low rate stands for a large data set, and holds the change open.
        return state.movesData() ? config.with("anti-entropy.rate", "1KiB") : config;
    }

    private static void enter(State state, LocalCluster cluster) {
        DynamoNode node = cluster.node("a");
        Store<String> ballast = node.store("ballast", Codec.utf8(), Reconciler.siblings());
        for (int i = 0; i < (state.movesData() ? 50 : 1); i++) {
            ballast.put("key-" + i, "x".repeat(30_000));
        }
        switch (state) {
            case JOIN -> cluster.add();
            case LEAVE -> begin(node, MembershipChange.leave("e"));
            case REPLACE_BEFORE_START -> begin(node, MembershipChange.replace("e", "f"));
            case REPLACE -> {
                begin(node, MembershipChange.replace("e", "f"));
                cluster.add();
            }
            case CHANGE_OF_N -> begin(node, new StoreQuorum("", 4, 2, 3));
            default -> {}
        }
    }

    private static void begin(DynamoNode node, ClusterChange change) {
        CompletableFuture<?> done = node.admin().change(change).toCompletableFuture();
        patiently("the start of " + change)
                .until(() -> done.isDone() || node.admin().members().phase() != Phase.STABLE);
        assertThat(done).isNotDone();
    }

    private static void suffer(LocalCluster cluster, FaultyMachine machine, State state, Fault fault) {
        CompletableFuture<?> drop = CompletableFuture.completedFuture(null);
        machine.inject(fault);
        if (fault == Fault.CRASH) {
            cluster.kill(SICK);
        }
        if (state == State.DROP) {
            drop = cluster.node("a")
                    .admin()
                    .change(StoreDrop.of("ballast").forced())
                    .toCompletableFuture();
        } else if (state == State.REMOVE) {
            patiently("the sick node to be down")
                    .until(() -> cluster.nodes().stream()
                            .noneMatch(node -> node.health().missing().isEmpty()
                                    && !node.id().equals(SICK)));
            begin(cluster.node("a"), MembershipChange.remove(SICK));
        }
        pause(new CompletableFuture<>(), FAULT.toMillis());
        if (state == State.REMOVE) {
            return;
        }
        machine.heal();
        // A restart waits until the node is ready, which it is not while data moves.
        if (fault == Fault.CRASH && !state.movesData()) {
            cluster.restart(SICK);
        }
        pause(new CompletableFuture<>(), AFTERMATH.toMillis());
        assertThat(drop).succeedsWithin(Duration.ofMinutes(1));
    }

    private static void pause(CompletableFuture<Void> end, long millis) {
        end.copy().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS).join();
    }

    /** Repeats a check until the end or its first failure, and counts the rounds. */
    private CompletableFuture<Integer> repeat(CompletableFuture<Void> end, long pauseMillis, Runnable check) {
        return CompletableFuture.supplyAsync(
                () -> {
                    int rounds = 0;
                    do {
                        check.run();
                        rounds++;
                        pause(end, pauseMillis);
                    } while (!end.isDone());
                    return rounds;
                },
                callers);
    }

    private static void checkScans(Dynamo dynamo) {
        Store<String> listed = dynamo.store("listed", Codec.utf8(), Reconciler.siblings());
        assertThat(listed.keys()).containsExactly("key");
        assertThat(listed.scan("")).hasSize(1);
    }

    private static void checkStatus(String seeds) {
        CommandLineCluster.Run status =
                CommandLineCluster.dynamo("--connect " + seeds + " status", new ByteArrayOutputStream());
        assertThat(status.err()).as("errors of dynamo status").isEmpty();
        assertThat(status.out()).contains("\nNODE ", "\na ", "\nb ");
    }

    /** Reads, writes and deletes keys that no other caller uses, and remembers what they must hold. */
    private static final class Application {
        private final String name;
        private final Map<String, String> acknowledged = new HashMap<>();
        private int round;

        Application(String name) {
            this.name = name;
        }

        void connectAndCall(String seeds) {
            try (DynamoClient client = DynamoClient.connect(seeds)) {
                call(client);
            }
        }

        void call(Dynamo dynamo) {
            Store<String> notes = dynamo.store("notes", Codec.utf8(), Reconciler.siblings());
            String key = name + "-" + round++ % KEYS;
            checkRead(notes, key);
            if (round % 5 == 0) {
                notes.delete(key);
                acknowledged.remove(key);
            } else {
                notes.put(key, "v" + round);
                acknowledged.put(key, "v" + round);
            }
            checkRead(notes, key);
            assertThat(dynamo.health())
                    .as(name)
                    .matches(health -> health.live() && health.serving() && health.recovered());
        }

        private void checkRead(Store<String> notes, String key) {
            assertThat(notes.get(key).value())
                    .as("%s in round %d", key, round)
                    .isEqualTo(Optional.ofNullable(acknowledged.get(key)));
        }
    }
}
