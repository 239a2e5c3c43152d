package io.dynamo.tests.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import io.dynamo.tests.repository.PatientNodes;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import io.dynamo.tests.scripted.TestNetwork.Sent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A node refuses a data directory of another node or cluster, and members refuse nodes of another cluster or
 * configuration (traps T3, T5).
 */
class IdentityTest {

    private static void assertRefused(TestCluster cluster, String name, String before, String now) {
        assertThatThrownBy(() -> cluster.start("a", name, now))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(name + " = " + now)
                .hasMessageContaining("has " + before);
    }

    @Test
    void changedClusterNameOrPartitions_areRefusedWithBothValues() {
        try (TestCluster cluster = TestCluster.of(1, "cluster.name", "shop", "cluster.partitions", "64")) {
            cluster.text("a").put("k", "one", Context.none());
            cluster.kill("a");

            assertRefused(cluster, "cluster.name", "shop", "market");
            assertRefused(cluster, "cluster.partitions", "64", "32");
            cluster.start("a");
            assertThat(cluster.text("a").get("k").value()).contains("one");
        }
    }

    @ParameterizedTest
    @CsvSource({"cluster.name, market", "cluster.partitions, 32", "quorum.n, 2"})
    void refusedStart_leavesTheDirectoryToTheCorrectedOne(String name, String wrong) {
        try (TestCluster cluster = TestCluster.of(3, "cluster.partitions", "8")) {
            cluster.kill("a");
            cluster.changeEngine("a", new TestEngine());
            assertThatThrownBy(() -> cluster.start("a", name, wrong)).hasMessageContaining("was refused");

            cluster.start("a");
            cluster.awaitReady("a", Duration.ofMinutes(1));
        }
    }

    /** A larger N means other primaries: two new ones would outvote the one that has the data. */
    @Test
    void changedDefaultN_refusesTheStart_andThatOfAStoreOnlyItsOpening() {
        try (TestCluster cluster = TestCluster.of(3, "stores.notes.n", "1")) {
            cluster.text("a").put("k", "one", Context.none());
            cluster.text("a").put(cluster.keyOn("a", 1), "one", Context.none());
            cluster.kill("a");

            assertThatThrownBy(() -> cluster.start("a", "quorum.n", "2"))
                    .hasMessageContaining("quorum.n = 2 is configured, the data directory has 3");
            cluster.start("a", "stores.notes.n", "3");
            assertThatThrownBy(() -> cluster.text("a"))
                    .hasMessageContaining("stores.notes.n = 3 is configured, but the cluster has defined 1");
        }
    }

    @Test
    void usedDirectoryWithoutAClusterState_isRefused() {
        try (TestCluster cluster = TestCluster.of(2)) {
            cluster.kill("a");
            cluster.engine("a").prepare(new WriteBatch().delete(KeySpace.META, MetaKey.CLUSTER_STATE.bytes()));

            assertThatThrownBy(() -> cluster.start("a")).hasMessage("the data directory has no cluster state");
        }
    }

    @Test
    void changedHash_isRefusedWithBothValues() {
        try (TestCluster cluster = TestCluster.of(1)) {
            cluster.text("a").put("k", "one", Context.none());
            cluster.kill("a");
            // There is only one hash function, so the directory is edited by hand.
            changeIdentity(cluster, "ring.hash=md5", "ring.hash=sha1");

            assertThatThrownBy(() -> cluster.start("a"))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("ring.hash = md5 is configured, the data directory has sha1");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, 'has format 1; allowed: .*Start the version that wrote it'",
        "x, 'has format x; allowed: .*Start the version that wrote it'",
        "99, 'written by a newer release: it has format 99, and this release writes format \\d+'"
    })
    void directoryOfAnUnknownFormat_isRefusedWithBothValues(String format, String message) {
        try (TestCluster cluster = TestCluster.of(1)) {
            cluster.kill("a");
            changeIdentity(cluster, "format=\\d+", "format=" + format);

            assertThatThrownBy(() -> cluster.start("a"))
                    .isInstanceOf(StorageException.class)
                    .hasMessageFindingMatch(message);
        }
    }

    @Test
    void directoryOfFormat2_isRaisedDurably_andKeepsItsIdAndData() {
        try (TestCluster cluster = TestCluster.of(1)) {
            cluster.text("a").put("k", "kept", Option.durable(1));
            cluster.stop("a");
            byte[] current = cluster.engine("a").get(KeySpace.META, MetaKey.IDENTITY.bytes());
            changeIdentity(cluster, "format=\\d+", "format=2");

            cluster.start("a");
            cluster.kill("a");

            assertThat(cluster.engine("a").get(KeySpace.META, MetaKey.IDENTITY.bytes()))
                    .isEqualTo(current);
            cluster.start("a");
            assertThat(cluster.text("a").get("k").value()).contains("kept");
        }
    }

    @Test
    void olderDirectory_staysAsItIs_untilTheNodeHasJoinedItsCluster() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.text("a").put("k", "kept", Option.w(3), Option.expiresAfter(Duration.ofSeconds(20)));
            List.of("a", "b", "c").forEach(cluster::stop);
            String current = identity(cluster);
            changeIdentity(cluster, "format=\\d+", "format=3");
            String old = identity(cluster);
            List<String> records = contents(cluster, KeySpace.RECORDS);

            cluster.start("a");
            assertThat(cluster.text("a").get("k", Option.r(1)).value()).contains("kept");
            assertThatThrownBy(() -> cluster.text("a").put("new", "v", Context.none(), Option.w(1)))
                    .isInstanceOfSatisfying(
                            DynamoException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                    .hasMessageContaining("format of an earlier release");
            cluster.time.run(Duration.ofMinutes(2));

            assertThat(cluster.node("a").health().live()).isTrue();
            var status = cluster.node("a").admin().status().toCompletableFuture();
            cluster.time.runUntil(status::isDone, Duration.ofSeconds(20));
            assertThat(status.join().getProblemsList())
                    .anyMatch(problem -> problem.getAdvice().contains("or this node with theirs"));
            assertThat(identity(cluster)).isEqualTo(old);
            assertThat(contents(cluster, KeySpace.RECORDS)).isEqualTo(records);

            cluster.start("b");
            cluster.time.run(Duration.ofSeconds(3));

            assertThat(identity(cluster)).isEqualTo(current);
            cluster.text("a").put("new", "v", Option.w(2));
        }
    }

    @Test
    void olderDirectory_isRaised_onceTheOtherMembersAreRemoved() {
        try (TestCluster cluster = TestCluster.of(2)) {
            cluster.text("a").put("k", "kept");
            List.of("a", "b").forEach(cluster::stop);
            String current = identity(cluster);
            changeIdentity(cluster, "format=\\d+", "format=3");
            cluster.start("a");
            cluster.time.run(Duration.ofSeconds(15));

            var _ = cluster.node("a")
                    .admin()
                    .change(MembershipChange.remove("b").forced());
            cluster.time.run(Duration.ofSeconds(30));

            assertThat(identity(cluster)).isEqualTo(current);
            cluster.text("a").put("new", "v");
            assertThat(cluster.text("a").get("k").value()).contains("kept");
        }
    }

    @Test
    void keysThatFormat4HasKept_areDroppedWithTheRaise_andItsWriteIdsStillCount() {
        try (TestCluster cluster = TestCluster.of(1)) {
            WriteId id = new WriteId(cluster.core("a").services().clock().millis(), 42);
            cluster.text("a").put("ann@example.com", "first", Option.writeId(id));
            cluster.text("a").put("ann@example.com", "second");
            cluster.stop("a");
            TestEngine engine = cluster.engine("a");
            byte[] key = firstEntry(engine, KeySpace.RECORDS).getKey();
            Map.Entry<byte[], byte[]> entry = firstEntry(engine, KeySpace.WRITE_IDS);
            byte[] withKey = ByteBuffer.allocate(32 + key.length)
                    .put(entry.getValue(), 0, 32)
                    .put(key)
                    .array();
            engine.write(
                    new WriteBatch()
                            .put(KeySpace.WRITE_IDS, entry.getKey(), withKey)
                            .put(KeySpace.META, "purged/7".getBytes(StandardCharsets.UTF_8), key),
                    Durability.SYNC,
                    _ -> {});
            changeIdentity(cluster, "format=\\d+", "format=4");

            cluster.start("a");

            assertThat(contents(cluster, KeySpace.META)).noneMatch(text -> text.contains("ann@"));
            assertThat(contents(cluster, KeySpace.WRITE_IDS)).isNotEmpty().noneMatch(text -> text.contains("ann@"));
            cluster.text("a").put("ann@example.com", "first", Option.retryOf(id));
            assertThat(cluster.text("a").get("ann@example.com").value()).contains("second");
        }
    }

    private static Map.Entry<byte[], byte[]> firstEntry(TestEngine engine, KeySpace space) {
        try (StorageEngine.Scan scan = engine.scan(space, new byte[0], /* to= */ null)) {
            return scan.next();
        }
    }

    private static List<String> contents(TestCluster cluster, KeySpace space) {
        List<String> values = new ArrayList<>();
        try (StorageEngine.Scan scan = cluster.engine("a").scan(space, new byte[0], /* to= */ null)) {
            scan.forEachRemaining(entry -> values.add(new String(entry.getValue(), StandardCharsets.ISO_8859_1)));
        }
        return values;
    }

    private static String identity(TestCluster cluster) {
        return new String(cluster.engine("a").get(KeySpace.META, MetaKey.IDENTITY.bytes()), StandardCharsets.UTF_8);
    }

    private static void changeIdentity(TestCluster cluster, String regex, String to) {
        byte[] key = MetaKey.IDENTITY.bytes();
        byte[] other = identity(cluster).replaceAll(regex, to).getBytes(StandardCharsets.UTF_8);
        cluster.engine("a").write(new WriteBatch().put(KeySpace.META, key, other), Durability.SYNC, e -> {});
    }

    @Test
    void changedNodeId_isRefusedWithBothValues() {
        try (TestCluster cluster = TestCluster.of(2)) {
            cluster.kill("a", "b");
            cluster.changeEngine("a", cluster.engine("b"));

            assertThatThrownBy(() -> cluster.start("a"))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("node.id = a is configured, the data directory has b");
        }
    }

    @Test
    void fatalAnswer_toAnEarlierIncarnation_isIgnored() {
        try (TestCluster cluster = TestCluster.of(3)) {
            TestEngine old = cluster.engine("a");
            cluster.kill("a");
            TestEngine present = new TestEngine();
            cluster.changeEngine("a", present);
            cluster.start("a");
            cluster.link();
            cluster.kill("a");
            cluster.changeEngine("a", old);
            cluster.start("a");
            cluster.time.run(Duration.ofSeconds(2));
            Sent fatal = lastAnswer(cluster, "a", answer -> answer.verdict().fatal());
            cluster.kill("a");
            cluster.changeEngine("a", present);
            cluster.start("a");
            cluster.link();

            cluster.network.repeat(fatal);
            cluster.time.run(Duration.ofMillis(1));

            assertThat(cluster.node("a").health().live()).isTrue();
            assertThat(cluster.node("a").health().missing()).isEmpty();
        }
    }

    @Test
    void anyAnswer_toAnEarlierIncarnation_isIgnored() {
        try (TestCluster cluster = TestCluster.of(2)) {
            cluster.time.run(Duration.ofSeconds(2));
            Sent accepted = lastAnswer(cluster, "a", answer -> answer.verdict().accepted());
            cluster.kill("a");
            cluster.network.lose(message -> message.touches("b"));
            cluster.start("a");

            cluster.network.repeat(accepted);
            cluster.time.run(Duration.ofSeconds(1));

            assertThat(cluster.node("a").health().missing()).containsExactly("b");
        }
    }

    @Test
    void refusal_toAnEarlierIncarnation_keepsTheLink() {
        try (TestCluster cluster = TestCluster.of(2)) {
            cluster.kill("a");
            cluster.start("a", "message.lifetime", "30s");
            cluster.time.run(Duration.ofSeconds(2));
            Sent refusal = lastAnswer(cluster, "a", answer -> !answer.verdict().accepted());
            cluster.restart("a");

            cluster.network.repeat(refusal);
            cluster.time.run(Duration.ofMillis(1));

            assertThat(cluster.node("a").health().missing()).isEmpty();
        }
    }

    @Test
    void lateHeartbeatOfAnEarlierIncarnation_keepsTheCurrentLink() {
        try (TestCluster cluster = TestCluster.of(2)) {
            Sent old = cluster.network.sent(Heartbeat.class).stream()
                    .filter(sent -> sent.to().equals("a"))
                    .reduce((first, second) -> second)
                    .orElseThrow();
            cluster.restart("b");
            assertThat(cluster.node("a").health().missing()).isEmpty();

            cluster.network.repeat(old);
            cluster.time.run(Duration.ofMillis(1));

            cluster.text("a").put("k", "v", Context.none(), Option.w(2));
            assertThat(cluster.text("b").get("k", Option.r(2)).siblings()).containsExactly("v");
        }
    }

    @Test
    void lateAnswerToAnOlderHeartbeat_keepsTheCurrentLink() {
        try (TestCluster cluster = TestCluster.of(2)) {
            Sent old = lastAnswer(cluster, "a", answer -> answer.verdict().accepted());
            cluster.restart("b");

            cluster.network.repeat(old);
            cluster.time.run(Duration.ofMillis(1));

            cluster.text("a").put("k", "v", Context.none(), Option.w(2));
            assertThat(cluster.text("b").get("k", Option.r(2)).siblings()).containsExactly("v");
        }
    }

    private static Sent lastAnswer(TestCluster cluster, String to, Predicate<HeartbeatResponse> which) {
        List<Sent> answers = cluster.network.sent(HeartbeatResponse.class).stream()
                .filter(sent -> sent.to().equals(to) && which.test((HeartbeatResponse) sent.message()))
                .toList();
        assertThat(answers).isNotEmpty();
        return answers.get(answers.size() - 1);
    }

    @Test
    void duplicateNodeId_isRefused() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.text("a").put("k", "one", Context.none(), Option.w(3));
            // A node with its own directory takes over the address of a running node.
            cluster.changeEngine("b", new TestEngine());
            cluster.start("b");
            cluster.time.run(Duration.ofSeconds(5));

            assertThat(cluster.node("b").health().live())
                    .as("the other may end")
                    .isTrue();
            assertThat(cluster.node("b").health().missing()).containsExactly("a", "c");
            assertThat(cluster.node("b").health().problem()).contains("may still be in use");
            assertThat(cluster.node("a").health().problem()).contains("b: ");
        }
    }

    @Test
    void unreadableStorage_keepsItsLinks() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.engine("b").failsReads = true;
            cluster.time.run(Duration.ofSeconds(5));

            assertThat(cluster.node("a").health().missing()).isEmpty();
            assertThat(cluster.node("b").health().missing()).isEmpty();
            cluster.engine("b").failsReads = false;
            cluster.link();
            assertThat(cluster.node("b").health().ready()).isTrue();
        }
    }

    @Test
    void differentConfiguration_isRefusedByName() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.kill("c");
            cluster.start("c", "message.lifetime", "30s");
            cluster.time.run(Duration.ofSeconds(5));

            assertThat(cluster.node("c").health().ready()).isFalse();
            for (String node : new String[] {"a", "c"}) {
                assertThat(cluster.node(node).health().problem()).contains("message.lifetime = ", "20S", "30S");
            }
            assertThat(cluster.node("a").health().serving()).as("a and b go on").isTrue();
            cluster.text("a").put("k", "one", Context.none());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "quorum.n, 1",
        "cluster.partitions, 64",
        "message.lifetime, 30s",
        "write-id.retention, 20s",
        "session.lifetime, 2m",
    })
    void differentSharedSetting_isRefusedByName(String name, String value) {
        try (TestCluster cluster = TestCluster.unstarted(2)) {
            cluster.start("a");
            cluster.start("b", name, value);
            cluster.time.run(Duration.ofSeconds(5));

            for (String node : new String[] {"a", "b"}) {
                assertThat(cluster.node(node).health().problem()).as(node).contains(name + " = ");
                assertThat(cluster.node(node).health().missing()).as(node).hasSize(1);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"stores.notes.r, 1", "stores.notes.w, 1", "request.timeout, 2s", "limits.in-flight, 50"})
    void localSetting_isNotCompared(String name, String value) {
        try (TestCluster cluster = TestCluster.unstarted(2, "stores.notes.n", "2")) {
            cluster.start("a");
            cluster.start("b", name, value);
            cluster.link();
            assertThat(cluster.node("a").health().problem()).isEmpty();
        }
    }

    @Test
    void nodeOfAnotherCluster_isRefusedByName() {
        try (TestCluster cluster = TestCluster.unstarted(2)) {
            cluster.start("a", "cluster.name", "shop");
            cluster.start("b", "cluster.name", "market");
            cluster.time.run(Duration.ofSeconds(5));

            assertThat(cluster.node("a").health().problem())
                    .containsPattern("node b of cluster market/\\w+ has answered, but this is shop/");
            assertThatThrownBy(() -> cluster.text("a").put("k", "one", Context.none(), Option.w(2)))
                    .isInstanceOfSatisfying(
                            DynamoException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
        }
    }

    @Test
    void twoClustersInOneJvm_doNotMeet() {
        try (LocalCluster one = PatientNodes.local(2);
                LocalCluster two = PatientNodes.local(2, DynamoConfig.empty().with("cluster.partitions", 64))) {
            Store<String> inOne = one.node("a").store("notes", TestCluster.TEXT, Reconciler.siblings());
            Store<String> inTwo = two.node("b").store("notes", TestCluster.TEXT, Reconciler.siblings());

            inOne.put("k", "one", Context.none(), Option.w(2));

            assertThat(inTwo.get("k", Option.r(2)).value()).isEmpty();
            assertThat(one.node("b").health().missing()).isEmpty();
            assertThat(two.node("a").health().missing()).isEmpty();
            two.kill("a");
            assertThat(inOne.get("k", Option.r(2)).value()).contains("one");
        }
    }
}
