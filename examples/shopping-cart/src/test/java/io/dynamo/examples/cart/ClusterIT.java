package io.dynamo.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.examples.cart.RestClient.Answer;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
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

    @Test
    @Tag("nightly")
    void quantity_move_andCheckout_workThroughAnyProcess() {
        RestClient a = cluster.client("a");
        RestClient b = cluster.client("b");
        RestClient c = cluster.client("c");
        a.add("ada", "a", "book", 5);
        a.add("guest", "a", "book", 1);
        a.add("guest", "a", "pen", 2);

        Stream.of(b, c)
                .map(client -> CompletableFuture.supplyAsync(
                        () -> client.put("/carts/ada/items/book", "{\"quantity\":4}"),
                        task -> new Thread(task).start()))
                .toList()
                .forEach(answer -> assertThat(answer.join().status()).isEqualTo(200));
        assertThat(a.get("/carts/ada").items()).isEqualTo(Map.of("book", 4));
        assertThat(b.post("/carts/ada/move", "{\"from\":\"guest\"}").items()).isEqualTo(Map.of("book", 5, "pen", 2));
        assertThat(c.post("/carts/ada/checkout", "").items()).isEqualTo(Map.of("book", 5, "pen", 2));

        for (String cart : List.of("ada", "guest")) {
            assertThat(a.get("/carts/" + cart).body()).contains("\"items\":{}");
        }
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
