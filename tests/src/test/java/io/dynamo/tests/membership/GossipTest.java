package io.dynamo.tests.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.StoredClusterState;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.DirectoryTableMessage;
import io.dynamo.core.wire.MembershipProtocol.GossipMessage;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.scripted.OtherMembers;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import io.dynamo.tests.scripted.TestNetwork.Sent;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Gossip (Dynamo §4.8.1) spreads which data directories are retired, so that members that were down or lost their data
 * refuse them too. {@link ClusterStateServiceTest} covers gossip of the cluster state.
 */
class GossipTest {

    private static final String[] FEW = {"cluster.partitions", "8"};
    private static final List<String> FOUR = List.of("a", "b", "c", "d");
    private static final Duration THREE_ROUNDS = Duration.ofMillis(3_100);

    private static void comeOn(TestCluster cluster, String id, TestEngine disk) {
        cluster.changeEngine(id, disk);
        cluster.start(id);
    }

    private static List<Long> tables(TestCluster cluster, List<String> ids) {
        return ids.stream()
                .map(id -> cluster.core(id).membership().directoryTableDigest())
                .distinct()
                .toList();
    }

    private static void assertAlike(TestCluster cluster, String... ids) {
        assertThat(tables(cluster, List.of(ids))).hasSize(1);
    }

    private static List<Sent> tablesSent(TestCluster cluster) {
        return cluster.network.sent(DirectoryTableMessage.class);
    }

    /** Asserts that a node has stopped because its data directory was replaced. */
    private static void assertStopped(TestCluster cluster, String id) {
        assertThat(cluster.node(id).health().live()).isFalse();
        assertThat(cluster.node(id).health().problem()).contains("a data directory that has been replaced");
    }

    @Test
    void node_sendsDigestsToOneRandomMemberEachSecond() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            cluster.network.forget();
            cluster.time.run(Duration.ofSeconds(30));

            assertThat(cluster.network.sent(GossipMessage.class))
                    .filteredOn(sent -> sent.from().equals("a"))
                    .hasSize(30)
                    .extracting(Sent::to)
                    .contains("b", "c", "d");
            assertThat(tablesSent(cluster)).as("all know the same").isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"c, 1", "a, 2"})
    void staleMember_catchesUp_whicheverSideInitiates(String beginner, int tables) {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.network.lose(message ->
                    message.is(GossipMessage.class) && !message.from().equals(beginner));
            cluster.restartEmpty("c");
            cluster.link();
            cluster.time.run(Duration.ofSeconds(10));

            assertAlike(cluster, "a", "b", "c");
            assertThat(tablesSent(cluster)).hasSize(tables);
        }
    }

    @Test
    void firstStart_andRestarts_needNoTables() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            cluster.time.run(Duration.ofSeconds(5));
            cluster.restart("b");
            cluster.time.run(Duration.ofSeconds(5));

            assertAlike(cluster, "a", "b", "c", "d");
            assertThat(tablesSent(cluster)).isEmpty();
        }
    }

    @Test
    void wipedNode_hasTheTableOfTheOthers_withinThreeRounds() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            cluster.restartEmpty("c");
            cluster.link();
            cluster.network.forget();
            cluster.time.run(THREE_ROUNDS);

            assertAlike(cluster, "a", "b", "c", "d");
            assertThat(tablesSent(cluster))
                    .isNotEmpty()
                    .hasSizeLessThanOrEqualTo(6)
                    .allMatch(sent -> sent.touches("c"));
        }
    }

    /** This member was down when a's disk was replaced, and is the only one that a's old disk meets. */
    @Test
    void returningMember_learnsOfARetirement_andStopsTheOldDirectory() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            TestEngine old = cluster.engine("a");
            cluster.kill("d");
            cluster.restartEmpty("a");
            cluster.link();
            cluster.kill("a");
            cluster.start("d");
            cluster.time.run(Duration.ofSeconds(3));
            assertAlike(cluster, "b", "c", "d");

            cluster.kill("b", "c");
            comeOn(cluster, "a", old);
            cluster.time.run(TestCluster.SECOND);

            assertStopped(cluster, "a");
        }
    }

    @Test
    void wipedMember_learnsOfARetirement_andEnforcesItAfterARestart() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            TestEngine old = cluster.engine("a");
            cluster.restartEmpty("a");
            cluster.link();
            cluster.restartEmpty("d");
            cluster.link();
            cluster.time.run(THREE_ROUNDS);
            cluster.kill("a", "b", "c");
            cluster.kill("d");
            cluster.start("d");
            comeOn(cluster, "a", old);
            cluster.time.run(TestCluster.SECOND);

            assertStopped(cluster, "a");
        }
    }

    /**
     * A wiped member knows a's old directory only from gossip. It must still report a's new directory as a data loss.
     */
    @Test
    void replacementDirectory_isRecognizedFromGossipAlone() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            cluster.kill("a");
            cluster.awaitFailureDetection();
            cluster.restartEmpty("d");
            cluster.time.run(Duration.ofSeconds(8));
            cluster.kill("b", "c");
            cluster.network.forget();
            comeOn(cluster, "a", new TestEngine());
            cluster.time.run(Duration.ofSeconds(2));

            assertThat(cluster.network.sent(HeartbeatResponse.class))
                    .filteredOn(sent -> sent.from().equals("d") && sent.to().equals("a"))
                    .isNotEmpty()
                    .last()
                    .matches(sent ->
                            ((HeartbeatResponse) sent.message()).verdict().dataLost());
        }
    }

    @Test
    void returningMember_admitsTheNewDirectory_afterGossip() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            cluster.kill("d");
            cluster.restartEmpty("a");
            cluster.link();
            cluster.start("d");
            cluster.time.run(Duration.ofMillis(500));
            assertThat(cluster.node("a").health().missing()).containsExactly("d");
            cluster.time.run(Duration.ofSeconds(2));

            assertThat(cluster.node("a").health().missing())
                    .as("before d had listened for 3.2 s")
                    .isEmpty();
            assertAlike(cluster, "a", "b", "c", "d");
        }
    }

    @Test
    void wipedTwiceInQuickSuccession_bothAreRetiredEverywhere() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            TestEngine first = cluster.engine("a");
            cluster.network.lose(message -> message.isBetween("a", "c") || message.isBetween("a", "d"));
            cluster.restartEmpty("a");
            cluster.time.run(Duration.ofSeconds(4));
            TestEngine second = cluster.engine("a");
            cluster.network.heal();
            cluster.restartEmpty("a");
            cluster.link();
            cluster.time.run(THREE_ROUNDS);
            assertAlike(cluster, "a", "b", "c", "d");

            for (TestEngine old : List.of(first, second)) {
                cluster.kill("a");
                comeOn(cluster, "a", old);
                cluster.time.run(TestCluster.SECOND);
                assertStopped(cluster, "a");
            }
        }
    }

    /**
     * Two nodes have used one id, each linked to members that never met the other. No member knows which one is right.
     */
    @Test
    void duplicateNodeId_peerSwitchesOnlyAfterSilence() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            TestEngine first = cluster.engine("a");
            // d has lost its data, and meets only a second node with the id a.
            cluster.network.lose(message -> message.touches("d") && !message.isOfJoin());
            cluster.restartEmpty("d");
            cluster.time.run(TestCluster.SECOND);
            cluster.kill("a");
            cluster.network.lose(message -> message.isBetween("d", "b") || message.isBetween("d", "c"));
            TestEngine second = new TestEngine();
            comeOn(cluster, "a", second);
            cluster.time.run(TestCluster.SECOND);
            assertThat(cluster.node("d").health().missing()).doesNotContain("a");
            cluster.kill("a");
            cluster.network.heal();
            comeOn(cluster, "a", first);
            cluster.time.run(Duration.ofSeconds(2));

            assertThat(cluster.node("a").health().live()).isTrue();
            assertThat(cluster.node("b").health().missing()).doesNotContain("a");
            assertThat(cluster.node("c").health().missing()).doesNotContain("a");
            cluster.time.run(Duration.ofSeconds(4));
            assertThat(cluster.node("d").health().missing()).isEmpty();
            cluster.time.run(THREE_ROUNDS);
            assertAlike(cluster, "a", "b", "c", "d");
            cluster.kill("a");
            comeOn(cluster, "a", second);
            cluster.time.run(TestCluster.SECOND);
            assertStopped(cluster, "a");
        }
    }

    /** Both nodes have lost their data, and each learns of the other's old directory before it meets the new one. */
    @Test
    void twoWipedNodes_acceptEachOther_withoutAHeartbeatStorm() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            byte[] before = stored(cluster.engine("b"));
            cluster.kill("a", "c");
            cluster.awaitFailureDetection();
            cluster.network.lose(message -> message.isBetween("a", "c") || message.is(GossipMessage.class));
            comeOn(cluster, "a", new TestEngine());
            comeOn(cluster, "c", new TestEngine());
            cluster.time.run(TestCluster.SECOND);
            sendTable(cluster, "b", "a", before);
            sendTable(cluster, "b", "c", before);
            cluster.time.run(Duration.ofSeconds(4));
            cluster.network.lose(message -> message.is(GossipMessage.class));
            cluster.network.forget();
            cluster.time.run(TestCluster.SECOND);

            assertThat(cluster.node("a").health().missing()).isEmpty();
            assertThat(cluster.node("c").health().missing()).isEmpty();
            // Each node sends one heartbeat to each member per interval, and one more when its last link comes up.
            assertThat(cluster.network.sent(Heartbeat.class)).hasSizeLessThan(60);
            cluster.network.heal();
            cluster.time.run(THREE_ROUNDS);
            assertAlike(cluster, "a", "b", "c", "d");
        }
    }

    @Test
    void linkToARetiredDirectory_ends() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            // Only d hears the running a; the others accept a replacement.
            TestEngine old = cluster.engine("a");
            cluster.network.lose(message -> message.touches("a"));
            cluster.awaitFailureDetection();
            cluster.network.lose(message -> message.touches("d"));
            cluster.restartEmpty("a");
            cluster.time.run(Duration.ofSeconds(4));
            cluster.kill("a");
            cluster.network.lose(
                    message -> message.touches("a") && !message.touches("d") || message.is(GossipMessage.class));
            comeOn(cluster, "a", old);
            cluster.time.run(Duration.ofSeconds(2));
            assertThat(cluster.node("d").health().missing()).isEmpty();
            cluster.network.lose(message -> message.touches("a") && !message.touches("d"));
            cluster.time.run(THREE_ROUNDS.plusSeconds(1));

            assertThat(cluster.node("d").health().missing()).containsExactly("a");
            assertStopped(cluster, "a");
        }
    }

    @Test
    void lostTable_isResent() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            cluster.network.lose(message -> message.is(GossipMessage.class));
            cluster.restartEmpty("a");
            cluster.link();
            cluster.time.run(Duration.ofSeconds(5));
            assertThat(tables(cluster, FOUR)).hasSize(2);
            cluster.network.heal();
            cluster.time.run(THREE_ROUNDS);

            assertAlike(cluster, "a", "b", "c", "d");
        }
    }

    @Test
    void damagedTables_andTablesOfStrangers_areRefused() {
        try (TestCluster cluster = TestCluster.of(4, FEW);
                TestCluster other = TestCluster.of(4, FEW)) {
            long before = cluster.core("b").membership().directoryTableDigest();
            other.restartEmpty("a");
            other.link();
            byte[] strange = stored(other.engine("c"));
            byte[] damaged = strange.clone();
            damaged[damaged.length - 1] ^= 1;
            sendTable(cluster, "c", "b", damaged);
            // The sender does not know b's incarnation id, which only linked members know.
            Envelope forged = new Envelope("c", new DirectoryTableMessage(strange, true));
            cluster.network.repeat(new Sent("c", "b", forged));
            cluster.time.run(Duration.ofMillis(10));

            assertThat(cluster.core("b").membership().directoryTableDigest()).isEqualTo(before);
            assertThat(cluster.node("b").health().live()).isTrue();
            sendTable(cluster, "c", "b", strange);
            assertThat(cluster.core("b").membership().directoryTableDigest())
                    .as("it would be taken if nothing were wrong with it")
                    .isNotEqualTo(before);
        }
    }

    @Test
    void memberWithAnotherConfiguration_exchangesNoTable() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.kill("c");
            cluster.restartEmpty("a");
            cluster.link();
            cluster.time.run(THREE_ROUNDS);
            cluster.network.forget();
            cluster.start("c", "message.lifetime", "30s");
            cluster.time.run(Duration.ofSeconds(5));

            assertThat(cluster.network.sent(Heartbeat.class)).isNotEmpty();
            assertThat(tablesSent(cluster)).isEmpty();
        }
    }

    /** The table is valid even if it is not on disk; gossip resends whatever is lost. */
    @Test
    void tableReceivedOnAFullDisk_isUsed_andStoredLater() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            TestEngine old = cluster.engine("a");
            cluster.kill("d");
            cluster.restartEmpty("a");
            cluster.link();
            cluster.kill("a");
            cluster.start("d");
            cluster.engine("d").failsWrites = true;
            cluster.time.run(Duration.ofSeconds(3));
            assertAlike(cluster, "b", "c", "d");
            cluster.engine("d").failsWrites = false;
            cluster.time.run(TestCluster.SECOND);
            cluster.kill("b", "c", "d");
            cluster.start("d");
            comeOn(cluster, "a", old);
            cluster.time.run(TestCluster.SECOND);

            assertStopped(cluster, "a");
        }
    }

    /** A second table arrives while a retirement is being stored, and must not undo it. */
    @Test
    void tableReceivedWhileAnotherIsStored_bothSurvive() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            TestEngine oldA = cluster.engine("a");
            TestEngine oldC = cluster.engine("c");
            cluster.kill("d");
            cluster.restartEmpty("c");
            cluster.link();
            cluster.kill("a");
            cluster.awaitFailureDetection();
            cluster.network.lose(message -> message.is(GossipMessage.class));
            cluster.kill("b");
            cluster.start("d");
            cluster.time.run(Duration.ofSeconds(4));
            cluster.engine("d").holdsWrites = true;
            comeOn(cluster, "a", new TestEngine());
            cluster.network.heal();
            cluster.time.run(Duration.ofSeconds(4));
            cluster.engine("d").releaseWrites();
            cluster.time.run(Duration.ofSeconds(4));
            cluster.kill("a", "c", "d");
            cluster.start("d");
            comeOn(cluster, "a", oldA);
            comeOn(cluster, "c", oldC);
            cluster.time.run(TestCluster.SECOND);

            assertStopped(cluster, "a");
            assertStopped(cluster, "c");
        }
    }

    @Test
    void directoriesOfAMember_surviveItsTemporaryRemoval() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            TestEngine old = cluster.engine("d");
            cluster.restartEmpty("d");
            cluster.link();
            cluster.time.run(THREE_ROUNDS);
            ClusterState four = cluster.core("a").membership().state();
            cluster.kill("a", "b", "c", "d");
            try (TestCluster three = TestCluster.unstarted(3, FEW)) {
                for (String id : List.of("a", "b", "c")) {
                    cluster.engine(id).prepare(OtherMembers.of(four, List.of("a", "b", "c")));
                    three.changeEngine(id, cluster.engine(id));
                    three.start(id);
                }
                three.link();
                three.restartEmpty("c");
                three.link();
                three.time.run(THREE_ROUNDS);
                assertAlike(three, "a", "b", "c");
                three.kill("a", "b", "c");
            }
            cluster.engine("b").prepare(StoredClusterState.put(four));
            cluster.start("b");
            comeOn(cluster, "d", old);
            cluster.time.run(TestCluster.SECOND);

            assertStopped(cluster, "d");
        }
    }

    private static byte[] stored(TestEngine engine) {
        return engine.entries(KeySpace.META).stream()
                .filter(entry -> Arrays.equals(entry.getKey(), MetaKey.DIRECTORIES.bytes()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElseThrow();
    }

    private static void sendTable(TestCluster cluster, String from, String to, byte[] table) {
        cluster.inject(from, to, new DirectoryTableMessage(table, true));
    }
}
