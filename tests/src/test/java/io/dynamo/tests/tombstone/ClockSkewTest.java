package io.dynamo.tests.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.admin.Health;
import io.dynamo.testkit.SimulatedCluster;
import io.dynamo.tests.scripted.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node whose clock is beyond {@code clock.skew-max} reports that, and uses the members' median for expiry. */
class ClockSkewTest {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration LIFETIME = Duration.ofMinutes(30);
    private static final Duration HEARTBEATS = Duration.ofSeconds(3);

    private SimulatedCluster cluster;

    private void start(int nodes) {
        cluster = SimulatedCluster.start(
                1,
                nodes,
                DynamoConfig.empty().with("cluster.partitions", 16).with("stores.notes.expires-after", "30m"));
        notes("a").put("k", "old");
    }

    private Store<String> notes(String node) {
        return cluster.open(node).store("notes", Codec.utf8(), Reconciler.siblings());
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "3, -1", "4, 1", "4, -1", "5, 1"})
    void oneWrongClock_neitherJudgesNorSetsExpiry_evenBeforeTheNextHeartbeat(int nodes, int hours) {
        start(nodes);
        notes("a")
                .put("expired", "v", Option.expiresAt(cluster.clock().instant().minusSeconds(1)));
        cluster.jumpClock("b", Duration.ofHours(hours));

        assertThat(notes("b").keys()).containsExactly("k");
        assertThat(notes("b").get("expired").value()).isEmpty();
        assertUsesTheRightTime("b");
    }

    @Test
    void wrongClock_isReportedByItsNodeAlone_untilItIsRight() {
        start(3);
        cluster.jumpClock("b", HOUR);
        cluster.run(HEARTBEATS);
        Health health = cluster.open("b").health();
        assertThat(health.serving()).isTrue();
        assertThat(health.ready()).isFalse();
        assertThat(health.problem()).contains("ahead of", "clock.skew-max = 30000 ms");
        assertThat(cluster.open("a").health().ready()).isTrue();

        cluster.jumpClock("b", HOUR.negated());
        assertThat(cluster.open("b").health().ready()).isTrue();
    }

    @Test
    void watch_thatSawAKeyExpireByAWrongClock_showsItAgainOnceTheClockIsRight() {
        start(3);
        cluster.run(HEARTBEATS);
        cluster.isolate("b");
        cluster.crash("b");
        cluster.jumpClock("b", HOUR);
        List<List<String>> states = new ArrayList<>();
        notes("b").watch("k", read -> states.add(read.siblings()), Option.r(1));

        cluster.endFaults();
        cluster.run(Duration.ofSeconds(10));

        assertThat(states).containsExactly(List.of(), List.of("old"));
    }

    @Test
    void wrongClock_isLoggedOnce_byItsNodeAlone() {
        start(3);
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            cluster.jumpClock("b", HOUR);
            cluster.run(HEARTBEATS);
        } finally {
            System.setErr(before);
        }
        assertThat(log.toString(StandardCharsets.UTF_8))
                .containsOnlyOnce("its clock is")
                .containsPattern("WARN.*node b: its clock is \\d+ ms ahead of .*clock.skew-max = 30000 ms");
    }

    @Test
    void memberThatIsDown_keepsItsVote() {
        start(3);
        cluster.crash("c");
        cluster.jumpClock("b", HOUR);
        cluster.run(Duration.ofSeconds(10));
        assertUsesTheRightTime("b");
    }

    @Test
    void memberThatWentDownWithAWrongClock_losesItsVote() {
        start(3);
        cluster.jumpClock("c", HOUR);
        cluster.run(HEARTBEATS);
        cluster.crash("c");
        cluster.run(Duration.ofSeconds(10));
        cluster.jumpClock("b", HOUR);
        cluster.run(HEARTBEATS);
        assertKeepsTheValue("a");
        assertKeepsTheValue("b");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void lateAnswersToHeartbeats_doNotShiftTheTime(int hours) {
        try (TestCluster scripted = TestCluster.unstarted(3, "clock.skew-max", "2s")) {
            scripted.setClock("b", Duration.ofHours(hours));
            List.of("a", "b", "c").forEach(id -> scripted.start(id));
            scripted.link();
            scripted.network.slow(
                    message -> message.touches("b"), Duration.ofSeconds(5).toNanos());
            scripted.time.run(Duration.ofSeconds(15));
            long right = scripted.core("a").runtime().wallMillis();
            assertThat(scripted.core("b").services().clock().millis()).isBetween(right - 100, right + 100);
        }
    }

    @Test
    void restartWithAWrongClock_expiresNothing() {
        start(3);
        cluster.crash("b");
        cluster.crash("c");
        cluster.jumpClock("b", HOUR);
        cluster.boot("b");
        assertKeepsTheValue("b");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void twoNodesThatDisagree_expireNothingEarly(int hours) {
        start(2);
        cluster.jumpClock("b", Duration.ofHours(hours));
        cluster.run(HEARTBEATS);
        for (String node : cluster.ids()) {
            assertThat(cluster.open(node).health().problem()).contains("clock.skew-max");
            assertKeepsTheValue(node);
            notes(node).put(node, "v");
        }
        cluster.jumpClock("b", Duration.ofHours(-hours));
        cluster.run(HEARTBEATS);
        assertThat(notes("a").keys()).containsExactlyInAnyOrder("k", "a", "b");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void allClocksJump_theClusterFollows(int nodes) {
        start(nodes);
        cluster.ids().forEach(node -> cluster.jumpClock(node, HOUR));
        cluster.run(HEARTBEATS);
        assertThat(notes("a").get("k").value()).isEmpty();
        assertThat(cluster.open("a").health().ready()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void retryThroughAWrongClock_hasTheRightLifetime(int hours) {
        start(3);
        cluster.jumpClock("b", Duration.ofHours(hours));
        WriteId made = notes("b").put("other", "v").id();
        notes("b").put("new", "v", Context.none(), Option.retryOf(new WriteId(made.epochMillis(), 1)));
        assertHasAFullLifetime("new");
    }

    @Test
    void lwwRetryThroughASlowClock_keepsALaterWrite() {
        start(3);
        WriteId early = new WriteId(cluster.clock().millis(), 1);
        cluster.run(HEARTBEATS);
        latest("a").put("k", "later", Context.none(), Option.w(3));
        cluster.jumpClock("b", HOUR.negated());

        latest("b").put("k", "earlier", Context.none(), Option.retryOf(early));

        assertThat(latest("a").get("k", Option.r(3)).value()).contains("later");
    }

    private Store<String> latest(String node) {
        return cluster.open(node).store("latest", Codec.utf8(), Reconciler.lastWriteWins());
    }

    private void assertUsesTheRightTime(String node) {
        assertKeepsTheValue(node);
        notes(node).put("new", "v");
        assertHasAFullLifetime("new");
    }

    private void assertKeepsTheValue(String node) {
        assertThat(notes(node)
                        .update("k", old -> Optional.of(old.orElse("") + "+"))
                        .orElseThrow())
                .startsWith("old");
    }

    private void assertHasAFullLifetime(String key) {
        Instant end = cluster.clock().instant().plus(LIFETIME);
        assertThat(notes("a").get(key).expiresAt().orElseThrow()).isBetween(end.minusSeconds(1), end.plusSeconds(1));
    }
}
