package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.api.AsyncClaims;
import io.dynamo.api.Claims;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.ValueException;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link Claims} in scripted situations. The simulation profile {@code claims} draws random ones. */
class ClaimsSimTest {
    private static final DynamoConfig CONFIG =
            DynamoConfig.empty().with("storage.engine", "rocksdb").with("cluster.partitions", 16);
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private SimulatedCluster cluster;

    private void start(int nodes, DynamoConfig config) {
        cluster = SimulatedCluster.start(1, nodes, config);
    }

    private Claims at(String node) {
        return Claims.open(cluster.open(node), "names");
    }

    private Store<byte[]> raw(String node) {
        return cluster.open(node).store("names", Codec.bytes(), Reconciler.siblings());
    }

    @Test
    void claim_isRepeatable_andOnlyItsOwnerReleasesIt() {
        start(3, CONFIG.with("storage.engine", "memory").with("stores.names.blind-put", "refuse"));

        assertThat(at("a").owner("ann")).isEmpty();
        assertThat(at("a").claim("ann", "one")).isTrue();
        assertThat(at("b").claim("ann", "one")).isTrue();
        assertThat(at("b").claim("ann", "two")).isFalse();
        at("c").release("ann", "two");
        assertThat(at("c").owner("ann")).contains("one");
        cluster.await(at("c").async().release("ann", "one"), LIMIT);
        assertThat(cluster.await(at("a").async().owner("ann"), LIMIT)).isEmpty();
        assertThat(at("b").claim("ann", "two")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 4, 1})
    void simultaneousClaimants_haveExactlyOneWinner_whateverTheSiblingLimit(int siblingsMax) {
        start(5, CONFIG.with("limits.siblings-max", siblingsMax));
        List<Claims> nodes = cluster.ids().stream().map(this::at).toList();

        for (String key : List.of("ann", "bob", "cy", "dee", "eve")) {
            List<CompletionStage<Boolean>> calls = IntStream.range(0, 32)
                    .mapToObj(i -> nodes.get(i % 5).async().claim(key, "owner-" + i))
                    .toList();

            List<String> winners = IntStream.range(0, 32)
                    .filter(i -> cluster.await(calls.get(i), LIMIT))
                    .mapToObj(i -> "owner-" + i)
                    .toList();
            assertThat(winners).containsExactly(at("a").owner(key).orElseThrow());
        }
    }

    @Test
    void claimantThatCrashesAtAnyMoment_neitherBlocksTheKeyNorHidesItsOwner() {
        start(3, CONFIG);
        List<Boolean> results = new ArrayList<>();

        for (int millis = 0; millis < 24; millis += 2) {
            String key = "key-" + millis;
            var _ = at("a").async().claim(key, "crashed");
            cluster.run(Duration.ofMillis(millis));
            cluster.crash("a");

            boolean isWon = at("b").claim(key, "next");
            cluster.restart("a");
            assertThat(at("a").owner(key)).contains(isWon ? "next" : "crashed");
            assertThat(at("a").claim(key, "crashed")).isEqualTo(!isWon);
            results.add(isWon);
        }
        assertThat(results).contains(true, false);
    }

    @Test
    void failedClaim_reportsItsOutcome_andStaysReleased() {
        start(3, CONFIG);
        List<Outcome> outcomes = new ArrayList<>();

        for (int micros = 0; micros < 12_000; micros += 400) {
            String key = "key-" + micros;
            CompletionStage<Boolean> call = at("a").async().claim(key, "one");
            cluster.run(Duration.ofNanos(1_000L * micros));
            cluster.isolate("a");
            try {
                cluster.await(call, LIMIT);
            } catch (DynamoException e) {
                assertThat(e.writeId()).isEmpty();
                assertThat(e).hasMessageNotContaining("write id");
                outcomes.add(e.outcome());
            }
            at("b").release(key, "one");
            cluster.heal();
            cluster.settle();
            assertThat(at("a").owner(key)).isEmpty();
        }
        assertThat(outcomes).contains(Outcome.NOT_APPLIED, Outcome.UNKNOWN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void claimThatItsCallerHasGivenUp_staysReleased(boolean isDerived) {
        start(3, CONFIG);
        for (int micros = 0; micros < 12_000; micros += 400) {
            String key = "key-" + micros;
            CompletableFuture<Boolean> claim = at("a").async().claim(key, "one").toCompletableFuture();
            cluster.run(Duration.ofNanos(1_000L * micros));

            (isDerived ? claim.thenApply(isWon -> isWon) : claim).completeExceptionally(new TimeoutException());
            at(isDerived ? "a" : "b").release(key, "one");
            cluster.run(Duration.ofSeconds(1));

            assertThat(at("c").owner(key)).as(key).isEmpty();
        }
    }

    @Test
    void claimantsOfOneNode_takeTurns_andShareTheirReads() {
        start(3, CONFIG);
        Duration start = cluster.now();
        at("a").claim("alone", "one");
        Duration alone = cluster.now().minus(start);

        List<CompletableFuture<Boolean>> calls = IntStream.range(0, 500)
                .mapToObj(i -> at("a").async().claim("ann", "owner-" + i).toCompletableFuture())
                .toList();
        cluster.run(alone.multipliedBy(4));

        assertThat(calls.getFirst()).isCompletedWithValue(true);
        assertThat(calls.subList(1, 500)).allSatisfy(call -> assertThat(call).isCompletedWithValue(false));
    }

    @Test
    void renewalsOfOneOwner_shareABallot_soThatAReleaseGetsThrough() {
        start(3, CONFIG);
        AsyncClaims claims = at("a").async();
        List<CompletableFuture<Boolean>> renewals = IntStream.range(0, 500)
                .mapToObj(_ -> claims.claim("ann", "one", Option.expiresAfter(Duration.ofHours(1)))
                        .toCompletableFuture())
                .toList();

        at("a").release("ann", "one");

        assertThat(renewals).allSatisfy(call -> assertThat(call).isCompletedWithValue(true));
        assertThat(at("b").owner("ann")).isEmpty();
    }

    @Test
    void waitingCall_sharesNoReadFromBeforeAnEarlierChange_orFromBeforeItBegan() {
        start(3, CONFIG);
        AsyncClaims claims = at("a").async();
        var _ = claims.owner("ann");
        cluster.run(Duration.ofNanos(1_000));
        var before = claims.owner("ann");
        var _ = claims.claim("ann", "one");
        var after = claims.owner("ann");
        var _ = claims.release("ann", "one");

        assertThat(cluster.await(claims.owner("ann"), LIMIT)).isEmpty();
        assertThat(cluster.await(before, LIMIT)).isEmpty();
        assertThat(cluster.await(after, LIMIT)).contains("one");

        // The answers of the first read are on their way while another node changes the key.
        cluster.clog("b", "a", Duration.ofMillis(100));
        cluster.clog("c", "a", Duration.ofMillis(100));
        var _ = claims.owner("ann");
        cluster.run(Duration.ofMillis(10));
        assertThat(at("b").claim("ann", "two")).isTrue();
        assertThat(cluster.await(claims.owner("ann"), LIMIT)).contains("two");
    }

    @Test
    void callsWithoutAMajority_throw_despiteWeakSettingsAndOptions() {
        start(3, CONFIG.with("quorum.r", 1).with("quorum.w", 1).with("quorum.pr", 0));
        Claims claims = at("a");
        Option[] weak = {Option.r(1), Option.w(1), Option.pr(0), Option.pw(0)};
        cluster.isolate("a");

        assertThatExceptionOfType(QuorumException.class).isThrownBy(() -> claims.claim("ann", "one", weak));
        assertThatExceptionOfType(QuorumException.class).isThrownBy(() -> claims.owner("ann", weak));
        assertThatExceptionOfType(QuorumException.class).isThrownBy(() -> claims.release("ann", "one", weak));
        assertThat(at("b").claim("ann", "two", weak)).isTrue();
    }

    @Test
    void majority_followsN() {
        start(5, CONFIG);
        Claims claims = at("a");
        assertThat(claims.claim("ann", "one")).isTrue();

        cluster.await(cluster.open("a").admin().change(new StoreQuorum("names", 5, 1, 1)), LIMIT);
        cluster.run(Duration.ofSeconds(10));
        cluster.isolate("a", "b");

        assertThatExceptionOfType(QuorumException.class)
                .isThrownBy(() -> claims.claim("bob", "one"))
                .satisfies(e -> assertThat(e.required()).isEqualTo(3));
        assertThat(at("c").owner("ann")).contains("one");
    }

    @Test
    void expiringClaim_lastsItsLifetimeOnEveryClock_andThenLeavesNothing() {
        start(3, CONFIG.with("clock.skew-max", "5s").with("stores.names.expires-after", "10s"));
        cluster.jumpClock("a", Duration.ofSeconds(-4));
        cluster.jumpClock("b", Duration.ofSeconds(4));
        assertThat(at("a").claim("ann", "one")).isTrue();
        assertThat(at("a").claim("bob", "one", Option.neverExpires())).isTrue();
        assertThat(at("a").claim("bob", "one")).isTrue();

        cluster.run(Duration.ofMillis(9_900));
        assertThat(at("b").claim("ann", "two")).isFalse();
        cluster.run(Duration.ofSeconds(3));
        assertThat(at("b").owner("ann")).isEmpty();
        assertThat(at("a").owner("ann")).as("on the slower clock").isEmpty();
        assertThat(at("a").claim("ann", "two")).isTrue();

        cluster.run(Duration.ofSeconds(110));
        assertThat(raw("c").keys()).containsExactly("bob");
        assertThat(at("c").owner("bob")).contains("one");
    }

    @Test
    void claimingAgain_extendsTheClaim() {
        start(3, CONFIG.with("clock.skew-max", "1s"));
        Option tenSeconds = Option.expiresAfter(Duration.ofSeconds(10));
        assertThat(at("a").claim("ann", "one", tenSeconds)).isTrue();
        cluster.run(Duration.ofSeconds(8));

        assertThat(at("b").claim("ann", "one", tenSeconds)).isTrue();

        cluster.run(Duration.ofSeconds(9));
        assertThat(at("c").owner("ann")).isEqualTo(Optional.of("one"));
    }

    @Test
    void ownerAboveTheValueLimit_isRefusedWithoutAWrite() {
        start(3, CONFIG.with("limits.value", "100B"));

        assertThatExceptionOfType(LimitExceededException.class)
                .isThrownBy(() -> at("a").claim("ann", "o".repeat(49)))
                .withMessageContaining("needs 101 bytes with its owner; limits.value is 100 bytes");
        assertThat(raw("a").keys()).isEmpty();
        assertThat(at("a").claim("ann", "o".repeat(48))).isTrue();
    }

    @Test
    void misuse_isRefused() {
        start(3, CONFIG);
        cluster.open("a").store("flags", Codec.utf8(), Reconciler.lastWriteWins());
        Claims claims = at("a");
        raw("a").put("text", new byte[] {'x'});

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Claims.open(cluster.open("a"), "flags"))
                .withMessageContaining("mode = lww");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> claims.claim("ann", ""))
                .withMessage("owner has 0 bytes; allowed: text of 1 to 1024 bytes as UTF-8");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> claims.claim("ann", "\uD800"))
                .withMessageContaining("unpaired surrogate");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> claims.owner("ann", Option.neverExpires()))
                .withMessageContaining("does not apply to this call of owner");
        Option past = Option.expiresAt(cluster.clock().instant().minusSeconds(60));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> claims.claim("ann", "one", past))
                .withMessageContaining("a time in the future");
        assertThatExceptionOfType(ValueException.class)
                .isThrownBy(() -> claims.claim("text", "one"))
                .withMessageContaining("not a claim");
    }
}
