package io.dynamo.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.examples.cart.RestClient.Answer;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the three files in {@code conf/} as three processes on free ports, with gRPC and RocksDB. */
class ClusterIT {

    private static final List<String> IDS = ThreeProcesses.IDS;
    private static final String CART = "shared";

    @TempDir
    private Path directory;

    private ThreeProcesses cluster;
    private final Set<String> acknowledged = new TreeSet<>();

    @BeforeEach
    void startAll() {
        cluster = new ThreeProcesses(directory);
    }

    @AfterEach
    void endAll() {
        cluster.close();
    }

    @Test
    @Tag("nightly")
    void carts_surviveTheDeathOfOneNodeAndARestartOfAll() {
        add("before", IDS, 30);
        assertThat(acknowledged).hasSize(30);
        cluster.kill("b");
        add("during", IDS, 30);
        assertThat(acknowledged).as("two of three are a quorum").hasSizeGreaterThan(55);

        cluster.start("b");
        add("after", IDS, 30);
        assertEveryNodeHasEveryAcknowledgedItem();

        IDS.forEach(id -> assertThat(cluster.stop(id)).as(cluster.output(id)).isEqualTo(143));
        cluster.startAll();
        assertEveryNodeHasEveryAcknowledgedItem();
    }

    /** Adds distinct items through the nodes in turn, moving on to the next node after a failure. */
    private void add(String name, List<String> ids, int count) {
        for (int i = 0; i < count; i++) {
            String sku = name + "-" + i;
            boolean isIn = false;
            for (int tries = 0; tries < ids.size() && !isIn; tries++) {
                String id = ids.get((i + tries) % ids.size());
                isIn = isAcknowledged(id, sku);
            }
            if (isIn) {
                acknowledged.add(sku);
            }
        }
    }

    private boolean isAcknowledged(String id, String sku) {
        try {
            return cluster.client(id).add(CART, id, sku, 1).status() == 200;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    private void assertEveryNodeHasEveryAcknowledgedItem() {
        for (String id : IDS) {
            Answer answer = cluster.client(id).get("/carts/" + CART);
            assertThat(answer.status()).as(answer.body()).isEqualTo(200);
            assertThat(answer.items().keySet()).as("node " + id).containsAll(acknowledged);
        }
    }
}
