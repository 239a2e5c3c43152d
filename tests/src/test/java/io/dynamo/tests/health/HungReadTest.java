package io.dynamo.tests.health;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.UnavailableException;
import io.dynamo.internal.operation.Failures;
import io.dynamo.tests.scripted.TestCluster;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A disk read that hangs blocks its lane, but no deadline depends on that lane. */
class HungReadTest {
    private final TestCluster cluster = TestCluster.of(5, "cluster.partitions", "8", "request.timeout", "3s");
    private final List<String> replicas = cluster.preferenceList("k");
    private final String hung = replicas.get(0);

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Runs a script inside a task of the key's lane. The script may let time pass, but must not block. */
    private void whileLaneHangs(Runnable script) {
        int partition = cluster.core(hung)
                .services()
                .storedKeyOf("notes", "k".getBytes(StandardCharsets.UTF_8))
                .partition();
        var task = cluster.core(hung).read(partition, data -> CompletableFuture.runAsync(script, Runnable::run));
        assertThat(task.getNow(null)).isCompleted();
    }

    private static DynamoException failure(CompletionStage<?> call) {
        Throwable failure = call.toCompletableFuture().handle((result, e) -> e).getNow(null);
        assertThat(failure).as("the failure of the call").isNotNull();
        assertThat(Failures.unwrap(failure))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("stuck");
        return (DynamoException) Failures.unwrap(failure);
    }

    @Test
    void queuedCalls_endAtTheirTimeout_andAreNeverApplied() {
        whileLaneHangs(() -> {
            CompletableFuture<?> get = cluster.text(hung).async().get("k").toCompletableFuture();
            CompletionStage<?> put = cluster.text(hung).async().put("k", "late", Context.none());
            cluster.time.run(ofMillis(2_900));
            assertThat(get).isNotDone();

            cluster.time.run(ofMillis(400));

            assertThat(List.of(failure(get), failure(put))).allMatch(e -> e.outcome() == Outcome.NOT_APPLIED);
        });

        assertThat(cluster.text(hung).get("k").value()).isEmpty();
    }

    @Test
    void laterCalls_areRefusedAtOnce_untilTheReadReturns() {
        whileLaneHangs(() -> {
            cluster.time.run(ofSeconds(4));
            CompletionStage<?> get = cluster.text(hung).async().get("k");
            cluster.time.run(ofMillis(1));

            assertThat(failure(get).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        });

        cluster.text(hung).put("k", "value");
    }

    @Test
    void shortHang_onlyDelaysCalls() {
        CompletableFuture<?>[] get = {null};
        whileLaneHangs(() -> {
            get[0] = cluster.text(hung).async().get("k").toCompletableFuture();
            cluster.time.run(ofSeconds(2));
        });
        cluster.time.run(ofMillis(100));

        assertThat(get[0]).isCompleted();
    }

    @Test
    void begunWrite_endsAsUnknown_andItsRetryBringsNothingBack() {
        CompletionStage<?> put = cluster.text(hung).async().put("k", "old", Context.none());
        whileLaneHangs(() -> cluster.time.run(ofSeconds(4)));
        DynamoException unknown = failure(put);
        assertThat(unknown.outcome()).isEqualTo(Outcome.UNKNOWN);
        cluster.time.run(ofMillis(100));
        cluster.text(hung).put("k", "new");

        cluster.text(hung)
                .put(
                        "k",
                        "old",
                        Context.none(),
                        Option.retryOf(unknown.writeId().orElseThrow()));

        assertThat(cluster.text(hung).get("k").siblings()).containsExactly("new");
    }

    @Test
    void anotherPrimaryIsDown_theThirdStillServesTheKey() {
        cluster.text(hung).put("k", "value", Context.none(), Option.w(3));
        cluster.kill(replicas.get(1));
        cluster.awaitFailureDetection();

        whileLaneHangs(() -> {
            cluster.time.run(ofSeconds(2));
            var get = cluster.text(replicas.get(2)).async().get("k").toCompletableFuture();
            cluster.time.run(ofMillis(100));

            assertThat(get).isCompletedWithValueMatching(read -> read.siblings().equals(List.of("value")));
        });
    }
}
