package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Reconciler;
import io.dynamo.testkit.SimulatedCluster;
import io.dynamo.testsupport.Tier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Shows that busy records stay small while a member is down, so that nothing can be compacted (ADR 0045). */
@Tag("deep")
@Tag("nightly")
class MemberDownTest {
    record Room(Set<String> online) {}

    record Votes(@Sum Map<String, Long> options) {}

    private static final List<String> WRITERS = List.of("a", "b", "c", "d");

    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 5, DynamoConfig.empty().with("cluster.partitions", 16));
    private final Random random = new Random(1);
    private final Map<String, Integer> largest = new TreeMap<>();
    private long rounds;

    @Test
    @Timeout(3_600)
    void records_throughAWeek_stayWithinThreeTimesTheirQuietSize() {
        write(Duration.ofMinutes(5));
        Map<String, Integer> quiet = new TreeMap<>(largest);
        cluster.crash("e");

        write(Duration.ofMinutes(Tier.size(30, 7 * 24 * 60)));
        cluster.boot("e");
        write(Duration.ofMinutes(5));

        System.out.println("bytes with all members: " + quiet + "; at most: " + largest);
        quiet.forEach((store, bytes) -> assertThat(largest.get(store)).as(store).isLessThanOrEqualTo(3 * bytes));
        assertThat(votes("e", "busy").get("k").orElseThrow().options().values())
                .hasSize(200)
                .containsOnly(rounds);
    }

    /** Each writer changes the busy sums once a minute, and the rare ones every five minutes. */
    private void write(Duration duration) {
        for (long left = duration.toSeconds(); left > 0; left -= 15) {
            String writer = WRITERS.get((int) (rounds++ % WRITERS.size()));
            Set<String> users = new TreeSet<>();
            while (users.size() < 100) {
                users.add(new UUID(random.nextLong(), random.nextLong()).toString());
            }
            Records.open(cluster.open(writer), "rooms", new Room(Set.of())).update("k", room -> new Room(users));
            measure("rooms");
            vote(writer, "busy");
            if (rounds % 5 == 0) {
                vote(writer, "rare");
            }
            cluster.run(Duration.ofSeconds(15));
        }
    }

    private Records<Votes> votes(String node, String store) {
        return Records.open(cluster.open(node), store, new Votes(Map.of()));
    }

    private void vote(String writer, String store) {
        votes(writer, store).update("k", old -> {
            Map<String, Long> options = new TreeMap<>(old.options());
            for (int i = 0; i < 200; i++) {
                options.merge("option-" + i, 1L, Long::sum);
            }
            return new Votes(options);
        });
        measure(store);
    }

    private void measure(String store) {
        List<byte[]> stored = cluster.open("a")
                .store(store, Codec.bytes(), Reconciler.<byte[]>siblings())
                .get("k")
                .siblings();
        largest.merge(store, stored.stream().mapToInt(bytes -> bytes.length).sum(), Math::max);
    }
}
