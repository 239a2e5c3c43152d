package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.Store;
import io.dynamo.api.WriteResult;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CoalescedPutsTest {
    private final TestCluster cluster = TestCluster.of(3, "limits.value", "1KiB");
    private final Store<String> text = cluster.text("a");

    /** Occupies the key, so that the puts of the test wait together. */
    CoalescedPutsTest() {
        text.async().update("k", old -> old);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void burstOnOneKey_succeeds_withTheValueAndExpiryOfTheLastPut() {
        var puts = IntStream.range(1, 2_000)
                .mapToObj(i -> put("v" + i, Option.expiresAfter(Duration.ofHours(i))))
                .toList();
        await(put("last"));

        assertThat(puts.stream().map(put -> await(put).id()).distinct()).hasSizeLessThan(50);
        assertThat(text.get("k").siblings()).containsExactly("last");
        assertThat(text.get("k").expiresAt()).isEmpty();
    }

    @Test
    void contextOfAnOverwrittenPut_doesNotReplaceTheLaterPut() {
        var first = put("first");
        var second = put("second");
        Context overwritten = Context.fromToken(await(first).context().toToken());

        text.delete("k", overwritten);
        text.put("k", "third", overwritten);
        assertThat(text.get("k").siblings()).containsExactlyInAnyOrder("second", "third");

        text.delete("k", await(second).context());
        assertThat(text.get("k").siblings()).containsExactly("third");
    }

    @Test
    void contextOfAnOverwrittenPut_asASession_readsTheLaterPut() {
        cluster.network.refuse(sent -> sent.is(PutReplicaRequest.class));
        var first = put("first", Option.w(1));
        await(put("second", Option.w(1)));

        assertThat(cluster.text("c")
                        .get("k", Option.r(1), Option.session(await(first).context()))
                        .value())
                .contains("second");
    }

    @Test
    void contextOfAnOverwrittenPut_replacesTheOlderValue_onAReplicaThatMissedBothPuts() {
        text.put("k", "old", Option.w(3));
        cluster.network.refuse(sent -> sent.is(PutReplicaRequest.class));
        text.async().update("k", old -> old);
        var first = put("first", Option.w(1));
        put("second", Option.w(1));

        cluster.text("c").put("k", "third", await(first).context(), Option.w(1));

        assertThat(cluster.values("c", "k")).containsExactly("third");
    }

    @Test
    void lastPutThatIsRefused_failsAlone() {
        var first = put("first");
        var second = put("second");
        var large = put("x".repeat(2_000));

        assertThatThrownBy(() -> await(large)).isInstanceOf(LimitExceededException.class);
        assertThat(await(first).id()).isEqualTo(await(second).id());
        assertThat(text.get("k").siblings()).containsExactly("second");
    }

    @Test
    void lastPutWithAnUnknownOutcome_isNotReplacedByAnEarlierOne() {
        cluster.network.refuse(sent -> sent.is(PutReplicaRequest.class));
        var puts = List.of(put("first"), put("second"));

        assertThat(puts)
                .extracting(put -> catchThrowableOfType(DynamoException.class, () -> await(put))
                        .outcome())
                .containsExactly(Outcome.NOT_APPLIED, Outcome.UNKNOWN);
        assertThat(cluster.values("a", "k")).containsExactly("second");
    }

    @Test
    void lastPutThatIsInterruptedWhileItWrites_failsAlone() {
        var first = put("first");
        // After its slow read, the next wait of the last put is for its write.
        long readNanos = Duration.ofMillis(50).toNanos();
        cluster.network.slow(sent -> sent.is(GetReplicaRequest.class), readNanos);
        cluster.time.after(readNanos / 2, () -> cluster.interruptLaterWaits("a"));

        var failure = catchThrowableOfType(DynamoException.class, () -> text.put("k", "second"));

        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(failure.writeId()).contains(await(first).id());
        assertThat(cluster.text("b").get("k").siblings()).containsExactly("second");
    }

    @Test
    void lastPutThatIsCancelled_isStillWrittenForTheOthers() {
        var first = put("first");
        put("second").cancel(true);

        await(first);
        assertThat(cluster.values("a", "k")).containsExactly("second");
    }

    @Test
    void updateOrOtherQuorum_endsAGroup() {
        var safe = put("safe", Option.w(3));
        put("seen");
        var update = text.async().update("k", old -> old).toCompletableFuture();
        put("last");

        assertThat(await(safe).acknowledged()).hasSize(3);
        assertThat(await(update)).contains("seen");
    }

    private CompletableFuture<WriteResult> put(String value, Option... options) {
        return text.async().put("k", value, options).toCompletableFuture();
    }

    private <T> T await(CompletableFuture<T> call) {
        cluster.time.runUntil(call::isDone, Duration.ofSeconds(10));
        assertThat(call).isDone();
        try {
            return call.join();
        } catch (CompletionException e) {
            throw (RuntimeException) e.getCause();
        }
    }
}
