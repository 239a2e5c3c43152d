package io.dynamo.tests.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteResult;
import io.dynamo.api.admin.Health;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.testkit.internal.VirtualHosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue that is used at full speed, in a memory with room for about 650 tombstones. */
class PutThrottleTest {

    private static final DynamoConfig CONFIG =
            DynamoConfig.empty().with("request.timeout", "10s").with("cluster.partitions", 16);

    private final VirtualHosts hosts = new VirtualHosts(1);
    private final List<AsyncStore<String>> stores = new ArrayList<>();
    private final List<DynamoNode> nodes = new ArrayList<>();
    private int jobs;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("deep")
    void queue_withMoreJobsThanTombstonesFit_slowsDownAndNoWriteFails(int count) {
        start(count, CONFIG);

        work(1_000);

        assertThat(hosts.now()).isBetween(Duration.ofSeconds(80), Duration.ofSeconds(240));
    }

    @Test
    void writeIds_neverFillTheMemory() {
        start(1, CONFIG);
        AsyncStore<String> orders = nodes.getFirst()
                .store("orders", Codec.utf8(), Reconciler.siblings())
                .async();

        for (int round = 0; round < 50; round++) {
            hosts.await(stores.getFirst().putAll(IntStream.range(0, 100).mapToObj(i -> Map.entry("key" + i, "v"))));
            hosts.await(orders.put("order" + round, "tea"));
        }

        assertThat(nodes.getFirst().health().ready()).isTrue();
    }

    @Test
    @Tag("nightly")
    void writeIds_beyondTheirLimit_slowTheWriterDown() {
        start(1, CONFIG);
        Duration start = hosts.now();

        // The throttle begins at half of 16 MiB, which is 65,536 ids.
        for (int round = 0; round < 1_000; round++) {
            hosts.await(stores.getFirst().putAll(IntStream.range(0, 100).mapToObj(i -> Map.entry("key" + i, "v"))));
        }

        assertThat(hosts.now().minus(start)).isBetween(Duration.ofSeconds(3), Duration.ofSeconds(20));
    }

    @Test
    void queue_whileThereIsRoom_isNotSlowedDown() {
        start(1, CONFIG);
        Duration start = hosts.now();

        work(250);

        assertThat(hosts.now().minus(start)).isLessThan(Duration.ofSeconds(1));
    }

    @Test
    void queue_whileNothingIsPurged_fillsTheMemory_whichSaysSo() {
        start(1, CONFIG.with("session.lifetime", "30d").with("request.timeout", "20ms"));

        assertThatThrownBy(() -> work(1_000))
                .rootCause()
                .hasMessageMatching(
                        ".*holds 0 values, \\d+ tombstones.*wait for tombstones to be purged.*storage.memory.max-bytes.*");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void deletes_thatUseUpTheReserve_leaveTheNodesLive_andArePurged(int count) {
        start(count, CONFIG);
        Random random = new Random(count);
        for (int i = 0, refused = 0; refused < 100; i++) {
            // Shorter and shorter keys take the last free bytes.
            String key = i + "x".repeat(random.nextInt(100 - refused));
            refused += hosts.await(stores.get(0).delete(key, Context.none()).handle((done, e) -> e == null ? 0 : 1));
        }
        assertThat(nodes).map(DynamoNode::health).allMatch(health -> health.live() && !health.ready());

        hosts.runTo(hosts.now().plusMinutes(4));

        assertThat(nodes).map(DynamoNode::health).allMatch(Health::ready);
        work(10);
    }

    @Test
    void waitingPut_nodeIsClosed_isNotApplied() {
        CompletionStage<WriteResult> last;
        DynamoConfig config = CONFIG.with("storage.memory.max-bytes", "64KiB").with("session.lifetime", "30d");
        try (DynamoNode node = DynamoNode.open(config.with("request.timeout", "1ms")
                .with("stores.jobs.timeout", "1h")
                .with("write-id.retention", "1h"))) {
            Store<String> store = node.store("jobs", Codec.utf8(), Reconciler.siblings());
            IntStream.range(0, 120).forEach(i -> store.put("job" + i, "job", Context.none()));
            IntStream.range(0, 120)
                    .forEach(i -> store.delete("job" + i, store.get("job" + i).context()));
            last = store.async().put("last", "job", Context.none());
        }

        assertThatThrownBy(last.toCompletableFuture()::join)
                .cause()
                .isInstanceOfSatisfying(
                        UnavailableException.class,
                        closed -> assertThat(closed.outcome()).isEqualTo(Outcome.NOT_APPLIED));
    }

    private void work(int more) {
        for (int end = jobs + more; jobs < end; jobs++) {
            AsyncStore<String> store = stores.get(jobs % stores.size());
            WriteResult put = hosts.await(store.put("job" + jobs, "job", Context.none()));
            hosts.await(store.delete("job" + jobs, put.context()));
        }
    }

    private void start(int count, DynamoConfig given) {
        DynamoConfig config = given;
        for (int i = 0; i < count; i++) {
            config = config.with("cluster.seeds." + i, "virtual:" + (i + 1));
        }
        List<CompletableFuture<DynamoNode>> starts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            StorageEngine engine = new MemoryStorageProvider()
                    .configure(new PluginConfig("storage.memory", Map.of("max-bytes", new Setting("256KiB", "test"))))
                    .open();
            starts.add(hosts.start(config.with("node.id", "n" + i), i + 1, engine));
        }
        for (CompletableFuture<DynamoNode> start : starts) {
            DynamoNode node = hosts.await(start);
            hosts.runUntil(() -> node.health().ready());
            nodes.add(node);
            stores.add(node.store("jobs", Codec.utf8(), Reconciler.siblings()).async());
        }
    }
}
