package io.dynamo.json;

import static io.dynamo.json.Player.inPlace;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Watch;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Deletes, expires and watches a record with a list. */
class ListLifecycleTest {
    record Log(List<String> lines) {}

    private static final Log NEW = new Log(List.of());
    private static final Log FULL = new Log(List.of("y", "x"));
    private static final Duration LIFETIME = Duration.ofSeconds(5);

    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 3, DynamoConfig.empty().with("cluster.partitions", 4));
    private final Records<Log> a = Records.open(cluster.open("a"), "logs", NEW);
    private final Records<Log> b = Records.open(cluster.open("b"), "logs", NEW);

    @Test
    void delete_winsOverAConcurrentAppend() {
        a.put("k", FULL);
        LateEdit.beside(() -> b.delete("k"), cluster.node("a"), "logs", "k", NEW, inPlace(log -> log.lines.add("z")));

        assertThat(b.update("k", inPlace(log -> log.lines.add("x"))).lines).containsExactly("x");
    }

    @Test
    void list_keepsAllElementsUntilItsKeyExpires_andThenStartsEmpty() {
        a.put("k", FULL, Option.expiresAfter(LIFETIME), Option.w(3));
        cluster.isolate("b");
        Option longer = Option.expiresAfter(LIFETIME.multipliedBy(3));
        b.update("k", inPlace(log -> log.lines.add(0, "w")), longer, Option.r(1), Option.w(1));
        a.update("k", inPlace(log -> log.lines.add("z")));
        cluster.reconnectAll();

        cluster.run(LIFETIME.multipliedBy(2));
        assertThat(b.get("k").orElseThrow().lines).containsExactly("w", "y", "x", "z");
        cluster.run(LIFETIME.multipliedBy(2));
        assertThat(b.get("k")).isEmpty();
        a.update("k", inPlace(log -> log.lines.add("x")));
        assertThat(b.get("k").orElseThrow().lines).containsExactly("x");
    }

    @Test
    void watch_reportsAPutAnAppendAMoveAndADelete() {
        List<String> seen = new ArrayList<>();
        a.put("k", FULL);
        Watch watch = b.watch(
                "k",
                found -> seen.add(found.map(log -> String.join("", log.lines)).orElse("none")));

        for (Runnable change : List.<Runnable>of(
                () -> a.put("k", FULL),
                () -> a.update("k", inPlace(log -> log.lines.add("z"))),
                () -> a.update("k", inPlace(log -> Collections.rotate(log.lines, 1))),
                () -> a.delete("k"))) {
            change.run();
            cluster.run(Duration.ofSeconds(1));
        }
        watch.close();

        assertThat(seen).containsExactly("yx", "yxz", "zyx", "none");
    }
}
