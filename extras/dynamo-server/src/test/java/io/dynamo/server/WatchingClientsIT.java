package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Watch;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Counters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills processes while two clients watch counters that a third one raises, both singly and as a group. */
@Tag("nightly")
class WatchingClientsIT {

    private static final String[] IDS = {"a", "b", "c"};
    private static final String GROUP = "{post}";
    private static final String DELETED = GROUP + "deleted";
    private static final String EXPIRED = GROUP + "expired";
    private static final List<String> KEYS = IntStream.range(0, 50)
            .mapToObj(i -> (i % 2 == 0 ? GROUP : "") + "k" + i)
            .toList();

    private record Watcher(String key, Watch watch, List<Long> seen) {}

    private final List<Watcher> watchers = new ArrayList<>();
    private final List<Map<String, List<Long>>> groups = new ArrayList<>();
    private final AtomicInteger added = new AtomicInteger();

    @Test
    void watches_whileOneNodeAndThenAllAreKilled_neverGoBack_andEndWithTheLastValue(@TempDir Path directory) {
        try (Processes cluster = new Processes(directory, "request.timeout=5s")) {
            cluster.bootstrap(IDS);
            DynamoConfig config =
                    DynamoConfig.of(Map.of("client.seeds", cluster.address("a"), "client.timeout", "10s"));
            try (DynamoClient writer = DynamoClient.connect(config);
                    DynamoClient first = DynamoClient.connect(config);
                    DynamoClient second = DynamoClient.connect(config.with("client.routing", "any"))) {
                Counters likes = Counters.open(writer, "likes");
                likes.add(DELETED, 1, Option.w(3));
                likes.add(EXPIRED, 1, Option.w(3));
                watchAll(first);
                watchAll(second);

                addDuring(likes, () -> cluster.kill("a"));
                assertWatchersCatchUp(likes, 2);
                // Node a will return with the old value.
                likes.delete(DELETED);

                addDuring(likes, () -> {
                    cluster.start("a");
                    likes.add(EXPIRED, 1, Option.expiresAfter(Duration.ofSeconds(2)));
                    cluster.kill(IDS);
                    patiently("problems")
                            .until(() -> watchers.stream()
                                    .allMatch(one -> one.watch.problem().isPresent()));
                    cluster.start(IDS);
                });
                assertWatchersCatchUp(likes, 3);
                groups.forEach(WatchingClientsIT::assertRemovalsArrive);
                System.out.println(added + " adds, "
                        + watchers.stream().mapToInt(one -> one.seen.size()).sum() + " values shown");
            }
        }
    }

    private void watchAll(DynamoClient client) {
        Counters likes = Counters.open(client, "likes");
        for (String key : KEYS) {
            List<Long> seen = new CopyOnWriteArrayList<>();
            watchers.add(new Watcher(key, likes.watch(key, seen::add), seen));
        }
        watchGroup(likes);
    }

    private void watchGroup(Counters likes) {
        Map<String, List<Long>> seen = new ConcurrentHashMap<>();
        Watch watch = likes.watchGroup(
                GROUP,
                (key, count) -> seen.computeIfAbsent(key, first -> new CopyOnWriteArrayList<>())
                        .add(count));
        assertThat(seen).isEqualTo(Map.of(DELETED, List.of(1L), EXPIRED, List.of(1L)));
        groups.add(seen);
        KEYS.stream().filter(key -> key.startsWith(GROUP)).forEach(key -> {
            // Unlike the watch of a key, it makes no call for a key that does not exist yet.
            List<Long> counts = new CopyOnWriteArrayList<>(List.of(0L));
            seen.put(key, counts);
            watchers.add(new Watcher(key, watch, counts));
        });
    }

    private static void assertRemovalsArrive(Map<String, List<Long>> seen) {
        patiently("the delete and the expiry").untilAsserted(() -> {
            assertThat(seen.get(DELETED)).containsExactly(1L, 0L);
            assertThat(seen.get(EXPIRED)).isIn(List.of(1L, 0L), List.of(1L, 2L, 0L));
        });
        assertThat(seen.keySet()).allMatch(key -> key.startsWith(GROUP));
    }

    /** Adds before, during and after a fault. */
    private void addDuring(Counters likes, Runnable fault) {
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
            while (!isOver.get()) {
                patiently("an add")
                        .pollDelay(Duration.ZERO)
                        .ignoreExceptionsInstanceOf(DynamoException.class)
                        .until(() -> isOver.get() || add(likes));
            }
        });
        try {
            awaitMoreAdds();
            fault.run();
            awaitMoreAdds();
        } finally {
            isOver.set(true);
            load.join();
        }
    }

    private boolean add(Counters likes) {
        likes.add(KEYS.get(added.get() % KEYS.size()), 1);
        added.incrementAndGet();
        return true;
    }

    private void awaitMoreAdds() {
        int wanted = added.get() + 4 * KEYS.size();
        patiently("adds").until(() -> added.get() >= wanted);
    }

    private void assertWatchersCatchUp(Counters likes, int nodesUp) {
        for (Watcher one : watchers) {
            patiently(one.key).ignoreExceptionsInstanceOf(DynamoException.class).untilAsserted(() -> {
                assertThat(one.seen).last().isEqualTo(likes.get(one.key, Option.r(nodesUp)));
                assertThat(one.watch.problem()).isEmpty();
            });
            assertThat(one.seen).startsWith(0L).isSorted();
        }
    }
}
