package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Store;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.ScanResponse;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** A key listing returns all keys of the cluster or fails; it is never partial. */
class KeysTest {

    private static List<String> async(TestCluster cluster, String node, Option... options) {
        CompletableFuture<List<String>> keys =
                cluster.text(node).async().keys(options).toCompletableFuture();
        cluster.time.runUntil(keys::isDone, TestCluster.SECOND.multipliedBy(60));
        return keys.join();
    }

    @Test
    void keys_wholeCluster_eachOnce_deletedNotListed() {
        try (TestCluster cluster = TestCluster.of(4, "cluster.partitions", "16", "stores.other.n", "1")) {
            List<String> expected = new ArrayList<>();
            Store<String> store = cluster.text("a");
            for (int i = 0; i < 60; i++) {
                Context seen = store.put("key" + i, "v" + i, Context.none()).context();
                if (i % 3 == 0) {
                    store.delete("key" + i, seen);
                } else {
                    expected.add("key" + i);
                }
            }
            store.put("key1", "sibling", Context.none());
            cluster.node("b")
                    .store("other", TestCluster.TEXT, io.dynamo.api.Reconciler.siblings())
                    .put("foreign", "x", Context.none());

            for (String node : List.of("a", "d")) {
                assertThat(cluster.text(node).keys()).containsExactlyInAnyOrderElementsOf(expected);
                assertThat(async(cluster, node)).containsExactlyInAnyOrderElementsOf(expected);
            }
            assertThat(cluster.node("d")
                            .store("other", TestCluster.TEXT, io.dynamo.api.Reconciler.siblings())
                            .keys())
                    .containsExactly("foreign");
        }
    }

    @Test
    void keys_severalPagesOnDivergentReplicas_eachOnce() {
        try (TestCluster cluster = TestCluster.of(3, "cluster.partitions", "3")) {
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < 1_200; i++) {
                // Each key is missing on one replica; reading two of them must still find it.
                String missing = String.valueOf((char) ('a' + i % 3));
                cluster.network.lose(message -> message.touches(missing));
                cluster.text(missing.equals("a") ? "b" : "a").put("key" + i, "v", Context.none());
                expected.add("key" + i);
            }
            cluster.network.heal();

            assertThat(cluster.text("a").keys()).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(async(cluster, "b")).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    @Test
    void keys_withUncommittedChanges_waitForTheCommit() {
        try (TestCluster cluster = TestCluster.of(1)) {
            Store<String> store = cluster.text("a");
            Context seen = store.put("k", "v", Context.none()).context();
            store.put("stays", "v", Context.none());
            cluster.engine("a").holdsWrites = true;
            store.async().delete("k", seen);
            store.async().put("new", "v", Context.none());

            CompletableFuture<List<String>> keys = store.async().keys().toCompletableFuture();
            cluster.time.run(Duration.ofMillis(500));

            assertThat(keys)
                    .as("whether k is deleted may still be taken back by a crash")
                    .isNotDone();
            cluster.engine("a").releaseWrites();
            cluster.time.runUntil(keys::isDone, TestCluster.SECOND);
            assertThat(keys.join()).contains("stays").doesNotContain("k");
            assertThat(store.keys()).containsExactlyInAnyOrder("stays", "new");
        }
    }

    @Test
    void keys_whenThatCommitFails_failToo() {
        try (TestCluster cluster = TestCluster.of(1)) {
            Store<String> store = cluster.text("a");
            Context seen = store.put("k", "v", Context.none()).context();
            cluster.engine("a").holdsWrites = true;
            store.async().delete("k", seen);
            CompletableFuture<List<String>> keys = store.async().keys().toCompletableFuture();
            cluster.time.run(Duration.ofMillis(100));

            cluster.engine("a").failHeldWrites();
            cluster.time.runUntil(keys::isDone, TestCluster.SECOND);

            assertUnreachable(keys::join);
            assertThat(store.keys()).as("it was not deleted").containsExactly("k");
        }
    }

    @Test
    void keys_unreachablePartition_isAnErrorNotAPartialList() {
        try (TestCluster cluster = TestCluster.of(3, "stores.notes.n", "1", "cluster.partitions", "16")) {
            for (int i = 0; i < 30; i++) {
                cluster.text("a").put("key" + i, "v", Context.none());
            }
            assertThat(cluster.text("a").keys()).hasSize(30);
            cluster.kill("c");

            assertUnreachable(() -> cluster.text("a").keys().toList());
            assertUnreachable(() -> async(cluster, "a"));
            cluster.awaitFailureDetection();
            assertUnreachable(() -> cluster.text("a").keys().toList());
            cluster.start("c");
            cluster.link();
            cluster.engine("c").failsReads = true;
            assertUnreachable(() -> cluster.text("a").keys().toList());
            assertUnreachable(() -> async(cluster, "a"));
            cluster.engine("c").failsReads = false;
            assertThat(async(cluster, "a")).hasSize(30);
        }
    }

    @Test
    void keys_readOnlyRecordsThatMayHaveNoValue_andSendNoValues() {
        try (TestCluster cluster = TestCluster.of(2, "cluster.partitions", "4")) {
            Store<String> store = cluster.text("a");
            for (int i = 0; i < 50; i++) {
                store.put("lasting" + i, "x".repeat(10_000));
                store.put("expiring" + i, "x".repeat(10_000), Option.expiresAfter(Duration.ofHours(1)));
            }
            store.delete("lasting0");
            store.put("expired", "x".repeat(10_000), Option.expiresAfter(TestCluster.SECOND));
            cluster.time.run(TestCluster.SECOND);
            cluster.restart("b");
            cluster.engine("b").recordsRead = 0;
            cluster.network.forget();

            assertThat(store.keys(Option.r(2))).hasSize(99).doesNotContain("lasting0", "expired");

            assertThat(cluster.engine("b").recordsRead).isEqualTo(2);
            assertThat(cluster.network.sent(ScanResponse.class))
                    .flatExtracting(sent -> ((ScanResponse) sent.message()).entries())
                    .hasSize(101)
                    .allMatch(entry -> entry.set().map(VersionSet::encodedBytes).orElse(0) < 1_000);
        }
    }

    @Test
    void keys_whereOnlyOneReplicaHasATombstone_followTheLaterWrite() {
        try (TestCluster cluster = TestCluster.of(3, "cluster.partitions", "3")) {
            Store<String> store = cluster.text("a");
            store.put("deleted", "v", Option.w(3));
            store.put("revived", "v", Option.w(3));
            store.delete("revived", Option.w(3));
            cluster.network.lose(message -> message.touches("c") && message.is(PutReplicaRequest.class));
            store.delete("deleted");
            store.put("revived", "again");

            assertThat(cluster.text("c").keys()).containsExactly("revived");
        }
    }

    private static void assertUnreachable(org.assertj.core.api.ThrowableAssert.ThrowingCallable keys) {
        assertThatThrownBy(keys).satisfies(thrown -> {
            Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            assertThat(failure)
                    .isInstanceOfSatisfying(
                            QuorumException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                    .hasMessageContaining("keys of notes in partition");
        });
    }
}
