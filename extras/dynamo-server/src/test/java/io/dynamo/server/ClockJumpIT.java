package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets the wall clocks of three processes jump, and jump back, while clients read, write and delete. */
@Tag("nightly")
class ClockJumpIT {

    private static final String[] IDS = {"a", "b", "c"};
    private static final List<Duration> JUMPS =
            List.of(Duration.ofHours(1), Duration.ofHours(-1), Duration.ofDays(30), Duration.ofDays(-30));
    private static final Pattern SKEW = Pattern.compile("its clock is (\\d+) ms (ahead|behind)");

    private Clocks clocks;
    private Processes cluster;
    private CartLoad load;

    @BeforeEach
    void bootstrap(@TempDir Path directory) {
        clocks = new Clocks(directory);
        // Purging and anti-entropy run during each jump.
        cluster = new Processes(
                directory,
                clocks,
                "request.timeout=5s",
                "cluster.partitions=16",
                "tombstones.purge-interval=1s",
                "anti-entropy.interval=2s",
                "message.lifetime=5s",
                "stores.logins.expires-after=1d");
        load = new CartLoad(cluster, "jump", Duration.ofMillis(200));
        Stream.of(IDS).forEach(id -> clocks.set(id, Duration.ZERO));
        cluster.bootstrap(IDS);
        Stream.of(IDS).forEach(load::through);
    }

    @AfterEach
    void end() {
        if (cluster != null) {
            load.close();
            cluster.close();
        }
    }

    @Test
    void oneClock_jumps_nothingIsRefusedLostOrExpired() {
        try (DynamoClient client = DynamoClient.connect(cluster.address("a"));
                MixedLoad mixed = new MixedLoad(client)) {
            Store<String> logins = client.store("logins", Codec.utf8(), Reconciler.siblings());
            logins.put("ann", "valid for a day", Context.none());

            JUMPS.forEach(ahead -> jumpAndReturn(ahead, "a"));

            mixed.assertAllWasRight();
            assertThat(logins.get("ann").siblings()).containsExactly("valid for a day");
        }
        load.assertRefusedAtMost(0);
    }

    /** The third node follows the median, so a remote client sees the same as if all clocks had jumped. */
    @Test
    void mostClocks_jump_nothingIsLost() {
        try (DynamoClient client = DynamoClient.connect(cluster.address("a"));
                MixedLoad mixed = new MixedLoad(client)) {
            JUMPS.forEach(ahead -> jumpAndReturn(ahead, "a", "b"));

            mixed.assertAllWasRight();
        }

        load.assertRefusedAtMost(0);
    }

    /** A remote client learns the new time when its write id is refused, and sends the write again. */
    @Test
    void allClocks_jump_nothingIsLost() {
        try (DynamoClient client = DynamoClient.connect(cluster.address("a"));
                MixedLoad mixed = new MixedLoad(client)) {
            JUMPS.forEach(ahead -> jumpAndReturn(ahead, IDS));

            mixed.assertAllWasRight();
        }
        load.assertRefusedAtMost(0);
    }

    @Test
    void node_restartsWithAWrongClockAndThenARightOne_losesNothing() {
        for (Duration ahead : List.of(Duration.ofDays(-30), Duration.ofDays(30), Duration.ZERO)) {
            cluster.kill("a");
            clocks.set("a", ahead);
            cluster.start("a");
            awaitClock("a", ahead);
            load.awaitMoreThrough(IDS);
            load.awaitNothingIsLost("a starts " + ahead + " ahead");
        }
    }

    private void jumpAndReturn(Duration jump, String... ids) {
        for (Duration ahead : List.of(jump, Duration.ZERO)) {
            Stream.of(ids).forEach(id -> clocks.set(id, ahead));
            Stream.of(ids).forEach(id -> awaitClock(id, ahead));
            load.awaitMore(80);
            load.awaitNothingIsLost(List.of(ids) + " " + ahead + " ahead");
        }
    }

    /** A node whose clock differs from the median reports the median as its time, and the difference as a problem. */
    private void awaitClock(String id, Duration ahead) {
        patiently("the clock of " + id).until(() -> {
            Matcher skew = SKEW.matcher(cluster.client(id).health().getProblem());
            long skewMillis =
                    skew.find() ? Long.parseLong(skew.group(1)) * (skew.group(2).equals("ahead") ? 1 : -1) : 0;
            Instant own = cluster.client(id).now().plusMillis(skewMillis);
            return Duration.between(Instant.now().plus(ahead), own).toMinutes() == 0;
        });
    }
}
