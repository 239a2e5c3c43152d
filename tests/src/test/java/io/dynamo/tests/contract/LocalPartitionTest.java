package io.dynamo.tests.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalPartitionTest {
    private static final DynamoConfig PATIENT = DynamoConfig.empty().with("request.timeout", "10s");

    private static Store<String> store(DynamoNode node) {
        return node.store("s", Codec.utf8(), Reconciler.siblings());
    }

    @ParameterizedTest
    @Tag("nightly")
    @ValueSource(strings = {"in-process", "grpc", "portless"})
    void bothSides_write_andHaveSiblingsAfterHealing(String transport) {
        try (LocalCluster cluster = DynamoNode.local(4, PATIENT.with("transport.type", transport))) {
            cluster.isolate("c", "D");
            store(cluster.node("a")).put("k", "left");
            cluster.kill("c");
            Store<String> right = store(cluster.restart("c"));
            right.put("k", "right");
            assertThat(right.get("k").siblings()).containsExactly("right");

            cluster.heal();

            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(right.get("k").siblings()).containsOnly("left", "right"));
        }
    }

    @ParameterizedTest
    @Tag("nightly")
    @ValueSource(booleans = {false, true})
    void heal_afterTheLinksWereLost_returnsWhenAllRunningNodesAreLinked(boolean isOneKilled) {
        try (LocalCluster cluster = DynamoNode.local(4, PATIENT)) {
            cluster.isolate("c");
            cluster.kill("c");
            Store<String> isolated = store(cluster.restart("c"));
            if (isOneKilled) {
                cluster.kill("d");
            }

            cluster.heal();

            assertThat(cluster.nodes())
                    .flatMap(node -> node.health().missing())
                    .allMatch(id -> isOneKilled && id.equals("d"));
            isolated.put("k", "v");
        }
    }

    @Test
    void partitions_addUp_andRefusedCallsChangeNothing() {
        try (LocalCluster cluster = DynamoNode.local(4, PATIENT)) {
            cluster.isolate("c");
            cluster.isolate("d");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> cluster.isolate("a", "z"))
                    .withMessageContaining("'z'");

            assertThatThrownBy(cluster::add).hasMessageContaining("heal()");
            assertThatThrownBy(() -> cluster.remove("c")).hasMessageContaining("heal()");
            store(cluster.node("a")).put("k", "v");
            assertThatThrownBy(() -> store(cluster.node("c")).get("k", Option.timeout(Duration.ofMillis(300))))
                    .isInstanceOf(QuorumException.class);
        }
    }
}
