package io.dynamo.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a full cache takes as much heap as its limit says, and that clearing it is cheap. */
@Tag("deep")
class RecordCacheTest {

    private static final long LIMIT = 8 << 20;

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 16", "20, 16", "1, 4000"})
    void cache_whenFull_takesItsLimit(int siblings, int valueBytes) {
        RecordCache cache = RecordCache.caffeine(LIMIT);
        for (int i = 0; i < LIMIT / (200 + siblings * (30 + valueBytes)); i++) {
            StoredKey key = StoredKey.parse(
                    StoredKey.of("carts", ByteBuffer.allocate(16).putInt(i).array(), 256)
                            .bytes());
            cache.put(key, RecordCodec.decode(key, RecordCodec.encode(record(siblings, valueBytes))));
        }

        long full = heapBytes();
        cache.clear();
        long freed = full - heapBytes();
        Reference.reachabilityFence(cache);

        assertThat((double) freed / LIMIT).isBetween(0.7, 1.15);
    }

    @Test
    void clear_onEachLaneInEachStepOfAChange_costsLessThanFillingOnce() {
        RecordCache cache = RecordCache.caffeine(Long.MAX_VALUE);
        StoredRecord record = record(1, 0);
        long startNanos = cpuNanos();
        for (int i = 0; i < 200_000; i++) {
            cache.put(StoredKey.of("carts", ByteBuffer.allocate(4).putInt(i).array(), 256), record);
        }
        long filledNanos = cpuNanos();

        for (int i = 0; i < 3 * 256; i++) {
            cache.clear();
        }

        assertThat(cpuNanos() - filledNanos).isLessThan(filledNanos - startNanos);
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private static StoredRecord record(int siblings, int valueBytes) {
        VersionSet set = VersionSet.EMPTY;
        for (int i = 0; i < siblings; i++) {
            Dot dot = new Dot(new Actor(1, 1, i), 1);
            set = set.write(CausalContext.EMPTY, new Version(dot, 1, 0, new WriteId(1, i), new byte[valueBytes]));
        }
        return new StoredRecord(set, new Actor(1, 1, 0));
    }

    private static long heapBytes() {
        // The serial collector leaves dead objects in place, except in every fourth full collection.
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            ManagementFactory.getMemoryMXBean().gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }
}
