package io.dynamo.tests.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.Health;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A disk that hangs is noticed, holds up no request, and does not keep its node in the cluster. */
class StalledDiskTest {

    private static final Duration NOTICED_WITHIN = Duration.ofSeconds(18);

    private final VirtualCluster cluster = VirtualCluster.start(
            1, 4, DynamoConfig.empty().with("storage.engine", "rocksdb").with("cluster.partitions", 8));

    private Store<String> notes(String id) {
        return cluster.open(id).store("notes", Codec.utf8(), Reconciler.siblings());
    }

    private List<Health> health() {
        return cluster.ids().stream().map(id -> cluster.open(id).health()).toList();
    }

    /** Uses a few keys through every node, with deletes and expiry, so that all background work runs too. */
    private void load(int seconds) {
        for (int second = 0; second < seconds; second++) {
            Store<String> notes = notes(cluster.ids().get(second % 4));
            notes.put("hot", "v" + second, Option.expiresAfter(Duration.ofSeconds(30)));
            assertThat(notes.get("hot").siblings()).contains("v" + second);
            notes.put("k" + second % 23, "v");
            notes.delete("k" + second % 7);
            cluster.run(Duration.ofSeconds(1));
        }
    }

    @Test
    void hungDisk_failsNoRequest_andNoWriteIsQueuedBehindTheOverdueOne() {
        load(10);
        cluster.hangDisk("a", true);
        // Long enough for each task that has one write in flight at a time to have started it.
        load(75);
        AtomicInteger queued = new AtomicInteger();
        cluster.tapDisks((id, batch) -> queued.addAndGet(id.equals("a") ? 1 : 0));

        load(130);

        assertThat(queued).hasValue(0);
        assertThat(health()).allMatch(one -> one.live() && one.serving() && !one.ready());
        cluster.hangDisk("a", false);
        assertThat(cluster.settle()).isTrue();
    }

    @Test
    void hungDisk_isNoticedWithoutRequests() {
        cluster.hangDisk("a", true);

        cluster.run(NOTICED_WITHIN);

        assertThat(health()).allMatch(one -> one.live() && !one.ready());
        assertThat(cluster.open("a").health().problem()).contains("its disk has not completed a write");
        assertThat(cluster.open("b").health().problem()).isEqualTo("a: its storage accepts no writes");
    }

    @Test
    void pauseOfTheProcess_isNotBlamedOnTheDisk() {
        cluster.hangDisk("a", true);
        notes("b").put("k", "v");
        cluster.run(Duration.ofSeconds(1));
        cluster.pause("a", Duration.ofMinutes(1));

        cluster.run(Duration.ofSeconds(61));

        assertThat(cluster.core("a").nodeHealth().storageProblem()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failedDiskDuringAJoin_failsNoRequest_andIsNamedInTheStatus(boolean hangs) {
        cluster.hangDisk("a", hangs);
        cluster.fillDisk("a", !hangs);
        cluster.join();
        AtomicInteger frames = new AtomicInteger();
        cluster.observeFrames(frame -> frames.incrementAndGet());

        for (int i = 0; i < 100; i++) {
            notes(List.of("b", "c", "d").get(i % 3)).put("k" + i, "v");
            cluster.run(Duration.ofMillis(200));
        }

        assertThat(cluster.await(cluster.open("b").admin().status(), NOTICED_WITHIN)
                        .getProblemsList())
                .anyMatch(problem -> problem.getDescription().startsWith("a refuses writes"));
        assertThat(frames.get() / cluster.now().toSeconds())
                .as("messages per second")
                .isLessThan(1_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("deep")
    void replace_doesNotWaitForAMemberWhoseStorageHasFailed(boolean hangs) {
        notes("b").put("k", "v");
        cluster.hangDisk("a", hangs);
        cluster.fillDisk("a", !hangs);
        cluster.run(NOTICED_WITHIN);

        var replaced = cluster.open("b").admin().change(MembershipChange.replace("a", "e"));
        cluster.run(Duration.ofSeconds(5));
        cluster.join();

        assertThat(cluster.await(replaced, Duration.ofMinutes(1)).members())
                .extracting(Member::id)
                .containsExactly("b", "c", "d", "e");
        assertThat(notes("e").get("k").siblings()).containsExactly("v");
    }

    @ParameterizedTest
    @CsvSource({"a, true, false", "a, true, true", "d, true, true", "a, false, false", "d, false, true"})
    @Tag("deep")
    void memberWhoseStorageHasFailed_isRemovedOrReplacedWhileItRuns(String failed, boolean hangs, boolean isReplaced) {
        load(4);
        cluster.hangDisk(failed, hangs);
        cluster.fillDisk(failed, !hangs);
        cluster.run(NOTICED_WITHIN);
        if (isReplaced) {
            cluster.join();
            cluster.run(Duration.ofSeconds(10));
            assertThat(cluster.open("b").admin().members().waitsFor()).containsExactly(failed);
        }

        var members =
                cluster.await(cluster.open("b").admin().change(MembershipChange.remove(failed)), Duration.ofMinutes(2));

        assertThat(members.members())
                .extracting(Member::id)
                .hasSize(isReplaced ? 4 : 3)
                .doesNotContain(failed);
        assertThat(cluster.runUntil(() -> cluster.open("b").health().ready(), Duration.ofMinutes(1)))
                .isTrue();
        assertThat(notes("b").get("k3").siblings()).isEmpty();
        notes("b").put("k", "v", Option.w(3));
    }
}
