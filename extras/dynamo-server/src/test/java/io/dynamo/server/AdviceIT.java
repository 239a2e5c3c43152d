package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.MAX_WAIT;
import static io.dynamo.testsupport.ChildProcess.patiently;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.internal.Library;
import io.dynamo.server.CommandLineCluster.Run;
import io.dynamo.testsupport.ChildProcess;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.Attributes.Name;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the advice of {@code dynamo status} with real processes. A new node gets no id, zone or seeds but those in
 * the advice, and commands run as they are printed.
 */
@Tag("nightly")
class AdviceIT {

    private static final String CLIENT_TIMEOUT = "dynamo.client.timeout";
    private static final String NO_FINDING = "(?s)OK [^\n]*\n\nNODE.*";
    private static final String LARGE_ITEM = "x".repeat(200_000);

    @TempDir
    private Path directory;

    private Processes cluster;
    private String asked = "a";

    @BeforeEach
    void allowForABusyMachine() {
        System.setProperty(CLIENT_TIMEOUT, "10s");
    }

    @AfterEach
    void stop() {
        System.clearProperty(CLIENT_TIMEOUT);
        if (cluster != null) {
            cluster.close();
        }
    }

    /** The first node has neither seeds nor an id in its settings, so it is the easiest to replace wrongly. */
    @Test
    void tooFewMembers_areAdded_andALostOneRejoins() throws IOException {
        prepare(Machines.LOOPBACK);
        cluster.startWith("a", List.of());
        String advice = adviceOn("the cluster has 1 member");
        startAsAdvised("b", advice, "node.id=b");
        startAsAdvised("c", advice, "node.id=c");
        awaitNoFinding();
        cluster.client("b").add("cart", "book");

        asked = "b";
        loseWithItsDisk("a");
        cluster.client("b").add("cart", "pen");
        startAsAdvised("a", adviceOn("a is down"));

        awaitNoFinding();
        assertThat(cluster.client("a").get("cart").items()).containsExactly("book", "pen");
    }

    @Test
    void expectedMember_isCancelledOrStarted_andADeadOneIsRemoved() {
        prepare(Machines.LOOPBACK, "quorum.n=2", "node.zone=eu");
        cluster.bootstrap("a", "b", "c");
        awaitNoFinding();
        CompletableFuture<Run> cancelled = meanwhile("replace c d");
        runAsAdvised(adviceOn("d has not started yet"));
        assertThat(cancelled).succeedsWithin(MAX_WAIT);
        awaitNoFinding();

        CompletableFuture<Run> replaced = meanwhile("replace c d");
        startAsAdvised("d", adviceOn("d has not started yet"));
        assertThat(replaced).succeedsWithin(MAX_WAIT).extracting(Run::exitCode).isEqualTo(0);
        awaitNoFinding();

        cluster.kill("b");
        runAsAdvised(adviceOn("b is down"));
        awaitNoFinding();
    }

    @Test
    void changeThatADeadMemberHoldsUp_continuesWithoutIt() {
        prepare(Machines.LOOPBACK);
        cluster.bootstrap("a", "b", "c");
        awaitNoFinding();
        cluster.kill("c");
        adviceOn("c is down");
        cluster.join("d", "d", "a");
        cluster.awaitServing("d");

        runAsAdvised(adviceOn("is held up by"));

        awaitNoFinding();
    }

    /** With N members, the one in the wrong zone cannot leave before another has joined. */
    @Test
    void misspeltZone_isCorrected_andALostZoneRejoins() throws IOException {
        prepare(Machines.LOOPBACK);
        cluster.startWith("a", List.of("node.zone=eu"));
        String seeds = adviceOn("the cluster has 1 member");
        startAsAdvised("b", seeds, "node.id=b", "node.zone=eu");
        startAsAdvised("c", seeds, "node.id=c", "node.zone=ue");
        cluster.awaitReady();
        loseWithItsDisk("c");
        startAsAdvised("c", adviceOn("Zone ue is unreachable"), "node.zone=ue");
        cluster.awaitReady();

        String advice = adviceOn("Zone ue has only 1 member");
        startAsAdvised("d", advice, "node.id=d", "node.zone=eu");
        runAsAdvised(advice.replace(" ID`", " c`"));

        awaitNoFinding();
    }

    @Test
    void lostPartitions_keptDatabases_andAcceptedSnapshots_areCleared() throws IOException {
        prepare(Machines.LOOPBACK, "quorum.n=1", "quorum.r=1", "quorum.w=1");
        cluster.bootstrap("a", "b");
        awaitNoFinding();
        loseWithItsDisk("b");
        startAsAdvised("b", adviceOn("b is down"));
        assertThat(adviceOn("all replicas had lost")).contains("restart the node");
        cluster.stop("b");
        Path kept = Files.createDirectory(cluster.data("b").resolve("damaged-20070101T000000Z"));
        Path file = Files.write(kept.resolve("000001.sst"), new byte[1_000]);
        cluster.launch("b", "storage.accept-snapshot=true");
        cluster.awaitServing("b");

        assertThat(adviceOn("from before a repair")).startsWith("Delete them");
        Files.delete(file);
        Files.delete(kept);
        patiently("the end of the note").until(this::status, text -> !text.contains("from before a repair"));

        assertThat(adviceOn("storage.accept-snapshot")).contains("remove the setting and restart");
        cluster.stop("b");
        cluster.start("b");
        awaitNoFinding();
    }

    @Test
    void wrongClock_isSet_andAPausedMemberGetsItsHandoffs() {
        Clocks clocks = new Clocks(directory);
        Stream.of("a", "b", "c").forEach(id -> clocks.set(id, Duration.ZERO));
        prepare(clocks);
        cluster.bootstrap("a", "b", "c");
        clocks.set("c", Duration.ofHours(1));
        assertThat(adviceOn("c: its clock")).contains("time synchronization");
        clocks.set("c", Duration.ZERO);
        awaitNoFinding();

        cluster.process("c").signal("STOP");
        adviceOn("c is down");
        cluster.client("a").add("cart", "book");
        assertThat(adviceOn("c is waiting for")).contains("delivered when it is back");
        cluster.process("c").signal("CONT");
        awaitNoFinding();
    }

    @Test
    void fullMemory_isFreedByDeletes() {
        prepare(Machines.LOOPBACK, "storage.engine=memory", "storage.memory.max-bytes=4MiB", "quorum.n=2");
        cluster.bootstrap("a", "b");
        List<String> keys = fillUntilRefused();

        assertThat(adviceOn("a refuses writes")).contains("delete keys");
        keys.forEach(cluster.client("a")::delete);

        awaitNoFinding();
        cluster.client("a").add("cart", "book");
    }

    @Test
    void fullMemory_isRelievedByANewMember() {
        prepare(Machines.LOOPBACK, "storage.engine=memory", "storage.memory.max-bytes=4MiB", "quorum.n=2");
        cluster.bootstrap("a", "b");
        List<String> keys = fillUntilRefused();

        String advice = adviceOn("a refuses writes");
        assertThat(advice).contains("add a member");
        startAsAdvised("c", advice, "node.id=c");

        awaitNoFinding();
        cluster.client("a").add("cart", "book");
        assertThat(keys.subList(0, keys.size() - 1))
                .isNotEmpty()
                .allMatch(key -> cluster.client("c").get(key).items().equals(Set.of(LARGE_ITEM)));
    }

    @Test
    void slowDisk_andHungDisk_areRepairedWithoutARestart() {
        SlowDisks disks = new SlowDisks(directory);
        prepare(disks);
        cluster.bootstrap("a", "b", "c");
        awaitNoFinding();

        disks.setSyncTime("c", Duration.ofSeconds(5));
        cluster.client("a").add("cart", "book");
        assertThat(adviceOn("c delays writes")).startsWith("Check its disk; a restart does not help");
        disks.setSyncTime("c", Duration.ofHours(1));
        assertThat(adviceOn("c refuses writes")).startsWith("Check its disk; a restart does not help");
        cluster.client("a").add("cart", "pen");
        disks.setSyncTime("c", Duration.ZERO);

        awaitNoFinding();
        assertThat(cluster.client("c").get("cart").items()).containsExactly("book", "pen");
    }

    @Test
    void diskThatHangsDuringAChange_isNamedInTheLog_andRepaired() {
        SlowDisks disks = new SlowDisks(directory);
        prepare(disks);
        cluster.bootstrap("a", "b", "c");
        awaitNoFinding();
        disks.setSyncTime("c", Duration.ofHours(1));
        cluster.client("a").add("cart", "book");
        adviceOn("c refuses writes");
        CompletableFuture<Run> change = meanwhile("quorum 3 1 3");

        assertThat(adviceOn("its disk hangs or has failed")).startsWith("Repair its disk and restart it");
        assertThat(adviceOn("c does not answer")).endsWith("read its log.");
        cluster.process("c").awaitOutput("its disk has not completed a write");
        disks.setSyncTime("c", Duration.ZERO);
        cluster.stop("c");
        cluster.start("c");

        assertThat(change).succeedsWithin(MAX_WAIT).extracting(Run::exitCode).isEqualTo(0);
        awaitNoFinding();
        assertThat(cluster.client("c").get("cart").items()).containsExactly("book");
    }

    @Test
    void overdueHandoffs_areExplainedByTheLog() {
        SlowDisks disks = new SlowDisks(directory);
        prepare(disks, "quorum.n=2");
        cluster.bootstrap("a", "b", "c");
        awaitNoFinding();
        disks.setSyncTime("c", Duration.ofHours(1));
        adviceOn("c refuses writes");
        IntStream.range(0, 10).forEach(i -> cluster.client("a").add("cart-" + i, "book"));

        patiently("overdue handoffs")
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(5))
                .until(this::status, text -> text.contains("read the log of c"));
        cluster.process("c").awaitOutput("its disk has not completed a write");
        disks.setSyncTime("c", Duration.ZERO);

        awaitNoFinding();
    }

    @Test
    void overloadedDisk_recoversWithLessLoad() {
        SlowDisks disks = new SlowDisks(directory);
        prepare(disks, "quorum.n=1", "quorum.r=1", "quorum.w=1", "advanced.storage.rocksdb.max-queued-bytes=1MiB");
        cluster.startWith("a", List.of());
        disks.setSyncTime("a", Duration.ofMillis(400));
        NodeClient client = cluster.client("a");
        AtomicBoolean isLoaded = new AtomicBoolean(true);
        Set<String> written = ConcurrentHashMap.newKeySet();
        try (ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, 12)
                    .forEach(writer -> writers.execute(() -> {
                        for (int i = 0; isLoaded.get(); i++) {
                            try {
                                client.add(writer + "-" + i, LARGE_ITEM);
                                written.add(writer + "-" + i);
                            } catch (StatusRuntimeException _) {
                                LockSupport.parkNanos(20_000_000);
                            }
                        }
                    }));
            try {
                assertThat(adviceOn("faster than its disk")).contains("reduce the load");
            } finally {
                isLoaded.set(false);
            }
        }

        awaitNoFinding();
        assertThat(written).isNotEmpty().allMatch(key -> client.get(key).items().equals(Set.of(LARGE_ITEM)));
    }

    /** Only b resolves the host name of c wrongly. Each process has its own hosts file, and asks no name server. */
    @Test
    void brokenLink_isRepaired() throws IOException {
        String entry = "127.0.0.1 localhost\n";
        for (String id : List.of("a", "b", "c")) {
            Files.writeString(directory.resolve("hosts-" + id), entry);
        }
        prepare(name -> List.of("env", "JDK_JAVA_OPTIONS=-Djdk.net.hosts.file=hosts-" + name));
        cluster.bootstrap("a", "b");
        String address = "localhost:" + cluster.port("c");
        startAsAdvised("c", adviceOn("the cluster has 2 members"), "node.id=c", "node.address=" + address);
        awaitNoFinding();
        Files.writeString(directory.resolve("hosts-b"), "127.0.0.2 localhost\n");
        cluster.stop("b");
        cluster.start("b");

        assertThat(adviceOn("c is reachable by a, but not by b")).contains("check the network", address);
        cluster.client("b").add("cart", "book");
        Files.writeString(directory.resolve("hosts-b"), entry);

        awaitNoFinding();
        assertThat(cluster.client("c").get("cart").items()).containsExactly("book");
    }

    @Test
    void stoppedMembers_areStartedAgain() {
        prepare(Machines.LOOPBACK, "quorum.n=2");
        cluster.bootstrap("a", "b", "c");
        awaitNoFinding();
        List<String> keys = IntStream.range(0, 30).mapToObj(i -> "cart-" + i).toList();
        keys.forEach(key -> cluster.client("a").add(key, "book"));
        cluster.stop("b");
        assertThat(adviceOn("1 of 2 copies")).startsWith("Do not stop another member");
        cluster.stop("c");

        assertThat(adviceOn("c is down")).startsWith("Start it again");
        assertThat(adviceOn("a cannot reach enough members")).contains("until more members are back");
        assertThat(adviceOn("0 of 2 copies")).contains("until a primary replica is back");
        cluster.start("b", "c");

        awaitNoFinding();
        assertThat(keys).allMatch(key -> cluster.client("a").get(key).items().equals(Set.of("book")));
    }

    /** The members refuse the old disk of a replaced node. Its process keeps running, and can say why it stopped. */
    @Test
    void nodeThatHasStoppedItself_isRestartedWithoutTheCause() throws IOException {
        prepare(Machines.LOOPBACK);
        cluster.bootstrap("a", "b", "c");
        awaitNoFinding();
        cluster.client("a").add("cart", "book");
        loseWithItsDisk("c");
        startAsAdvised("c", adviceOn("c is down"));
        awaitNoFinding();
        cluster.stop("c");
        // A node that is refused while it opens would exit.
        List<ChildProcess> others = List.of(cluster.process("a"), cluster.process("b"));
        others.forEach(other -> other.signal("STOP"));
        cluster.launch("c", "storage.rocksdb.path=" + directory.resolve("lost-c"), "cluster.ready-timeout=1ms")
                .awaitOutput(DynamoJar.OPEN);
        others.forEach(other -> other.signal("CONT"));

        asked = "c";
        assertThat(adviceOn("c has stopped")).isEqualTo("Read its log, remove the cause, and restart it.");
        cluster.process("c").awaitOutput("a data directory that has been replaced");
        cluster.stop("c");
        cluster.start("c");

        awaitNoFinding();
        assertThat(cluster.client("c").get("cart").items()).containsExactly("book");
    }

    @Test
    void mixedVersions_endWithTheUpgrade() throws IOException {
        prepare(Machines.LOOPBACK);
        Path old = buildWithAnotherVersion();
        List<String> outdated = List.of("b", "c");
        outdated.forEach(id -> cluster.install(id, old));
        cluster.bootstrap("a", "b", "c");

        for (String id : outdated) {
            cluster.awaitReady();
            cluster.client(id).add("cart", id);
            assertThat(adviceOn("different versions")).isEqualTo("Finish the upgrade, one member at a time.");
            cluster.stop(id);
            cluster.install(id, DynamoJar.JAR);
            cluster.start(id);
        }

        awaitNoFinding();
        assertThat(cluster.client("a").get("cart").items()).containsExactly("b", "c");
    }

    @Test
    void fullDisk_isFreed_andItsNodeRestarted() throws IOException {
        prepare(Machines.LOOPBACK, "quorum.n=1", "quorum.r=1", "quorum.w=1");
        try (Disks disks = new Disks(directory)) {
            disks.mount(cluster.data("a"));
            cluster.startWith("a", List.of());
            try {
                Path ballast = cluster.data("a").resolve("ballast");
                // Fails when it has taken all the space.
                new Shell(directory).run("! fallocate -l 1G '" + ballast + "'");
                fillUntilRefused();

                assertThat(adviceOn("a refuses writes")).contains("Free space", "restart the node");
                Files.delete(ballast);
                cluster.stop("a");
                cluster.start("a");

                awaitNoFinding();
                cluster.client("a").add("cart", "book");
            } finally {
                cluster.kill("a");
            }
        }
    }

    private void prepare(Machines machines, String... settings) {
        Stream<String> all =
                Stream.concat(Stream.of("request.timeout=10s", "cluster.partitions=16"), Stream.of(settings));
        cluster = new Processes(directory, machines, all.toArray(String[]::new));
    }

    /**
     * Returns this build with zeros as the version in its status. The older build of {@link UpgradeIT} would not do,
     * because it may have the same version as this one.
     */
    private Path buildWithAnotherVersion() throws IOException {
        String reporter = "io/dynamo/core/admin/StatusReporter.class";
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Name.MAIN_CLASS, Main.class.getName());
        manifest.getMainAttributes().put(Name.CLASS_PATH, DynamoJar.JAR.toUri().toString());
        Path jar = directory.resolve("old.jar");
        try (InputStream in = Objects.requireNonNull(Library.class.getResourceAsStream("/" + reporter));
                JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry(reporter));
            out.write(new String(in.readAllBytes(), ISO_8859_1)
                    .replace(Library.VERSION, Library.VERSION.replaceAll("\\d", "0"))
                    .getBytes(ISO_8859_1));
        }
        return jar;
    }

    private void loseWithItsDisk(String id) throws IOException {
        cluster.kill(id);
        Files.move(cluster.data(id), directory.resolve("lost-" + id));
    }

    private List<String> fillUntilRefused() {
        List<String> keys = new ArrayList<>();
        try {
            while (keys.size() < 5_000) {
                String key = "key-" + keys.size();
                keys.add(key);
                cluster.client("a").add(key, LARGE_ITEM);
            }
        } catch (StatusRuntimeException refused) {
            return keys;
        }
        throw new AssertionError("no write was refused");
    }

    /** Waits for a finding, and returns the line after it. */
    private String adviceOn(String finding) {
        return patiently(finding)
                .pollInterval(Duration.ofMillis(500))
                .until(this::status, text -> text.contains(finding))
                .lines()
                .dropWhile(line -> !line.contains(finding))
                .toList()
                .get(1)
                .strip();
    }

    private void awaitNoFinding() {
        patiently("a status without findings")
                .pollInterval(Duration.ofMillis(500))
                .until(this::status, text -> text.matches(NO_FINDING));
    }

    private void startAsAdvised(String name, String advice, String... chosen) {
        Stream<String> advised = quoted("dynamo\\.", advice).map(setting -> setting.replace("\"", ""));
        cluster.startWith(name, Stream.concat(advised, Stream.of(chosen)).toList());
        assertThat(dynamo("--connect " + cluster.address(name) + " members").out())
                .as("the cluster of %s after: %s", name, advice)
                .contains(cluster.address(asked));
    }

    private static void runAsAdvised(String advice) {
        assertThat(quoted("dynamo ", advice).map(AdviceIT::dynamo).toList())
                .as(advice)
                .isNotEmpty()
                .allMatch(run -> run.exitCode() == 0);
    }

    /** Returns the rest of each text in backticks that starts with a prefix. */
    private static Stream<String> quoted(String prefix, String advice) {
        return Pattern.compile("`" + prefix + "([^`]+)`")
                .matcher(advice)
                .results()
                .map(match -> match.group(1));
    }

    private CompletableFuture<Run> meanwhile(String command) {
        return CompletableFuture.supplyAsync(
                () -> dynamo("--connect " + cluster.address(asked) + " " + command), task -> new Thread(task).start());
    }

    private String status() {
        return dynamo("--connect " + cluster.address(asked) + " status").out();
    }

    private static Run dynamo(String line) {
        return CommandLineCluster.dynamo(line, new ByteArrayOutputStream());
    }
}
