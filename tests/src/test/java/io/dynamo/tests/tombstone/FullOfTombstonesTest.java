package io.dynamo.tests.tombstone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.testkit.internal.VirtualHosts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replaces a dead member, as growing.md describes, after tombstones have filled the memory of the others. */
@Tag("deep")
class FullOfTombstonesTest {

    private static final DynamoConfig CONFIG = DynamoConfig.empty()
            .with("cluster.partitions", 16)
            .with("request.timeout", "200ms")
            .with("cluster.seeds.0", "virtual:1")
            .with("cluster.seeds.1", "virtual:2");
    // In bytes. The new nodes must only just fit, so all sizes have to grow with a node's metadata.
    private static final String MEMORY = "65626";
    private static final int DEAD = 3;
    private static final MembershipChange REMOVAL = MembershipChange.remove("n" + DEAD);
    private static final int KEPT_KEYS = 10;

    private final VirtualHosts hosts = new VirtualHosts(1);
    private final Map<Integer, CompletableFuture<DynamoNode>> nodes = new TreeMap<>();
    private final Map<Integer, StorageEngine> engines = new TreeMap<>();
    private int jobs;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void emptyNodeWithTheSameId_isAdvised_andFreesTheMemory(int members) {
        Throwable refusal = fillWhileAMemberIsDown(members);
        assertThat(consequences()).isNotEmpty();

        start(DEAD, MEMORY);

        assertRecoversWithin(Duration.ofMinutes(1));
        assertThat(refusal).hasMessageContaining("start an empty node with the same node.id");
    }

    /** Among five, the new node also holds partitions that only its join would have given it, until the change ends. */
    @ParameterizedTest
    @CsvSource({"3, 65626", "5, 79962"})
    void remove_afterAJoin_doesNotCountCopiedDataTwice(int members, String memory) {
        var unused = fillWhileAMemberIsDown(members);
        start(members + 1, memory);
        hosts.runTo(hosts.now().plusSeconds(20));

        assertThat(consequences()).isEmpty();
        hosts.await(first().admin().change(REMOVAL));

        assertRecoversWithin(Duration.ofMinutes(1));
    }

    @Test
    void remove_afterAJoinOfANodeThatIsTooSmall_isRefused() {
        var unused = fillWhileAMemberIsDown(3);
        start(4, "32KiB");
        hosts.runTo(hosts.now().plusSeconds(20));

        assertThat(consequences()).singleElement().asString().startsWith("node n4 would be full");
    }

    /** Returns the failure of the first write that does not fit. */
    private Throwable fillWhileAMemberIsDown(int members) {
        IntStream.rangeClosed(1, members).forEach(port -> start(port, MEMORY));
        awaitReady();
        IntStream.range(0, KEPT_KEYS).forEach(i -> store().put("kept" + i, "value", Context.none()));
        hosts.kill(DEAD);
        nodes.remove(DEAD);
        hosts.runTo(hosts.now().plusSeconds(5));
        Throwable refusal = catchThrowable(() -> work(10_000));
        assertThat(refusal).hasMessageContaining("tombstones");
        hosts.runTo(hosts.now().plusMinutes(2)); // an operator responds to the alert
        return refusal;
    }

    private void assertRecoversWithin(Duration limit) {
        Duration start = hosts.now();
        hosts.runUntil(() -> engines.values().stream()
                .allMatch(engine -> engine.statistics().getOrDefault("entries.estimated", 0L) <= KEPT_KEYS));
        awaitReady();
        assertThat(hosts.now().minus(start)).isLessThan(limit);
        assertThat(IntStream.range(0, KEPT_KEYS))
                .allMatch(i -> store().get("kept" + i).siblings().equals(List.of("value")));
        assertThat(IntStream.range(0, jobs))
                .allMatch(i -> store().get("job" + i).siblings().isEmpty());
        work(20);
    }

    private void work(int more) {
        for (int end = jobs + more; jobs < end; jobs++) {
            String key = "job" + jobs;
            store().delete(key, store().put(key, "job", Context.none()).context());
        }
    }

    private List<String> consequences() {
        return hosts.await(first().admin().plan(REMOVAL)).consequences();
    }

    private void start(int port, String memory) {
        var settings = new PluginConfig("storage.memory", Map.of("max-bytes", new Setting(memory, "test")));
        var engine = new MemoryStorageProvider().configure(settings).open();
        engines.put(port, engine);
        nodes.put(port, hosts.start(CONFIG.with("node.id", "n" + port), port, engine));
    }

    private void awaitReady() {
        hosts.runUntil(() -> nodes.values().stream()
                .allMatch(node -> node.isDone() && node.join().health().ready()));
    }

    private DynamoNode first() {
        return nodes.get(1).join();
    }

    private Store<String> store() {
        return first().store("jobs", Codec.utf8(), Reconciler.siblings());
    }
}
