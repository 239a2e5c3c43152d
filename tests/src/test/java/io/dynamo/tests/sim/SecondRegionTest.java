package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows "Adding a second region" in docs/regions.md, while a client in the first region reads and writes. */
class SecondRegionTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(80);
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final List<String> keys = new ArrayList<>();
    private VirtualCluster cluster;
    private int remoteReads;

    @ParameterizedTest
    @CsvSource({"eu, 3", "'', 4"})
    @Tag("deep")
    void raisingNFirst_keepsReadsLocal_andTheNewRegionGetsEverything(String first, int nodes) {
        start(first, nodes);

        cluster.members().enableChanges();
        cluster.await(cluster.open("a").admin().change(new StoreQuorum("", 6, 2, 2)), LIMIT);
        addRegion(first);

        assertThat(remoteReads).isZero();
        assertThat(keys)
                .allSatisfy(key ->
                        assertThat(cluster.members().primaries("notes", key, 6)).containsAll(cluster.ids("us")));
        write(Option.pw(4));
        cluster.isolateZone(first);
        cluster.ids(first).forEach(cluster::wipe);
        Store<String> survivor = notes(cluster.ids("us").get(0));
        assertThat(keys)
                .allSatisfy(key ->
                        assertThat(survivor.get(key, Option.r(3)).value()).contains(key));
    }

    @Test
    @Tag("nightly")
    void joiningFirst_sendsReadsToTheNewRegion() {
        start("eu", 3);

        addRegion("eu");

        assertThat(remoteReads).isPositive();
    }

    private void start(String zone, int nodes) {
        cluster = VirtualCluster.start(
                1,
                Map.of(zone, nodes),
                DynamoConfig.empty().with("storage.engine", "rocksdb").with("cluster.partitions", 16));
        for (int i = 0; i < 20; i++) {
            write();
        }
    }

    private void addRegion(String first) {
        for (int i = 0; i < 3; i++) {
            cluster.join("us");
        }
        cluster.distance(first, "us", ROUND_TRIP);
        Duration end = cluster.now().plus(LIMIT);
        while (!cluster.ids().stream().allMatch(id -> cluster.machine(id).isReady())) {
            assertThat(cluster.now()).isLessThan(end);
            read(write());
            cluster.run(Duration.ofMillis(100));
        }
        keys.forEach(this::read);
    }

    private String write(Option... options) {
        String key = "key" + keys.size();
        notes("a").put(key, key, options);
        keys.add(key);
        return key;
    }

    private void read(String key) {
        Duration start = cluster.now();
        assertThat(notes("b").get(key).value()).contains(key);
        if (cluster.now().minus(start).compareTo(ROUND_TRIP) >= 0) {
            remoteReads++;
        }
    }

    private Store<String> notes(String id) {
        return cluster.open(id).store("notes", Codec.utf8(), Reconciler.siblings());
    }
}
