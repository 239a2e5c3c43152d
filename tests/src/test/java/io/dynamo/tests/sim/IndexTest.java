package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.document.Document;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Restore;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.index.Index;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.json.Indexed;
import io.dynamo.json.Records;
import io.dynamo.proto.Finding;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.spi.internal.FieldQuery;
import io.dynamo.spi.internal.IndexTerms;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life of an index on simulated nodes: its messages, its build, its drop, and what it leaves on the disks. */
@Tag("deep")
class IndexTest extends GrowingCluster {

    record User(@Indexed String email) {}

    record Unindexed(String email) {}

    private DynamoNode node(String id) {
        return Objects.requireNonNull(cluster.node(id));
    }

    private Records<User> users(String id) {
        return Records.open(node(id), "users", new User(""));
    }

    private Records<Unindexed> unindexed(String id) {
        return Records.open(node(id), "users", new Unindexed(""));
    }

    private void load(int count) {
        unindexed("a").putAll(IntStream.range(0, count).mapToObj(i -> Map.entry("user-" + i, new Unindexed(i + "@x"))));
    }

    private List<String> find(String id, String email) {
        return users(id).find("email", email).map(Map.Entry::getKey).toList();
    }

    private void awaitBuilt() {
        assertThat(cluster.runUntil(
                        () -> cluster.ids().stream()
                                .map(id -> new IndexChecker(cluster, id))
                                .allMatch(disk -> disk.indexes().size() == 1 && disk.isComplete()),
                        LIMIT))
                .isTrue();
        cluster.run(SECOND);
    }

    private void assertDisksMatch() {
        for (String id : cluster.ids()) {
            new IndexChecker(cluster, id).assertNoEntryIsMissing();
            new IndexChecker(cluster, id).assertNoEntryIsLeftOver();
        }
    }

    private List<ScanRequest> recordScans() {
        List<ScanRequest> sent = new ArrayList<>();
        cluster.observeFrames(frame -> {
            if (MessageFrame.open(frame).message() instanceof ScanRequest request) {
                sent.add(request);
            }
        });
        return sent;
    }

    @Test
    void lookUp_asksEachNodeThatItNeedsOnce_andAvoidsOneThatPauses() {
        open(5, 3);
        load(50);
        users("a");
        awaitBuilt();
        List<ScanRequest> sent = recordScans();

        assertThat(find("a", "7@x")).containsExactly("user-7");
        assertThat(sent)
                .hasSizeBetween(1, 3)
                .allMatch(request -> request.query().isPresent());

        for (String paused : List.of("b", "c", "d", "e")) {
            cluster.pause(paused, SECOND);
            Duration start = cluster.now();
            assertThat(find("a", "7@x")).containsExactly("user-7");
            assertThat(cluster.now().minus(start)).isLessThan(Duration.ofMillis(400));
            cluster.run(SECOND);
            assertThat(cluster.settle()).isTrue();
        }
        assertThat(sent).allMatch(request -> request.query().isPresent());
    }

    @Test
    void lookUp_withoutAQuorum_failsAsAScanDoes() {
        open(3, 3);
        users("a");
        awaitBuilt();
        cluster.crash("b");
        cluster.crash("c");

        assertThatThrownBy(() -> find("a", "7@x"))
                .isInstanceOf(QuorumException.class)
                .hasMessageContaining("find in users", "1 of 2");
    }

    @Test
    void partition_betweenTheLookUpAndTheRead_failsIt_insteadOfHidingTheRecord() {
        open(5, 3);
        users("a");
        awaitBuilt();
        List<String> primaries = cluster.members().primaries("users", "ada", 3);
        String[] fallbacks =
                cluster.ids().stream().filter(id -> !primaries.contains(id)).toArray(String[]::new);
        Records<User> users = users(fallbacks[0]);
        users.put("ada", new User("ada@x"));
        cluster.observeFrames(frame -> {
            if (MessageFrame.open(frame).message() instanceof GetReplicaRequest) {
                cluster.after(Duration.ZERO, () -> cluster.isolate(fallbacks));
            }
        });

        assertThatThrownBy(() -> users.find("email", "ada@x", Option.pr(0), Option.timeout(Duration.ofSeconds(20)))
                        .toList())
                .isInstanceOf(QuorumException.class);
    }

    @Test
    void writeThatOnlyFallbacksHave_isFoundRightAfterTheOutage() {
        open(5, 3);
        users("a");
        awaitBuilt();
        List<String> primaries = cluster.members().primaries("users", "ada", 3);
        String fallback = cluster.ids().stream()
                .filter(id -> !primaries.contains(id))
                .findFirst()
                .orElseThrow();
        Records<User> users = users(fallback);
        cluster.isolate(primaries.toArray(String[]::new));
        cluster.run(Duration.ofSeconds(10));
        users.update("ada", _ -> new User("ada@x"), Option.pr(0));
        // The primaries return, but cannot store the hints.
        primaries.forEach(id -> cluster.fillDisk(id, /* isFull= */ true));
        cluster.reconnectAll();
        cluster.awaitConnections(LIMIT);

        assertThat(users.scan("")).hasSize(1);
        assertThat(find(fallback, "ada@x")).containsExactly("ada");
    }

    @Test
    void writeThatIsAcknowledgedBeforeItsCommit_isFound() {
        cluster = VirtualCluster.start(
                1,
                1,
                DynamoConfig.empty()
                        .with("stores.users.durability", "buffered")
                        .with("stores.users.unsynced-writes-max", 100));
        Records<User> users = users("a");
        awaitBuilt();
        cluster.slowDisk("a", 100);
        users.put("ada", new User("ada@x"));
        int storedKeys = new IndexChecker(cluster, "a").stored().size();

        assertThat(cluster.core("a")
                        .services()
                        .indexes()
                        .read("users", new FieldQuery("email", "\"ada@x\"", false), new byte[2], 9))
                .hasValueSatisfying(found -> assertThat(found).hasSize(1));
        cluster.run(Duration.ofSeconds(5));
        assertThat(new IndexChecker(cluster, "a").stored()).hasSize(storedKeys + 1);
    }

    @Test
    void build_isReported_andContinuesAfterAKill() {
        open(SimulationProfile.calm().with(profile(3, 3).shape()));
        load(1_500);
        cluster.slowDisk("b", 200);
        users("a");
        IndexChecker disk = new IndexChecker(cluster, "b");
        cluster.runUntil(() -> disk.indexes().stream().anyMatch(index -> index.percentBuilt() > 40), LIMIT);
        assertThat(cluster.await(node("a").admin().status(), LIMIT).getNotesList())
                .extracting(Finding::getDescription)
                .anyMatch(text -> text.matches("The index of users by email is being built: \\d\\d % on b\\."));
        assertThat(find("b", "999@x")).containsExactly("user-999");

        cluster.crash("b");
        unindexed("a").put("user-1", new Unindexed("changed@x"));
        cluster.restart("b");
        cluster.heal();
        assertThat(cluster.settle()).isTrue();
        awaitBuilt();

        assertThat(find("b", "changed@x")).containsExactly("user-1");
        assertThat(cluster.settle()).isTrue();
        assertDisksMatch();
    }

    @Test
    void entries_leaveWithTheirPartition_withTheIndex_andWithTheStore() {
        open(3, 3);
        load(300);
        Records<User> users = users("a");
        awaitBuilt();
        cluster.join();
        cluster.runUntil(() -> cluster.members().latest().currentIds().size() == 4, LIMIT);
        awaitSettled();
        awaitBuilt();
        assertDisksMatch();

        cluster.crash("c");
        TypedStore.of(node("a").store("users", Document.CODEC, Document.RECONCILER))
                .dropIndex("email");
        cluster.restart("c");
        cluster.run(Duration.ofSeconds(5));
        assertThat(users.find("email", "7@x")).hasSize(1);
        assertThat(cluster.ids())
                .allSatisfy(
                        id -> assertThat(new IndexChecker(cluster, id).stored()).isEmpty());

        users("b");
        awaitBuilt();
        cluster.await(node("a").admin().change(new StoreDrop("users", /* isForced= */ true)), LIMIT);
        cluster.run(SECOND);
        assertThat(cluster.ids())
                .allSatisfy(
                        id -> assertThat(new IndexChecker(cluster, id).stored()).isEmpty());

        users.put("ada", new User("ada@x"));
        assertThat(users.find("email", "ada@x")).hasSize(1);
        awaitBuilt();
        assertDisksMatch();
    }

    /** Such a release stores records without their entries, and does not renew the copy of the incarnation. */
    @Test
    void directoryThatAnEarlierReleaseHasUsed_isIndexedAgain() {
        open(1, 1);
        users("a").put("ada", new User("ada@x"));
        awaitBuilt();
        Index index = new IndexChecker(cluster, "a").indexes().getFirst();
        StoredKey key = cluster.core("a").services().storedKeyOf("users", "ada".getBytes(StandardCharsets.UTF_8));
        cluster.stop("a");
        var disk = cluster.machine("a").disk;
        WriteBatch batch = MetaKey.INDEXED_BY.put(new byte[16]);
        disk.write(
                batch.delete(KeySpace.MERKLE, index.entry(IndexTerms.ofJson("ada@x"), key, /* isOwned= */ true)),
                /* isSync= */ true);

        cluster.restart("a");
        assertThat(cluster.settle()).isTrue();
        awaitBuilt();

        assertThat(find("a", "ada@x")).containsExactly("ada");
    }

    @Test
    void restore_declaresTheIndexesOfItsBackup(@TempDir Path folder) throws IOException {
        open(1, 1);
        users("a").put("ada", new User("ada@x"));
        awaitBuilt();
        Backup.of(node("a")).writeTo(folder.resolve("backup"));

        open(1, 1);
        Restore.from(folder.resolve("backup")).into(node("a"));
        awaitBuilt();

        assertDisksMatch();
        assertThat(find("a", "ada@x")).containsExactly("ada");
    }
}
