package io.dynamo.tests.events;

import static io.dynamo.tests.handoff.HintsTest.hint;
import static io.dynamo.tests.handoff.HintsTest.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeEvent.ClusterChanged;
import io.dynamo.api.inspect.NodeEvent.GossipRound;
import io.dynamo.api.inspect.NodeEvent.HintDelivered;
import io.dynamo.api.inspect.NodeEvent.HintRefused;
import io.dynamo.api.inspect.NodeEvent.RecoveryChanged;
import io.dynamo.api.inspect.NodeEvent.ThrottleChanged;
import io.dynamo.api.inspect.NodeEvent.TombstoneRemoved;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the events of background work. */
class BackgroundEventsTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final List<NodeEvent> told = new ArrayList<>();

    private <E> List<E> told(Class<E> type) {
        return told.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Test
    void gossip_emitsThePeer_andWhetherTheirStatesDiffered() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.node("a").listen(told::add);
            cluster.time.run(MINUTE);

            assertThat(told(GossipRound.class)).extracting(GossipRound::to).contains("b", "c");
            assertThat(told(GossipRound.class)).noneMatch(GossipRound::changed);

            cluster.restartEmpty("c");
            cluster.time.run(MINUTE);

            assertThat(told(GossipRound.class)).as("c has new data").anyMatch(GossipRound::changed);
        }
    }

    @Test
    void clusterChange_emitsTheMemberThatSentIt() {
        try (TestCluster cluster = TestCluster.of(3)) {
            List.of("a", "b", "c").forEach(id -> cluster.node(id).listen(told::add));
            cluster.node("b").admin().change(new StoreQuorum("notes", 3, 1, 3));
            cluster.time.run(Duration.ofSeconds(5));

            assertThat(told(ClusterChanged.class))
                    .extracting(change -> change.node() + " " + change.number() + " " + change.learnedFrom())
                    .containsExactlyInAnyOrder("b 1 ", "a 1 b", "c 1 b");
        }
    }

    @Test
    void hintRefusedByItsTarget_emitsRefused_thenDelivered() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.kill("c");
            cluster.inject("a", "d", hint(key, write(1, "one"), "c"));
            cluster.node("d").listen(told::add);
            cluster.network.lose(message -> message.is(PutReplicaRequest.class));
            cluster.start("c");
            cluster.link();
            cluster.time.run(MINUTE);

            assertThat(told(HintDelivered.class)).isEmpty();
            assertThat(told(HintRefused.class)).isNotEmpty().allSatisfy(refused -> {
                assertThat(refused.store() + "/" + refused.key()).isEqualTo("notes/" + key);
                assertThat(refused.target()).isEqualTo("c");
                assertThat(refused.reason()).isEqualTo("no answer, or a refusal");
            });

            cluster.network.heal();
            cluster.time.run(MINUTE);
            assertThat(told(HintDelivered.class)).hasSize(1);
        }
    }

    @Test
    void recovery_emitsProgressUntilDone() {
        try (TestCluster cluster = TestCluster.of(3, "cluster.partitions", "8")) {
            cluster.restartEmpty("a");
            cluster.node("a").listen(told::add);
            cluster.link();
            cluster.time.run(MINUTE);

            List<Integer> left = told(RecoveryChanged.class).stream()
                    .map(RecoveryChanged::partitionsLeft)
                    .toList();
            assertThat(left).startsWith(8).endsWith(0).doesNotHaveDuplicates();
        }
    }

    @Test
    void purge_isEmittedByEachPrimary() {
        try (TestCluster cluster = TestCluster.of(
                3, "anti-entropy.interval", "1d", "tombstones.purge-interval", "5s", "session.lifetime", "1m")) {
            for (String id : List.of("a", "b", "c")) {
                cluster.node(id).listen(told::add);
            }
            Context seen = cluster.text("a")
                    .put("k", "one", Context.none(), Option.w(3))
                    .context();
            cluster.text("a").delete("k", seen, Option.w(3));
            cluster.time.run(MINUTE);
            assertThat(told(TombstoneRemoved.class)).as("not old enough").isEmpty();

            cluster.time.run(Duration.ofMinutes(6));

            assertThat(told(TombstoneRemoved.class))
                    .extracting(removed -> removed.node() + " " + removed.store() + "/" + removed.key())
                    .containsExactlyInAnyOrder("a notes/k", "b notes/k", "c notes/k");
        }
    }

    @Test
    void throttle_emitsAnEventWhenTheShareGrows() {
        try (TestCluster cluster = TestCluster.of(3, "hints.rate", "100KiB")) {
            cluster.kill("c");
            cluster.awaitFailureDetection();
            for (int i = 0; i < 500; i++) {
                cluster.text("a").put("k" + i, "x".repeat(1_000), Context.none());
            }
            cluster.node("a").listen(told::add);
            cluster.start("c");
            cluster.link();
            cluster.time.run(MINUTE);

            assertThat(told(ThrottleChanged.class))
                    .extracting(ThrottleChanged::share)
                    .hasSizeGreaterThan(1)
                    .allMatch(share -> share > 0 && share <= 1);
        }
    }
}
