package io.dynamo.tests.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A program that always ends before a purge round leaves long contexts. Its keys stay usable, and are pruned later. */
class ShortRunsTest {

    record Player(String name, @Sum long coins) {}

    private final SimulatedCluster cluster = SimulatedCluster.start(
            1, 1, DynamoConfig.empty().with("storage.engine", "rocksdb").with("cluster.partitions", 8));

    @Test
    @Tag("nightly")
    void aThousandShortRuns_leaveTheKeysUsable() {
        int runs = 1_000;
        for (int run = 1; run <= runs; run++) {
            cluster.stop("a");
            cluster.run(Duration.ofSeconds(5));
            players().update("alice", player -> new Player("Alice", player.coins() + 1));
            flags().put("release", "r" + run);
        }

        Context seen = Context.fromToken(flags().get("release").context().toToken());
        assertThat(seen.toBytes().length).isGreaterThan(runs * 16);
        List<String> watched = new ArrayList<>();
        try (Watch watch = flags().watch("release", read -> watched.addAll(read.siblings()))) {
            flags().put("release", "last", seen);
            cluster.run(Duration.ofSeconds(5));
            assertThat(watch.problem()).isEmpty();
        }
        assertThat(watched).endsWith("last");
        assertThat(players().get("alice")).contains(new Player("Alice", runs));

        cluster.run(Duration.ofMinutes(5));
        assertThat(flags().get("release").siblings()).containsExactly("last");
        assertThat(flags().get("release").context().toBytes().length).isLessThan(300);
    }

    private Records<Player> players() {
        return Records.open(cluster.open("a"), "players", new Player("", 0));
    }

    private Store<String> flags() {
        return cluster.open("a").store("flags", Codec.utf8(), Reconciler.siblings());
    }
}
