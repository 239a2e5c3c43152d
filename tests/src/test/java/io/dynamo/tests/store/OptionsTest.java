package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Trace;
import io.dynamo.api.WriteResult;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.spi.Durability;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The options of a request set its quorum, timeout and session. */
class OptionsTest {

    @Test
    void option_aboveN_namesBoth() {
        try (TestCluster cluster = TestCluster.of(3, "stores.notes.n", "2")) {
            for (Option option : List.of(Option.r(3), Option.pr(3))) {
                assertThatThrownBy(() -> cluster.text("a").get("k", option))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("r = 3")
                        .hasMessageContaining("n = 2");
            }
            for (Option option : List.of(Option.w(3), Option.pw(3))) {
                assertThatThrownBy(() -> cluster.text("a").put("k", "v", Context.none(), option))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("w = 3")
                        .hasMessageContaining("n = 2");
            }
            assertThatThrownBy(() -> cluster.text("a").put("k", "v", Context.none(), Option.durable(3)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("durable = 3");
            assertThatThrownBy(() -> cluster.text("a").get("k", Option.r(0)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("r = 0");
            assertThatThrownBy(() -> Option.timeout(Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
            assertThat(cluster.text("a").get("k").value()).isEmpty();
        }
    }

    @Test
    void nAndWAboveTheMembers_needAllOfThem() {
        try (TestCluster cluster = TestCluster.of(2, "quorum.n", "5", "quorum.w", "4")) {
            assertThat(cluster.text("a").put("k", "v", Context.none()).acknowledged())
                    .containsExactlyInAnyOrder("a", "b");
            assertThat(cluster.text("b").get("k").siblings()).containsExactly("v");
        }
    }

    @Test
    void option_winsOverStore() {
        try (TestCluster cluster = TestCluster.of(3, "stores.notes.r", "1")) {
            assertThat(askedBy(cluster)).isZero();
            assertThat(askedBy(cluster, Option.r(3))).isEqualTo(2);
            assertThat(askedBy(cluster, Option.r(3), Option.r(2))).isEqualTo(1);
            assertThat(askedBy(cluster, Option.r(2))).isEqualTo(1);
            assertThat(askedBy(cluster, Option.askAll())).isEqualTo(2);
        }
    }

    @Test
    void fanOut_canBeSetPerStore() {
        try (TestCluster cluster = TestCluster.of(3, "stores.notes.fan-out", "all")) {
            assertThat(askedBy(cluster)).isEqualTo(2);
        }
    }

    @Test
    void durable_makesEveryReplicaSync_evenInABufferedStore() {
        try (TestCluster cluster = TestCluster.of(3, "stores.notes.durability", "buffered")) {
            cluster.text("a").put("k", "one", Context.none(), Option.w(3));
            assertThat(durabilities(cluster, Option.w(3))).containsOnly(Durability.BUFFERED);
            assertThat(durabilities(cluster, Option.w(3), Option.durable(1))).containsOnly(Durability.SYNC);
            assertThat(durabilities(cluster, Option.w(3))).as("that one only").containsOnly(Durability.BUFFERED);
        }
        try (TestCluster cluster =
                TestCluster.of(3, "stores.notes.durability", "buffered", "stores.notes.durable", "2")) {
            cluster.text("a").put("k", "one", Context.none(), Option.w(3));
            assertThat(durabilities(cluster, Option.w(3))).as("of the store").containsOnly(Durability.SYNC);
            assertThat(durabilities(cluster, Option.w(3), Option.durable(0))).containsOnly(Durability.BUFFERED);
        }
    }

    @Test
    void durable_aboveW_isWaitedFor() {
        try (TestCluster cluster = TestCluster.of(3)) {
            assertThat(cluster.text("a")
                            .put("k", "one", Context.none(), Option.w(1), Option.durable(3))
                            .acknowledged())
                    .containsExactlyInAnyOrder("a", "b", "c");
        }
    }

    @Test
    void writeResult_namesTheCoordinatorAndAcknowledgingReplicas() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            WriteResult all = cluster.text("d").put(key, "one", Context.none(), Option.w(3));
            assertThat(all.acknowledged()).containsExactlyInAnyOrder("a", "b", "c");
            assertThat(all.acknowledged()).contains(all.coordinator());
            assertThat(all.hinted()).isEmpty();

            cluster.network.lose(message -> message.touches("c"));
            WriteResult two = cluster.text("a").put(key, "two", all.context());
            assertThat(two.coordinator()).isEqualTo("a");
            assertThat(two.acknowledged()).containsExactlyInAnyOrder("a", "b");
        }
    }

    @Test
    void prAndPw_withoutFallbacks_areMetByAnyReplicas() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> message.touches("c"));
            cluster.text("a").put("k", "one", Context.none(), Option.pw(2));
            assertThat(cluster.text("b").get("k", Option.pr(2)).value()).contains("one");
            assertThatThrownBy(() -> cluster.text("a").put("k", "two", Context.none(), Option.pw(3)))
                    .isInstanceOf(DynamoException.class);
            assertThatThrownBy(() -> cluster.text("a").get("k", Option.pr(3))).isInstanceOf(DynamoException.class);
        }
    }

    /** Returns the durability that one put requested from each replica's disk. */
    private static Set<Durability> durabilities(TestCluster cluster, Option... options) {
        List<String> nodes = List.of("a", "b", "c");
        nodes.forEach(node -> cluster.engine(node).askedFor.clear());
        cluster.text("a").put("k", "x", cluster.text("a").get("k").context(), options);
        Set<Durability> all = EnumSet.noneOf(Durability.class);
        for (String node : nodes) {
            assertThat(cluster.engine(node).askedFor).as(node).hasSize(1);
            all.addAll(cluster.engine(node).askedFor);
        }
        return all;
    }

    @Test
    void trace_listsEachReplicaAndItsAnswer() {
        try (TestCluster cluster = TestCluster.of(3)) {
            assertThat(cluster.text("a").get("k").trace()).isEqualTo(Trace.EMPTY);
            String trace = cluster.text("a").get("k", Option.trace()).trace().toString();
            assertThat(trace).contains("preference list").contains("ANSWER: NOT_FOUND");
            cluster.text("a").put("k", "one", Context.none());
            assertThat(cluster.text("a").get("k", Option.trace()).trace().toString())
                    .contains("ANSWER: VALUE");
        }
    }

    private static int askedBy(TestCluster cluster, Option... options) {
        int before = cluster.network.sent(GetReplicaRequest.class).size();
        cluster.text("a").get("k", options);
        cluster.time.run(TestCluster.SECOND);
        return cluster.network.sent(GetReplicaRequest.class).size() - before;
    }
}
