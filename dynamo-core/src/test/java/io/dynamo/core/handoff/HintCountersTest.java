package io.dynamo.core.handoff;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.replica.Hint;
import io.dynamo.core.replica.HintCodec;
import io.dynamo.core.replica.NoRoomException;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The counters match the hints on disk, even if hints change during the recount after a restart. */
class HintCountersTest {

    private static final int PARTITIONS = 4;
    private static final int LEFT = 1_000;

    private final StorageEngine engine = new MemoryStorageProvider()
            .configure(new PluginConfig("storage.memory", new TreeMap<>()))
            .open();
    private final HintQuota all = new HintQuota(1 << 20);
    private final HintStore store = new HintStore(engine, all);
    private final List<StoredKey> keys = new ArrayList<>();

    private static StoredRecord record(long since, String... targets) {
        CausalContext seen = CausalContext.EMPTY.with(new Dot(new Actor(1, 2, 3), 5));
        return new StoredRecord(VersionSet.of(seen, List.of()), null, new Hint(List.of(targets), since));
    }

    /** Counts a hint and adds it to a batch, as a replica does. */
    private static void stage(
            HintStore store, StoredKey key, StoredRecord before, StoredRecord after, CommitBatch batch) {
        store.counts().recordChange(key, before, after, batch);
        if (after == StoredRecord.NONE) {
            batch.writes().delete(KeySpace.HINTS, key.bytes());
        } else {
            batch.writes().put(KeySpace.HINTS, key.bytes(), HintCodec.encode(after));
        }
    }

    private void leaveByAnEarlierRun() {
        WriteBatch batch = new WriteBatch();
        for (int i = 0; i < LEFT; i++) {
            StoredKey key = StoredKey.of("s", ("k" + i).getBytes(), PARTITIONS);
            keys.add(key);
            batch.put(KeySpace.HINTS, key.bytes(), HintCodec.encode(record(100 + i, "b")));
        }
        engine.write(batch, Durability.SYNC, failure -> {});
        for (int partition = 0; partition < PARTITIONS; partition++) {
            store.addPartitionToRecount(partition);
        }
    }

    private void change(StoredKey key, StoredRecord before, StoredRecord after, boolean fails) {
        CommitBatch batch = new CommitBatch();
        stage(store, key, before, after, batch);
        if (fails) {
            batch.end(new StorageException("the disk is full", null));
        } else {
            engine.write(batch.writes(), Durability.SYNC, batch::end);
        }
        batch.notifyFollowers();
    }

    private void assertCountedAsOnDisk() {
        long bytes = 0;
        long count = 0;
        try (StorageEngine.Scan scan = engine.scan(KeySpace.HINTS, new byte[0], null)) {
            while (scan.hasNext()) {
                var entry = scan.next();
                bytes += entry.getKey().length + entry.getValue().length;
                count++;
            }
        }
        assertThat(all.stats().bytes()).isEqualTo(bytes);
        assertThat(all.stats().count()).isEqualTo(count);
    }

    @Test
    void oldestHint_notYetOnDiskWhenAScanBegins_keepsItsAge() {
        stage(
                store,
                StoredKey.of("s", new byte[] {1}, PARTITIONS),
                StoredRecord.NONE,
                record(100, "b"),
                new CommitBatch());
        store.counts().onScanStarted();
        change(StoredKey.of("s", new byte[] {2}, PARTITIONS), StoredRecord.NONE, record(5_000, "b"), false);
        store.counts().onScanEnded();

        assertThat(all.stats().waitingFor("b")).isEqualTo(new HintQuota.Waiting(2, 100));
    }

    @Test
    void hintsChangedDuringTheRecount_areCountedOnce() {
        leaveByAnEarlierRun();
        int slices = 0;
        boolean more = true;
        while (more) {
            more = store.countMore(256);
            int at = slices++ * 7;
            change(keys.get(at), record(100 + at, "b"), StoredRecord.NONE, false);
            change(keys.get(at + 1), record(101 + at, "b"), record(101 + at, "b", "c"), false);
            change(keys.get(at + 2), record(102 + at, "b"), StoredRecord.NONE, true);
            StoredKey fresh = StoredKey.of("s", ("new" + at).getBytes(), PARTITIONS);
            change(fresh, StoredRecord.NONE, record(5_000, "c"), false);
            change(
                    StoredKey.of("s", ("lost" + at).getBytes(), PARTITIONS),
                    StoredRecord.NONE,
                    record(5_000, "c"),
                    true);
        }

        assertThat(slices).as("in slices").isGreaterThan(2);
        assertCountedAsOnDisk();
        assertThat(all.stats().byTarget().get("b").count()).isEqualTo(LEFT - slices);
        assertThat(all.stats().byTarget().get("c").count()).isEqualTo(2L * slices);
    }

    /** A node that leaves the cluster waits for all its hints. */
    @Test
    void uncountedHints_areAssumedToExist() {
        assertThat(all.mayHaveAny()).isFalse();
        leaveByAnEarlierRun();
        assertThat(all.stats().count()).isZero();
        assertThat(all.mayHaveAny()).isTrue();
    }

    @Test
    void oldestAge_isUpdatedByEachRound() {
        StoredKey old = StoredKey.of("s", new byte[] {1}, PARTITIONS);
        StoredKey young = StoredKey.of("s", new byte[] {2}, PARTITIONS);
        change(old, StoredRecord.NONE, record(100, "b"), false);
        change(young, StoredRecord.NONE, record(200, "b"), false);
        assertThat(all.stats().byTarget().get("b")).isEqualTo(new HintQuota.Waiting(2, 100));

        change(old, record(100, "b"), StoredRecord.NONE, false);
        store.counts().onScanStarted();
        store.counts().recordScanned(record(200, "b"));
        store.counts().onScanEnded();

        assertThat(all.stats().byTarget().get("b")).isEqualTo(new HintQuota.Waiting(1, 200));
    }

    @Test
    void deletedHint_freesItsSpace_whenTheDeletionIsDurable() {
        StoredKey key = StoredKey.of("s", new byte[] {1}, PARTITIONS);
        StoredRecord one = record(1, "b");
        HintQuota small = new HintQuota(HintCounters.size(key, one));
        HintStore bounded = new HintStore(engine, small);
        CommitBatch put = new CommitBatch();
        stage(bounded, key, StoredRecord.NONE, one, put);
        put.notifyFollowers();
        StoredKey other = StoredKey.of("s", new byte[] {2}, PARTITIONS);

        CommitBatch delete = new CommitBatch();
        stage(bounded, key, one, StoredRecord.NONE, delete);
        CommitBatch next = new CommitBatch();
        assertThatThrownBy(() -> stage(bounded, other, StoredRecord.NONE, one, next))
                .isInstanceOf(NoRoomException.class);
        assertThat(next.writes().isEmpty()).isTrue();
        delete.notifyFollowers();
        stage(bounded, other, StoredRecord.NONE, one, next);

        assertThat(small.stats().bytes()).isEqualTo(HintCounters.size(other, one));
        assertThat(small.stats().refused()).isEqualTo(1);
    }
}
