package io.dynamo.tests.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Truncation;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.scripted.TestEngine;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The record cache keeps records that requests read or write, not those that are only handed off or compared. */
class CachedRecordsTest {

    private static final StoredKey KEY = StoredKey.of("notes", "key".getBytes(StandardCharsets.UTF_8), 1);
    private static final StoredKey OTHER = StoredKey.of("notes", "other".getBytes(StandardCharsets.UTF_8), 1);
    private static final RecordPolicy KEEPING = new RecordPolicy(Durability.SYNC, false, Truncation.OFF, false, 0);

    private final TestEngine engine = new TestEngine();
    private Replica replica = TestReplica.on(engine);

    private static VersionSet written(int times) {
        Dot dot = new Dot(new Actor(1, 2, 3), times);
        return VersionSet.of(
                CausalContext.EMPTY.with(dot),
                List.of(new Version(dot, times, 0, new WriteId(1, times), new byte[] {(byte) times})));
    }

    private void arrives(VersionSet set) {
        replica.merge(KEY, set, KEEPING, failure -> assertThat(failure).isNull());
        replica.commitStaged();
        assertThat(engine.entries(KeySpace.RECORDS)).hasSize(1);
    }

    private int readsOf(Runnable task) {
        int before = engine.reads;
        task.run();
        return engine.reads - before;
    }

    private void asked() {
        replica.read(KEY, (set, failure) -> assertThat(set).isNotNull());
    }

    private void inspected() {
        replica.readUncached(KEY, (set, failure) -> assertThat(set).isNotNull());
    }

    @Test
    void handedOffRecord_isNotCached() {
        arrives(written(1));
        arrives(written(1));

        assertThat(readsOf(this::asked)).isEqualTo(1);
    }

    @Test
    void recordReadByARequest_isCached() {
        arrives(written(1));
        asked();

        assertThat(readsOf(this::asked)).isZero();
        assertThat(replica.peek(KEY)).isEqualTo(written(1));
    }

    @Test
    void overwrittenRecord_isUpdatedInTheCache() {
        arrives(written(1));
        arrives(written(2));

        assertThat(readsOf(this::asked)).isZero();
        assertThat(replica.peek(KEY)).isEqualTo(written(1).merge(written(2)));
    }

    @Test
    void memoryEngine_writeReadsItsRecordOnce() {
        engine.isInMemory = true;
        replica = TestReplica.on(engine);
        arrives(written(1));
        asked();

        assertThat(readsOf(() -> arrives(written(2)))).isZero();
        assertThat(readsOf(this::asked)).isZero();
        assertThat(replica.peek(KEY)).isEqualTo(written(1).merge(written(2)));
        assertThat(replica.peek(OTHER)).isEqualTo(VersionSet.EMPTY);
    }

    @Test
    void memoryEngine_cachesRecentReads_butOnlyTheLastWrite() {
        engine.isInMemory = true;
        replica = TestReplica.on(engine);
        arrives(written(1));
        asked();
        replica.merge(OTHER, written(3), KEEPING, failure -> assertThat(failure).isNull());
        replica.commitStaged();

        assertThat(replica.peek(OTHER)).isEqualTo(written(3));
        assertThat(readsOf(this::asked)).isZero();

        replica.merge(KEY, written(2), KEEPING, failure -> assertThat(failure).isNull());
        replica.merge(OTHER, written(4), KEEPING, failure -> assertThat(failure).isNull());
        replica.commitStaged();

        assertThat(readsOf(this::asked)).isEqualTo(1);
        assertThat(replica.peek(KEY)).isEqualTo(written(1).merge(written(2)));
    }

    @Test
    void memoryEngine_afterAFailedWrite_recordIsReadAgain() {
        engine.isInMemory = true;
        replica = TestReplica.on(engine);
        arrives(written(1));
        asked();
        engine.deniesWrites = true;
        replica.merge(KEY, written(2), KEEPING, failure -> assertThat(failure).isNotNull());
        replica.commitStaged();

        assertThat(replica.peek(KEY)).isEqualTo(written(1).merge(written(2)));
    }

    @Test
    void antiEntropy_readsTheCache_butDoesNotFillIt() {
        arrives(written(1));
        inspected();

        assertThat(readsOf(this::inspected)).isEqualTo(1);
        asked();
        assertThat(readsOf(this::inspected)).isZero();
    }
}
