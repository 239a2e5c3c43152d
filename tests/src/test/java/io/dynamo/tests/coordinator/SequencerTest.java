package io.dynamo.tests.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.Reconciler;
import io.dynamo.core.wire.MembershipProtocol.ProbeResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestNetwork.Sent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how updates take turns at their key's sequencer, and go on when that fails (ADR 0078). */
class SequencerTest {
    private static final String KEY = "k";

    private final TestCluster cluster = TestCluster.of(5, "request.timeout", "3s");
    private final List<String> list = cluster.preferenceList(KEY);
    private final String sequencer = list.get(0);
    private final String second = list.get(1);
    private final String third = list.get(2);
    private final List<String> seen = new ArrayList<>();

    record Wallet(@Sum long coins) {}

    @AfterEach
    void close() {
        cluster.close();
    }

    private Records<Wallet> wallets(String node) {
        return Records.open(cluster.node(node), "wallets", new Wallet(0));
    }

    private static Wallet plusOne(Wallet wallet) {
        return new Wallet(wallet.coins() + 1);
    }

    private static UnaryOperator<Optional<String>> append(String letter) {
        return old -> Optional.of(old.orElse("") + letter);
    }

    /** Appends a letter. The actions run within the first runs of the function, one in each. */
    private Optional<String> appendDuring(String node, String letter, Runnable... actions) {
        return cluster.text(node).update(KEY, old -> {
            seen.add(old.orElse(""));
            if (seen.size() <= actions.length) {
                actions[seen.size() - 1].run();
            }
            return append(letter).apply(old);
        });
    }

    private void overtake() {
        cluster.text(third).update(KEY, append("t"));
    }

    private <T> T await(CompletableFuture<T> call) {
        cluster.time.runUntil(call::isDone, Duration.ofSeconds(10));
        return call.join();
    }

    @Test
    void refusal_carriesTheVersions_soThatNoSecondReadIsNeeded() {
        assertThat(appendDuring(second, "s", this::overtake, cluster.network::forget))
                .contains("ts");

        assertThat(seen).containsExactly("", "t");
        assertThat(cluster.network.sent(GetReplicaRequest.class)).isEmpty();
        assertThat(cluster.node(sequencer).stats().reruns()).isEqualTo(1);
    }

    @Test
    void secondRun_seesAPut_thatOnlyTheFirstReadHasFound() {
        cluster.network.lose(
                sent -> sent.is(PutReplicaRequest.class) && sent.to().equals(sequencer));
        Reconciler<String> sorted = (a, b) -> a.compareTo(b) < 0 ? a + b : b + a;
        var notes = cluster.node(second).store("sets", TestCluster.TEXT, sorted);
        notes.put(KEY, "p");

        Optional<String> result = notes.update(KEY, old -> {
            if (seen.add(old.orElse("")) && seen.size() == 1) {
                cluster.node(sequencer).store("sets", TestCluster.TEXT, sorted).put(KEY, "q", Context.none());
            }
            return append("!").apply(old);
        });

        assertThat(result).contains("pq!");
    }

    @Test
    void updateThatGetsNoTurnInTime_failsAsOverload_andIsNotApplied() {
        List<CompletableFuture<Optional<String>>> waiting = new ArrayList<>();
        Runnable slowlyOvertaken = () -> {
            overtake();
            cluster.time.run(Duration.ofMillis(800));
        };
        Runnable holdsTheTurn = () -> {
            waiting.add(cluster.text(third)
                    .async()
                    .update(KEY, append("x"), Option.timeout(Duration.ofMillis(600)))
                    .toCompletableFuture());
            cluster.time.run(Duration.ofMillis(800));
        };

        assertThat(appendDuring(second, "s", slowlyOvertaken, holdsTheTurn)).contains("ts");

        assertThatThrownBy(() -> await(waiting.getFirst()))
                .cause()
                .isInstanceOfSatisfying(
                        OverloadedException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED));
        assertThat(cluster.text(third).get(KEY).siblings()).containsExactly("ts");
        assertThat(cluster.node(third).stats().missedTurns()).isZero();
    }

    @Test
    void turnOfACallerThatGivesUp_endsAtOnce() {
        assertThatThrownBy(() -> appendDuring(second, "s", this::overtake, () -> {
                    throw new IllegalStateException("sold out");
                }))
                .hasMessage("sold out");
        long startNanos = cluster.time.nowNanos();

        assertThat(cluster.text(third).update(KEY, append("u"))).contains("tu");
        assertThat(Duration.ofNanos(cluster.time.nowNanos() - startNanos)).isLessThan(Duration.ofMillis(10));
    }

    @Test
    void turnOfACrashedCaller_endsWithinTheTimeoutOfTheOthers() {
        UnaryOperator<Optional<String>> crashesInItsTurn = old -> {
            if (old.isPresent()) {
                cluster.network.lose(sent -> sent.touches(list.get(4)));
                throw new IllegalStateException("crashed");
            }
            overtake();
            cluster.time.run(Duration.ofSeconds(3));
            return append("x").apply(old);
        };
        Option patient = Option.timeout(Duration.ofSeconds(10));
        assertThatThrownBy(() -> cluster.text(list.get(4)).update(KEY, crashesInItsTurn, patient))
                .hasMessage("crashed");
        cluster.kill(list.get(4));

        assertThat(cluster.text(second).update(KEY, append("s"))).contains("ts");
    }

    @Test
    void lostRefusal_isRepeated_andTheUpdateCountsOnce() {
        Runnable losesTheAnswer = () -> {
            overtake();
            cluster.network.lose(sent -> sent.is(CoordinatePutResponse.class));
            cluster.time.after(Duration.ofMillis(50).toNanos(), cluster.network::heal);
        };

        assertThat(appendDuring(second, "s", losesTheAnswer)).contains("ts");
        assertThat(cluster.text(third).get(KEY).siblings()).containsExactly("ts");
    }

    @Test
    void busySequencer_isAwaited() {
        Runnable delaysTheWrite = () -> {
            overtake();
            cluster.network.slow(
                    sent -> sent.is(CoordinatePutRequest.class),
                    Duration.ofMillis(600).toNanos());
        };

        assertThat(appendDuring(second, "s", delaysTheWrite)).contains("ts");
        assertThat(cluster.node(second).stats().missedTurns()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void silentSequencer_delaysOneUpdateByLessThan300Millis_andItsIncrementCountsOnce(int rank) {
        String caller = list.get(rank);
        wallets(caller).update(KEY, SequencerTest::plusOne);
        long startNanos = cluster.time.nowNanos();

        wallets(caller).update(KEY, wallet -> {
            cluster.network.hold(sent -> sent.touches(sequencer));
            return plusOne(wallet);
        });
        long firstNanos = cluster.time.nowNanos() - startNanos;
        wallets(caller).update(KEY, SequencerTest::plusOne);
        long secondNanos = cluster.time.nowNanos() - startNanos - firstNanos;
        cluster.network.heal();
        cluster.network.deliverHeld(1);
        cluster.time.run(TestCluster.SECOND);

        assertThat(Duration.ofNanos(firstNanos)).isLessThan(Duration.ofMillis(300));
        assertThat(Duration.ofNanos(secondNanos)).isLessThan(Duration.ofMillis(50));
        assertThat(cluster.node(caller).stats().missedTurns()).isOne();
        assertThat(wallets(sequencer).get(KEY, Option.askAll())).contains(new Wallet(3));
    }

    @Test
    void sequencerBehindASlowLink_isPassedOver_soThatUpdatesKeepTheirTime() {
        cluster.network.slow(_ -> true, Duration.ofMillis(600).toNanos());
        cluster.time.run(Duration.ofSeconds(4));
        List<String> keys = Stream.iterate(0, i -> i + 1)
                .map(i -> "w" + i)
                .filter(key -> cluster.preferenceList(key).indexOf(second) == 1)
                .limit(20)
                .toList();
        List<CompletionStage<Wallet>> updates = new ArrayList<>();

        for (String key : keys) {
            updates.add(wallets(second).async().update(key, SequencerTest::plusOne));
            cluster.time.run(Duration.ofMillis(100));
        }

        assertThat(updates.stream().map(update -> await(update.toCompletableFuture())))
                .containsOnly(new Wallet(1));
    }

    @Test
    void onePauseOfTheSequencer_doesNotMakeItSlow() {
        cluster.network.hold(sent -> sent.touches(sequencer));
        cluster.time.run(Duration.ofMillis(2_800));
        cluster.network.heal();
        cluster.network.deliverHeld(1);
        cluster.time.run(Duration.ofMillis(300));

        assertThat(appendDuring(second, "s", this::overtake)).contains("ts");
    }

    @Test
    void sequencerThatIsFarSlowerThanItsPeers_isPassedOver_untilItAnswersQuickly() {
        cluster.network.slow(
                sent -> sent.from().equals(sequencer) && !sent.is(ProbeResponse.class),
                Duration.ofMillis(350).toNanos());
        wallets(second).update(KEY, SequencerTest::plusOne);
        cluster.network.forget();

        wallets(second).update(KEY, SequencerTest::plusOne);
        assertThat(cluster.network.sent(CoordinatePutRequest.class)).isEmpty();

        cluster.network.heal();
        cluster.time.run(TestCluster.SECOND);
        wallets(second).update(KEY, SequencerTest::plusOne);
        assertThat(wallets(second).update(KEY, SequencerTest::plusOne)).isEqualTo(new Wallet(4));
        assertThat(cluster.network.sent(CoordinatePutRequest.class))
                .extracting(Sent::to)
                .containsOnly(sequencer);
    }

    @Test
    void lateRefusal_afterTheUpdateHasGoneOn_doesNotRunItAgain() {
        wallets(second).update(KEY, wallet -> {
            if (seen.add("run") && seen.size() == 1) {
                wallets(third).update(KEY, SequencerTest::plusOne);
                cluster.network.hold(sent -> sent.from().equals(sequencer) || sent.is(PutReplicaResponse.class));
                cluster.time.after(Duration.ofMillis(280).toNanos(), () -> {
                    cluster.network.heal();
                    cluster.network.deliverHeld(1);
                });
            }
            return plusOne(wallet);
        });

        assertThat(seen).hasSize(1);
        assertThat(wallets(third).get(KEY, Option.askAll())).contains(new Wallet(2));
    }

    @Test
    void sequencerWithAFullDisk_refusesNoUpdate() {
        cluster.engine(sequencer).isFull = true;

        assertThat(cluster.text(second).update(KEY, append("s"))).contains("s");
        assertThat(cluster.text(sequencer).update(KEY, append("q"))).contains("sq");
    }

    @Test
    void retryOfGetAndUpdate_returnsTheRecordBeforeItsFirstAttempt() {
        wallets(sequencer).put(KEY, new Wallet(5));
        cluster.network.lose(sent -> sent.is(PutReplicaResponse.class));
        DynamoException failure = catchThrowableOfType(
                DynamoException.class, () -> wallets(sequencer).getAndUpdate(KEY, SequencerTest::plusOne));
        cluster.network.heal();
        Option retry = Option.retryOf(failure.writeId().orElseThrow());

        assertThatThrownBy(() -> wallets(sequencer).update(KEY, SequencerTest::plusOne, retry))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("is from a call of getAndUpdate");
        assertThat(wallets(sequencer).getAndUpdate(KEY, SequencerTest::plusOne, retry))
                .isEqualTo(new Wallet(5));
        assertThat(wallets(third).get(KEY)).contains(new Wallet(6));
    }
}
