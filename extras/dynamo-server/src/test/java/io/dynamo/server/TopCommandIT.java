package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.internal.top.KeyCounter;
import io.dynamo.internal.top.KeyCounts;
import io.dynamo.internal.top.KeyCounts.Count;
import io.dynamo.server.CommandLineCluster.Run;
import io.dynamo.testsupport.Certificates;
import io.dynamo.testsupport.FreePorts;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code dynamo top} against nodes on gRPC. Each test has stores of its own. */
@Timeout(120)
@Tag("deep")
class TopCommandIT {

    private static final String TOP = "top --duration 500ms";

    private static CommandLineCluster cluster;
    private static DynamoClient client;

    @BeforeAll
    static void open() {
        // With four nodes and N = 3, a node forwards the writes of some keys.
        cluster = CommandLineCluster.open(4, DynamoConfig.empty());
        client = DynamoClient.connect(
                DynamoConfig.empty().with("client.seeds", cluster.seed()).with("client.timeout", "10s"));
    }

    @AfterAll
    static void close() {
        client.close();
        cluster.close();
    }

    @Test
    void busiestKeys_ofClientsAndEmbeddedNodes_areRanked() {
        Store<String> remote = store(client, "busy");
        Store<String> embedded = store(cluster.nodes().node("c"), "busy");
        Store<String> other = store(client, "ignored");

        Run run = during(() -> cluster.run("top busy --limit 2 --duration 1s"), () -> {
            for (int i = 0; i < 3; i++) {
                remote.get("hot\u001b");
                embedded.get("hot\u001b");
                embedded.get("warm");
                other.get("k");
            }
            remote.get("cold");
        });

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).matches("""
                 SHARE +READS +WRITES  STORE/KEY
                 +[0-9.]+% +[1-9][0-9]* +0  busy/hot\\\\x1b
                 +[0-9.]+% +[1-9][0-9]* +0  busy/warm
                [0-9,]+ reads and writes in 1s on a, b, c, d
                """);
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "node"})
    void eachCall_isCountedOnce_whetherForwardedBatchedOrCoalesced(String caller) {
        Store<String> store =
                store(caller.equals("client") ? client : cluster.nodes().node("a"), caller);
        KeyCounter counter = new KeyCounter(Set.of(caller));
        List<Runnable> stops = cluster.nodes().nodes().stream()
                .map(node -> ((EmbeddedNode) node)
                        .core()
                        .services()
                        .stats()
                        .keyObservers()
                        .add(counter))
                .toList();

        keys("single").forEach(key -> {
            var written = store.put(key, "v", Context.none());
            store.put(key, "v", Context.none(), Option.retryOf(written.id()));
        });
        store.putAll(keys("bulk").stream().map(key -> Map.entry(key, "v")));
        store.getAll(keys("many"));
        burst(() -> store.async().update("update", old -> Optional.of(old.orElse("") + "x")));
        burst(() -> store.async().put("put", "v"));
        stops.forEach(Runnable::run);
        store.get("unobserved");

        KeyCounts counts = counter.counts();
        assertThat(counts.keys()).hasSize(3 * 40 + 2);
        assertThat(named(counts, "single")).allMatch(count -> count.writes() == 1);
        assertThat(named(counts, "bulk")).allMatch(count -> count.writes() == 1);
        assertThat(named(counts, "many")).allMatch(count -> count.writes() == 0 && count.reads() >= 1);
        assertThat(Stream.concat(named(counts, "update"), named(counts, "put")))
                .as("coalesced calls share their reads")
                .hasSize(2)
                .allMatch(count -> count.writes() == 100 && count.reads() < 100);
        if (caller.equals("node")) { // on a busy machine, a client may repeat a read on a second node
            assertThat(named(counts, "many")).allMatch(count -> count.reads() == 1);
        }
    }

    @Test
    void size_ranksByBytes_andBySiblings() {
        Store<String> store = store(client, "sizes");
        keys("small").forEach(key -> store.put(key, "v", Context.none()));
        store.put("large\n", "x".repeat(5_000));
        store.put("deleted", "x".repeat(9_000));
        store.delete("deleted");
        List.of("a", "b", "c").forEach(value -> store.put("torn", value, Context.none()));
        List.of("a", "b").forEach(value -> store.put("split", value.repeat(100), Context.none()));

        Run run = cluster.run("top --size sizes --limit 2");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).isEqualTo("""
                Largest keys:
                      BYTES  SIBLINGS  STORE/KEY
                       5000         1  sizes/large\\n
                        200         2  sizes/split

                Keys with the most siblings:
                      BYTES  SIBLINGS  STORE/KEY
                          3         3  sizes/torn
                        200         2  sizes/split

                43 keys scanned
                """);
    }

    @ParameterizedTest
    @CsvSource({
        "--duration 6m,        2, --duration 6m; allowed: 100ms to 5m",
        "--duration soon,      2, --duration soon; allowed",
        "--limit 0,            2, --limit 0; allowed: 1 to 1000",
        "--size --duration 1s, 2, --size does not use --duration",
        "mistyped,             3, store mistyped does not exist",
        "--size mistyped,      3, store mistyped does not exist"
    })
    void arguments_thatAreWrong_areRefused(String arguments, int exitCode, String message) {
        Run run = cluster.run("top " + arguments);

        assertThat(run).returns(exitCode, Run::exitCode).returns("", Run::out);
        assertThat(run.err()).contains(message);
    }

    @Test
    void member_thatIsDownOrLacksTheService_isNamed() {
        try (CommandLineCluster small = CommandLineCluster.open(2, DynamoConfig.empty());
                // It answers as an older release does.
                DynamoNode _ = small.join(
                        DynamoConfig.empty().with("node.id", "old").with("transport.grpc.clients", "false"))) {
            store(small.nodes().node("a"), "carts").put("k", "v");
            small.nodes().kill("b");

            Run run = small.run(TOP);

            assertThat(run).returns(1, Run::exitCode).returns("0 reads and writes in 500ms on a\n", Run::out);
            assertThat(run.err())
                    .contains("incomplete: member b is missing")
                    .containsPattern("incomplete: member old is missing.*update the node");
        }
    }

    @Test
    void certificate_seesNoKeyOfAStoreThatItMayNotRead(@TempDir Path directory) throws Exception {
        Certificates member = Certificates.make(directory, "node", "a");
        Certificates reader = Certificates.make(directory, "reader", "reader");
        Path trust = Certificates.trust(directory.resolve("trust"), member, reader);
        int port = FreePorts.inARow(1);
        Map<String, Path> tls = Map.of("cert", reader.cert(), "key", reader.key(), "trust", trust);
        tls.forEach((name, file) -> System.setProperty("dynamo.client.tls." + name, file.toString()));
        try (DynamoNode node = DynamoNode.open(DynamoConfig.empty()
                .with("storage.engine", "memory")
                .with("transport.grpc.port", port)
                .with("transport.grpc.tls.cert", member.cert())
                .with("transport.grpc.tls.key", member.key())
                .with("transport.grpc.tls.trust", trust)
                .with("transport.grpc.access.reader.read.0", "prices")
                .with("transport.grpc.access.reader.write.0", "wages")
                .with("transport.grpc.access.reader.admin", "true"))) {
            Runnable load = () -> {
                store(node, "prices").put("tea", "1");
                store(node, "wages").put("ada", "1000");
            };
            load.run();
            for (String top : List.of(TOP, "top --size")) {
                String line = "--connect 127.0.0.1:" + port + " -Ddynamo.client.timeout=10s " + top;
                Run all = during(() -> CommandLineCluster.dynamo(line, new ByteArrayOutputStream()), load);
                assertThat(all.exitCode()).as(all.err()).isZero();
                assertThat(all.out()).contains("prices/tea").doesNotContain("wages", "ada");
                assertThat(all.err()).containsPattern("only the stores that you may read .*: prices\n");

                Run denied = CommandLineCluster.dynamo(line + " wages", new ByteArrayOutputStream());
                assertThat(denied).returns(4, Run::exitCode).returns("", Run::out);
                assertThat(denied.err()).contains("lacks permission to read store wages");
            }
        } finally {
            tls.keySet().forEach(name -> System.clearProperty("dynamo.client.tls." + name));
        }
    }

    private static Store<String> store(Dynamo dynamo, String name) {
        return dynamo.store(name, Codec.utf8(), Reconciler.siblings());
    }

    private static List<String> keys(String prefix) {
        return IntStream.range(0, 40).mapToObj(i -> prefix + i).toList();
    }

    private static Stream<Count> named(KeyCounts counts, String prefix) {
        return counts.keys().stream().filter(count -> count.key().text().startsWith(prefix));
    }

    private static void burst(Supplier<CompletionStage<?>> call) {
        Stream.generate(call)
                .limit(100)
                .toList()
                .forEach(stage -> stage.toCompletableFuture().join());
    }

    /** Repeats the load until the command has ended. */
    private static Run during(Supplier<Run> command, Runnable load) {
        CompletableFuture<Run> run = CompletableFuture.supplyAsync(command, Thread::startVirtualThread);
        while (!run.isDone()) {
            load.run();
        }
        return run.join();
    }
}
