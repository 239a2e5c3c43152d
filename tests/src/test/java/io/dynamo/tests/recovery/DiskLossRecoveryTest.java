package io.dynamo.tests.recovery;

import static io.dynamo.tests.recovery.Recoveries.alone;
import static io.dynamo.tests.recovery.Recoveries.catchUp;
import static io.dynamo.tests.recovery.Recoveries.letIn;
import static io.dynamo.tests.recovery.Recoveries.recoveryProgress;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.proto.RecoveryProgress;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import io.dynamo.tests.scripted.TestNetwork.Sent;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node that lost its data rejoins, and serves no reads until it has recovered (ADR 0024). */
class DiskLossRecoveryTest {

    private static final String[] FEW = {"cluster.partitions", "8"};
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void wipedNode_acceptsWrites_andRefusesReadsUntilRecovered() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            cluster.restartEmpty("a");
            letIn(cluster, "a");

            assertThat(cluster.node("a").health().live()).isTrue();
            assertThat(cluster.node("a").health().serving())
                    .as("the others answer for it")
                    .isTrue();
            assertThat(recoveryProgress(cluster, "a")).hasValue(Recoveries.progress(8, "b", "c"));
            cluster.text("b").put("other", "two", Context.none(), Option.w(3));
            assertThat(cluster.text("a").get("k", Option.r(1)).siblings()).containsExactly("one");
            assertThatThrownBy(() -> cluster.text("b").get("k", Option.r(3)))
                    .isInstanceOfSatisfying(
                            QuorumException.class,
                            e -> assertThat(e.replicas())
                                    .filteredOn(answer -> answer.node().equals("a"))
                                    .allMatch(answer -> answer.status() == ReplicaAnswer.Status.FAILED
                                            && answer.detail().contains("RECOVERING")));
            assertThatThrownBy(() -> cluster.text("a").get("k", Option.r(3))).isInstanceOf(QuorumException.class);
            assertThatThrownBy(() -> cluster.text("b").keys(Option.r(3)).toList())
                    .isInstanceOf(QuorumException.class);

            cluster.network.heal();
            catchUp(cluster, "a");
            assertThat(alone(cluster, "a", "k")).containsExactly("one");
            assertThat(cluster.node("a").stats().exchanges().lost()).isZero();
        }
    }

    @Test
    void firstStartOfACluster_isDecidedAtOnce_andNothingIsLost() {
        try (TestCluster cluster = TestCluster.of(3)) {
            assertThat(cluster.time.nowNanos()).isLessThan(TestCluster.SECOND.toNanos());
            for (String id : List.of("a", "b", "c")) {
                assertThat(recoveryProgress(cluster, id)).isEmpty();
                assertThat(cluster.node(id).health().ready()).isTrue();
                assertThat(cluster.node(id).stats().exchanges().lost()).isZero();
            }
        }
    }

    @Test
    void newDirectory_refusesReads_untilAllMembersHaveAnswered() {
        try (TestCluster cluster = TestCluster.unstarted(3, FEW)) {
            cluster.start("a");
            cluster.start("b");
            cluster.time.run(TestCluster.SECOND);

            assertThat(recoveryProgress(cluster, "a")).hasValue(Recoveries.progress(8, "c"));
            assertThat(cluster.node("a").health().ready()).isFalse();
            cluster.text("a").put("k", "one", Context.none(), Option.w(2));
            assertThatThrownBy(() -> cluster.text("a").get("k", Option.r(1))).isInstanceOf(QuorumException.class);

            cluster.start("c");
            cluster.link();
            assertThat(recoveryProgress(cluster, "a")).isEmpty();
            assertThat(cluster.text("a").get("k", Option.r(1)).siblings()).containsExactly("one");
        }
    }

    @Test
    void wipedNode_waitsForASeed_andRefusesReadsUntilItHasRecovered() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            cluster.network.lose(message -> message.touches("a"));
            cluster.kill("a");
            cluster.changeEngine("a", new TestEngine());
            var started = cluster.starting("a");
            cluster.time.run(Duration.ofSeconds(11));
            assertThat(started).isNotDone();

            cluster.network.lose(message -> message.touches("a") && !message.isOfJoin());
            cluster.time.run(Duration.ofSeconds(12));
            assertThat(recoveryProgress(cluster, "a"))
                    .as("after the ready timeout")
                    .isPresent();

            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            letIn(cluster, "a");
            assertThat(recoveryProgress(cluster, "a")).isPresent();
            cluster.network.heal();
            catchUp(cluster, "a");
            assertThat(alone(cluster, "a", "k")).containsExactly("one");
        }
    }

    @Test
    void retiredDirectory_thatComesBack_stops() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            TestEngine old = cluster.engine("a");
            cluster.restartEmpty("a");
            letIn(cluster, "a");
            cluster.kill("a");
            cluster.changeEngine("a", old);

            cluster.start("a");
            cluster.time.run(TestCluster.SECOND);

            assertThat(cluster.node("a").health().live()).isFalse();
            assertThat(cluster.node("a").health().problem()).contains("a data directory that has been replaced");
        }
    }

    @Test
    void duplicateNodeId_newcomerIsRefused_andKeepsAsking() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.restartEmpty("a");
            cluster.time.run(TestCluster.SECOND);

            assertThat(cluster.node("a").health().live()).isTrue();
            assertThat(cluster.node("a").health().missing()).containsExactly("b", "c");
            assertThat(cluster.node("a").health().problem()).contains("may still be in use");
            letIn(cluster, "a");
        }
    }

    /** This node was paused and heard no member, so the silence says nothing about the directory's node. */
    @Test
    void pausedMember_doesNotRetireADirectoryForItsSilence() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.network.lose(message -> message.touches("b"));
            cluster.standStill("b");
            cluster.time.run(Duration.ofSeconds(4));
            cluster.kill("a");
            cluster.changeEngine("a", new TestEngine());
            cluster.network.heal();
            cluster.network.forget();
            cluster.start("a");
            cluster.time.run(Duration.ofMillis(500));

            assertThat(cluster.network.sent(HeartbeatResponse.class))
                    .filteredOn(sent -> sent.isBetween("b", "a") && sent.from().equals("b"))
                    .isNotEmpty()
                    .allMatch(sent -> ((HeartbeatResponse) sent.message())
                            .verdict()
                            .reason()
                            .contains("may still be in use"));
            cluster.resume("b");
            cluster.time.run(Duration.ofSeconds(2));
            assertThat(cluster.node("a").health().missing()).contains("b");
            letIn(cluster, "a");
        }
    }

    @Test
    void lateHeartbeatOfAnEarlierIncarnation_retiresNoDirectory() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            // b never knew this directory: a started on it, and moved to another one before b heard of it.
            cluster.kill("a");
            cluster.changeEngine("a", new TestEngine());
            cluster.network.lose(message -> message.touches("b"));
            cluster.start("a");
            cluster.time.run(TestCluster.SECOND);
            Sent old = cluster.network.sent(Heartbeat.class).stream()
                    .filter(sent -> sent.from().equals("a") && sent.to().equals("b"))
                    .reduce((first, second) -> second)
                    .orElseThrow();
            cluster.network.heal();
            cluster.restartEmpty("a");
            letIn(cluster, "a");
            cluster.network.lose(message -> message.isBetween("a", "b"));
            cluster.awaitFailureDetection();

            cluster.network.repeat(old);
            cluster.time.run(TestCluster.SECOND);
            cluster.network.heal();
            letIn(cluster, "a");

            assertThat(cluster.node("a").health().live()).isTrue();
        }
    }

    /** The new directory is not on disk yet, and a crash could still lose it. */
    @Test
    void newDirectory_whileBeingStored_isNotTreatedAsKnown() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            cluster.kill("a", "c");
            cluster.awaitFailureDetection();
            cluster.engine("b").showsHeldWrites = true;
            cluster.engine("b").holdsWrites = true;
            cluster.changeEngine("a", new TestEngine());
            cluster.network.forget();
            cluster.start("a");
            cluster.time.run(TestCluster.SECOND.multipliedBy(3));

            assertThat(cluster.network.sent(HeartbeatResponse.class))
                    .filteredOn(sent -> sent.from().equals("b"))
                    .isNotEmpty()
                    .noneMatch(sent ->
                            ((HeartbeatResponse) sent.message()).verdict().accepted());
            cluster.engine("b").releaseWrites();
            cluster.time.run(TestCluster.SECOND);
            assertThat(recoveryProgress(cluster, "a").map(RecoveryProgress::getPartitions))
                    .hasValue(8);
            assertThat(cluster.node("a").health().missing()).containsExactly("c");
        }
    }

    @Test
    void wipedNode_withDifferentSettings_stillLearnsOfItsDataLoss() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            cluster.kill("a");
            cluster.awaitFailureDetection();
            cluster.changeEngine("a", new TestEngine());
            assertThatThrownBy(() -> cluster.start("a", "message.lifetime", "30s"))
                    .hasMessageContaining("was refused: different configuration")
                    .hasMessageFindingMatch("PT30S there \\(as seen from node [bc]\\)");
            // Its settings change after a seed has admitted it, and before its first heartbeat.
            cluster.network.lose(message -> message.touches("a") && !message.isOfJoin());
            cluster.start("a");
            cluster.kill("a");
            cluster.network.heal();
            cluster.start("a", "message.lifetime", "30s");
            cluster.time.run(Duration.ofSeconds(20));

            assertThat(cluster.node("a").health().problem()).contains("message.lifetime");
            assertThat(recoveryProgress(cluster, "a").map(RecoveryProgress::getPartitions))
                    .as("it does not deny what it lost")
                    .hasValue(8);
            assertThatThrownBy(() -> cluster.text("a").get("k", Option.r(1))).isInstanceOf(QuorumException.class);
            cluster.kill("a");
            cluster.start("a");
            letIn(cluster, "a");
            catchUp(cluster, "a");
            assertThat(alone(cluster, "a", "k")).containsExactly("one");
        }
    }

    @Test
    void directoryThatFailedToStore_isStoredAtTheNextHeartbeat() {
        try (TestCluster cluster = TestCluster.unstarted(2, FEW)) {
            cluster.start("a");
            cluster.engine("a").failsWrites = true;
            cluster.start("b");
            cluster.link();
            byte[] key = MetaKey.LINKED_DIRECTORY.of("b").bytes();
            assertThat(cluster.engine("a").get(KeySpace.META, key)).isNull();

            cluster.engine("a").failsWrites = false;
            cluster.time.run(TestCluster.SECOND.multipliedBy(2));

            assertThat(cluster.engine("a").get(KeySpace.META, key)).isNotNull();
        }
    }

    @Test
    void readOnlyPrimary_doesNotBlockRecovery() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            cluster.restartEmpty("a");
            letIn(cluster, "a");
            cluster.engine("b").failsWrites = true;
            cluster.text("a").put("other", "two", Context.none(), Option.w(2));
            cluster.network.heal();

            catchUp(cluster, "a");

            assertThat(alone(cluster, "a", "k")).containsExactly("one");
            assertThat(cluster.engine("b").entries(KeySpace.RECORDS)).hasSize(1);
        }
    }

    @Test
    void returningMember_admitsTheNewDirectory() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            cluster.kill("c");
            cluster.restartEmpty("a");
            cluster.time.run(Duration.ofSeconds(10));
            assertThat(recoveryProgress(cluster, "a")).hasValue(Recoveries.progress(8, "c"));
            assertThat(cluster.node("a").health().problem()).contains("waiting for [c]");
            assertThat(cluster.node("a").health().serving())
                    .as("R = 2, and only b answers")
                    .isFalse();

            cluster.start("c");
            letIn(cluster, "a");
            catchUp(cluster, "a");
            assertThat(alone(cluster, "a", "k")).containsExactly("one");
        }
    }

    @Test
    void crashDuringRecovery_nodeRestartsAsRecovering() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            cluster.restartEmpty("a");
            letIn(cluster, "a");
            cluster.kill("a");
            cluster.network.lose(message -> message.touches("a"));
            cluster.start("a");
            cluster.time.run(Duration.ofSeconds(20));

            assertThat(recoveryProgress(cluster, "a").map(RecoveryProgress::getPartitions))
                    .hasValue(8);
            assertThatThrownBy(() -> cluster.text("a").get("k", Option.r(1))).isInstanceOf(QuorumException.class);
            cluster.network.heal();
            letIn(cluster, "a");
            catchUp(cluster, "a");
            assertThat(alone(cluster, "a", "k")).containsExactly("one");
        }
    }

    @Test
    void crashBeforeAnyVerdict_nodeRestartsAsUndecided() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.network.lose(message -> message.touches("a") && !message.isOfJoin());
            cluster.restartEmpty("a");
            cluster.time.run(TestCluster.SECOND);
            cluster.kill("a");
            cluster.start("a");
            cluster.time.run(TestCluster.SECOND);

            assertThat(recoveryProgress(cluster, "a")).isPresent();
        }
    }

    @Test
    void recoveredNode_ignoresOutdatedVerdicts() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.restartEmpty("a");
            letIn(cluster, "a");
            catchUp(cluster, "a");
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));

            cluster.restart("a");

            assertThat(recoveryProgress(cluster, "a")).isEmpty();
        }
    }

    @Test
    void twoWiped_oneHealthy_bothCatchUp() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            cluster.kill("a", "c");
            cluster.changeEngine("a", new TestEngine());
            cluster.changeEngine("c", new TestEngine());
            cluster.start("a");
            cluster.start("c");
            letIn(cluster, "a");
            letIn(cluster, "c");

            catchUp(cluster, "a", "c");

            assertThat(alone(cluster, "a", "k")).containsExactly("one");
            assertThat(alone(cluster, "c", "k")).containsExactly("one");
            assertThat(cluster.node("a").stats().exchanges().lost()).isZero();
            assertThat(cluster.node("c").stats().exchanges().lost()).isZero();
        }
    }

    @Test
    void recovery_whileExchangesWithOnePrimaryFail_waitsForThatPrimary() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.network.lose(message -> message.is(CompareTreesRequest.class) && message.touches("b"));
            cluster.restartEmpty("a");
            cluster.time.run(LIMIT);

            assertThat(recoveryProgress(cluster, "a")).hasValue(Recoveries.progress(8, "b"));
        }
    }

    @Test
    void wipedAgainDuringRecovery_startsOver() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            cluster.restartEmpty("a");
            letIn(cluster, "a");
            cluster.restartEmpty("a");
            letIn(cluster, "a");
            assertThat(recoveryProgress(cluster, "a").map(RecoveryProgress::getPartitions))
                    .hasValue(8);
            cluster.network.heal();

            catchUp(cluster, "a");
            assertThat(alone(cluster, "a", "k")).containsExactly("one");
        }
    }

    /** Hints for the node are delivered as soon as it is linked, without a request. */
    @Test
    void hintsForAWipedNode_areDeliveredAtOnce() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.kill("a");
            cluster.awaitFailureDetection();
            cluster.text("b").put(key, "one", Context.none(), Option.w(3));
            assertThat(cluster.engine("d").entries(KeySpace.HINTS)).hasSize(1);
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            cluster.changeEngine("a", new TestEngine());
            cluster.start("a");
            letIn(cluster, "a");
            cluster.time.run(TestCluster.SECOND.multipliedBy(2));

            assertThat(cluster.engine("d").entries(KeySpace.HINTS)).isEmpty();
            assertThat(cluster.engine("a").entries(KeySpace.RECORDS)).hasSize(1);
        }
    }
}
