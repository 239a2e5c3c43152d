package io.dynamo.tests.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests retries that a network partition holds back for longer than {@code write-id.retention} (ADR 0004). */
class LateRetrySimTest {
    private final SimulatedCluster cluster = SimulatedCluster.start(18, 5, DynamoConfig.empty());

    @Test
    void deletedValue_afterRestartsDuringThePartition_staysDeleted() {
        List<String> deleted = deleteWhileRetriesAreCutOff();
        restartLargeSide();
        cluster.run(Duration.ofMinutes(1));

        assertStayDeleted(deleted);
    }

    @Test
    @Tag("nightly")
    void deletedValue_whoseFirstCoordinatorReturnsLast_staysDeleted() {
        List<String> deleted = deleteWhileRetriesAreCutOff();
        restartLargeSide();
        cluster.stop("b");
        cluster.heal();
        cluster.run(Duration.ofMinutes(1));
        cluster.open("b");

        assertStayDeleted(deleted);
    }

    private List<String> deleteWhileRetriesAreCutOff() {
        Store<String> small = grants("d");
        small.put("first", "value");
        cluster.run(Duration.ofSeconds(5));
        for (int i = 0; i < 200; i++) {
            String key = "k" + i;
            cluster.after(Duration.ofNanos(i * 100_000L), () -> small.async().put(key, "granted", Context.none()));
        }
        cluster.after(Duration.ofMillis(19), () -> cluster.isolate("d", "e"));
        cluster.run(Duration.ofSeconds(10));

        List<String> deleted = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            ReadResult<String> read = grants("a").get("k" + i);
            if (read.value().isPresent()) {
                grants("a").delete("k" + i, read.context());
                deleted.add("k" + i);
            }
        }
        cluster.run(Duration.ofMinutes(1));
        return deleted;
    }

    private void restartLargeSide() {
        for (String id : List.of("a", "b", "c")) {
            cluster.stop(id);
            cluster.run(Duration.ofSeconds(5));
            cluster.open(id);
            cluster.run(Duration.ofSeconds(5));
        }
    }

    private void assertStayDeleted(List<String> deleted) {
        cluster.heal();
        cluster.run(Duration.ofMinutes(3));

        assertThat(deleted).isNotEmpty();
        assertThat(deleted.stream().filter(key -> grants("d").get(key).value().isPresent()))
                .isEmpty();
    }

    private Store<String> grants(String node) {
        return cluster.node(node).store("grants", Codec.utf8(), Reconciler.siblings());
    }
}
