package io.dynamo.tests.store;

import static io.dynamo.tests.scripted.TestCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.Store;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GroupChangesResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.GroupChanges;
import io.dynamo.spi.internal.TokenLayout;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the long polls on a group without a watch, whose rescans would hide a lost change. */
class GroupPollTest {
    private static final String GROUP = "{g}";
    private static final Duration AT_ONCE = Duration.ofMillis(10);

    private final TestCluster cluster = TestCluster.of(5, "cluster.partitions", "8");
    private final List<String> nodes = cluster.preferenceList(GROUP);
    private final String first = nodes.get(0);
    private final String second = nodes.get(1);
    private final String outsider = nodes.get(4);
    private final Store<String> notes = cluster.text(nodes.get(2));

    /** Follows the change log of one primary. */
    private final class Poller {
        private final ByteStore store;
        private final String prefix;
        private final int rank;
        private long cursor;

        Poller(String node, String prefix, int rank) {
            this.store = bytes(node);
            this.prefix = prefix;
            this.rank = rank;
            assertThat(next().isReset()).isTrue();
        }

        CompletableFuture<GroupChanges> poll() {
            return store.awaitGroup(
                    prefix, rank, cursor, Duration.ofSeconds(100).toNanos());
        }

        GroupChanges next() {
            GroupChanges changes = await(poll(), AT_ONCE);
            cursor = changes.cursor();
            return changes;
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void forwardedPolls_waitAtTwoPrimaries_andAnnounceTheContextOfARead() {
        var polls = List.of(new Poller(outsider, GROUP, 0).poll(), new Poller(outsider, GROUP, 1).poll());
        notes.put("{other}1", "v");
        cluster.time.run(Duration.ofSeconds(70));
        assertThat(waitCounts()).containsExactly(1, 1, 0, 0, 2);

        notes.put("{g}1", "v");

        Context read = notes.get("{g}1").context();
        polls.forEach(poll -> assertThat(await(poll, AT_ONCE).contexts())
                .containsOnlyKeys("{g}1")
                .allSatisfy((key, announced) -> assertThat(TokenLayout.haveSameVersions(announced, read))
                        .isTrue()));
        assertThat(waitCounts()).containsOnly(0);
    }

    @Test
    void nestedPrefixes_eachGetTheirOwnKeys() {
        List<String> names = List.of("{g}", "{g}a", "{g}aa", "{g}ab", "{g}abc", "{g}b", "{g}é");
        List<Poller> pollers =
                names.stream().map(name -> new Poller(first, name, 0)).toList();

        names.forEach(key -> notes.put(key, "v", Option.w(3)));

        for (Poller poller : pollers) {
            assertThat(poller.next().contexts())
                    .containsOnlyKeys(names.stream()
                            .filter(key -> key.startsWith(poller.prefix))
                            .toList());
        }
    }

    @Test
    void write_underNestedPrefixes_isReadOnceForAllLogs() {
        String key = GROUP + "a".repeat(20);
        List<Poller> pollers = IntStream.rangeClosed(GROUP.length(), key.length())
                .mapToObj(length -> new Poller(outsider, key.substring(0, length), 0))
                .toList();

        notes.put(key, "v", Option.w(3));

        pollers.forEach(poller -> assertThat(poller.next().contexts()).containsOnlyKeys(key));
        // Each read of the record builds a new object.
        var changes = cluster.network.sent(GroupChangesResponse.class).stream()
                .flatMap(sent -> ((GroupChangesResponse) sent.message()).changes().stream())
                .toList();
        assertThat(changes)
                .hasSameSizeAs(pollers)
                .allSatisfy(one -> assertThat(one).isSameAs(changes.get(0)));
    }

    @Test
    void batch_arrivesInPages_unlessThePollIsTooFarBehind() {
        Poller poller = new Poller(outsider, GROUP, 0);
        Map<String, String> batch = putAll(GROUP, 300);
        assertThat(cluster.network.sent(BatchReplicaRequest.class)).isNotEmpty();

        List<String> keys = new ArrayList<>();
        for (int page = 0; page < 3; page++) {
            keys.addAll(poller.next().contexts().keySet());
        }
        assertThat(keys).containsExactlyInAnyOrderElementsOf(batch.keySet());

        putAll(GROUP, 1_025);
        assertThat(poller.next().isReset()).isTrue();
    }

    @Test
    void writeThatAPrimaryMissed_isAnnouncedByTheOther_andAfterRepairByItself() {
        var missed = new Poller(outsider, GROUP, 0).poll();
        Poller other = new Poller(outsider, GROUP, 1);
        cluster.network.lose(
                sent -> sent.is(PutReplicaRequest.class) && sent.to().equals(first));
        notes.put("{g}1", "v");
        assertThat(other.next().contexts()).containsOnlyKeys("{g}1");
        assertThat(missed).isNotDone();

        cluster.network.heal();
        cluster.core(first)
                .compareNow(
                        cluster.core(first)
                                .services()
                                .storedKeyOf("notes", TestCluster.TEXT.encode(GROUP))
                                .partition(),
                        result -> {});

        assertThat(await(missed, SECOND.multipliedBy(3)).contexts()).containsOnlyKeys("{g}1");
    }

    @Test
    void announcedRead_atAStalePrimary_includesTheAnnouncementAndItsSession() {
        Poller poller = new Poller(second, GROUP, 0);
        cluster.network.lose(
                sent -> sent.is(PutReplicaRequest.class) && sent.to().equals(first));
        notes.put("{g}1", "announced");
        Context announced = poller.next().contexts().get("{g}1");
        assertThat(readAtFirst(announced, Context.none()).values()).hasSize(1);

        Context seen = notes.put("{g}1", "seen", Context.none()).context();
        assertThat(readAtFirst(announced, seen).values()).hasSize(2);
    }

    private ByteStore.Siblings readAtFirst(Context announced, Context seen) {
        RequestOptions options = RequestOptions.of(Verb.GET, Option.r(1), Option.session(seen));
        return await(bytes(first).getAnnounced("{g}1", announced, options, SECOND.toNanos()), SECOND);
    }

    @Test
    void lostResponse_losesNoChange() {
        Poller poller = new Poller(outsider, GROUP, 0);
        var lost = bytes(outsider).awaitGroup(GROUP, 0, poller.cursor, SECOND.toNanos());
        cluster.network.lose(sent -> sent.is(GroupChangesResponse.class));
        notes.put("{g}1", "v");
        assertThat(await(lost, SECOND)).isEqualTo(new GroupChanges(poller.cursor, false, Map.of()));

        cluster.network.heal();
        assertThat(poller.next().contexts()).containsOnlyKeys("{g}1");
    }

    @Test
    void cursor_isReset_byARestart_aDrop_andALeave() {
        Poller poller = new Poller(outsider, GROUP, 0);
        cluster.restart(first);
        assertThat(poller.next().isReset()).isTrue();

        var admin = cluster.node(outsider).admin();
        assertResets(
                poller,
                () -> await(admin.change(StoreDrop.of("notes").forced()).toCompletableFuture(), Duration.ofMinutes(1)));
        assertResets(
                poller,
                () -> await(admin.change(MembershipChange.leave(first)).toCompletableFuture(), Duration.ofMinutes(1)));
    }

    @Test
    void cursor_isReset_whenItsPrimaryCrashes() {
        assertResets(new Poller(outsider, GROUP, 0), () -> cluster.kill(first));
    }

    private void assertResets(Poller poller, Runnable event) {
        var held = poller.poll();
        cluster.time.run(AT_ONCE);
        event.run();
        cluster.awaitFailureDetection();
        assertThat(held).isCompleted();
        assertThat(poller.next().isReset()).isTrue();
    }

    @Test
    void manyPolls_areAllWoken_orReleasedWhenCancelled() {
        Poller poller = new Poller(outsider, GROUP, 0);
        var polls = IntStream.range(0, 300).mapToObj(i -> poller.poll()).toList();
        polls.subList(0, 100).forEach(poll -> poll.cancel(false));
        cluster.time.run(SECOND);
        assertThat(waitCounts()).containsExactly(200, 0, 0, 0, 200);

        notes.put("{g}1", "v");

        polls.subList(100, 300)
                .forEach(poll -> assertThat(await(poll, AT_ONCE).contexts()).hasSize(1));
    }

    @Test
    void floodOfPrefixes_isRefusedAtTheLimit_sparesOpenLogs_andIsForgotten() {
        Poller earlier = new Poller(outsider, GROUP, 0);
        ByteStore store = bytes(first);
        long accepted = IntStream.range(0, 12_000)
                .mapToObj(i -> store.awaitGroup(GROUP + i + "x".repeat(1_000), 0, 0, 1))
                .takeWhile(poll -> !poll.isCompletedExceptionally())
                .count();
        assertThat(accepted).isBetween(10_000L, 11_000L);
        assertThatThrownBy(() -> new Poller(outsider, "{g}late", 0)).hasMessageContaining("no room for more watches");
        notes.put("{g}1", "v");
        assertThat(earlier.next().contexts()).containsOnlyKeys("{g}1");

        cluster.time.run(Duration.ofSeconds(61));
        assertThat(new Poller(outsider, "{g}late", 0).cursor).isNotZero();
    }

    @Test
    void floodOfChanges_evictsTheOldest_whosePollsAreReset() {
        Poller quiet = new Poller(first, "{g}quiet", 0);
        notes.put("{g}quiet", "v");
        List<Poller> nested = IntStream.range(1, 200)
                .mapToObj(i -> new Poller(first, GROUP + "x".repeat(i), 0))
                .toList();

        putAll(GROUP + "x".repeat(1_000), 10);

        assertThat(nested).allMatch(poller -> poller.next().isReset());
        assertThat(quiet.next().isReset()).isTrue();
        notes.put("{g}quiet", "w");
        assertThat(quiet.next().contexts()).containsOnlyKeys("{g}quiet");
    }

    private Map<String, String> putAll(String prefix, int count) {
        Map<String, String> entries = new TreeMap<>();
        IntStream.range(0, count).forEach(i -> entries.put(prefix + i, "v"));
        notes.putAll(entries.entrySet().stream());
        cluster.time.run(AT_ONCE);
        return entries;
    }

    private ByteStore bytes(String node) {
        return cluster.node(node).serve("notes", StoreMode.SIBLINGS, Runnable::run);
    }

    private List<Integer> waitCounts() {
        return nodes.stream().map(id -> cluster.core(id).longPollCount()).toList();
    }

    private <T> T await(CompletableFuture<T> result, Duration limit) {
        cluster.time.runUntil(result::isDone, limit);
        assertThat(result).isDone();
        return result.join();
    }
}
