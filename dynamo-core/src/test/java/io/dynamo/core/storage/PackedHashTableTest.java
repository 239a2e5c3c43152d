package io.dynamo.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.Cases;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PackedHashTableTest {

    private static final byte[] FIRST = {};
    private static final int[] LENGTHS = {
        0, 1, 15, 16, 17, 1_000, 1_010, EntryArena.LARGE_VALUE_BYTES - 1, EntryArena.LARGE_VALUE_BYTES, 20_000
    };

    private record Seen(PackedHashTable.Frozen frozen, NavigableMap<byte[], byte[]> model) {}

    @Test
    @Tag("deep")
    void randomChanges_agreeWithAModel_andLeaveSnapshotsIntact() {
        Cases.check(100, random -> {
            // From a few keys that change all the time to many that hardly do.
            int keys = 1 << random.nextInt(12);
            int removals = 2 + random.nextInt(8);
            PackedHashTable table = new PackedHashTable();
            NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
            List<Seen> seen = new ArrayList<>();
            for (int step = 0; step < 4_000; step++) {
                byte[] key = key(random.nextInt(keys));
                if (random.nextInt(removals) == 0) {
                    assertThat(table.remove(key)).isEqualTo(length(model.remove(key)));
                } else {
                    byte[] value = value(random);
                    assertThat(table.put(key, value)).isEqualTo(length(model.put(key, value)));
                }
                byte[] other = key(random.nextInt(keys));
                assertThat(table.get(other)).isEqualTo(model.get(other));
                if (random.nextInt(step % 1_000 < 100 ? 20 : 500) == 0) {
                    seen.add(new Seen(table.freeze(), new TreeMap<>(model)));
                }
            }
            seen.add(new Seen(table.freeze(), model));
            seen.forEach(each -> assertSame(each, random));
        });
    }

    /** Occasionally a large value. */
    private static byte[] value(SplittableRandom random) {
        byte[] value = new byte[LENGTHS[random.nextInt(random.nextInt(20) == 0 ? LENGTHS.length : 7)]];
        random.nextBytes(value);
        return value;
    }

    private static void assertSame(Seen seen, SplittableRandom random) {
        byte[] from = random.nextBoolean() ? FIRST : key(random.nextInt(4_096));
        byte[] to = random.nextBoolean() ? null : key(random.nextInt(4_096));
        NavigableMap<byte[], byte[]> tail = seen.model().tailMap(from, true);
        List<Map.Entry<byte[], byte[]>> expected = tail.entrySet().stream()
                .filter(entry -> to == null || Arrays.compareUnsigned(entry.getKey(), to) < 0)
                .toList();
        List<Map.Entry<byte[], byte[]>> found = new ArrayList<>();
        seen.frozen().range(from, to).forEachRemaining(found::add);
        assertThat(found).hasSameSizeAs(expected);
        for (int i = 0; i < found.size(); i++) {
            assertThat(found.get(i).getKey()).isEqualTo(expected.get(i).getKey());
            assertThat(found.get(i).getValue()).isEqualTo(expected.get(i).getValue());
        }
    }

    @Test
    void overwrites_ofEqualLength_takeNoMoreMemory() {
        PackedHashTable table = new PackedHashTable();
        for (int round = 0; round < 100; round++) {
            for (int key = 0; key < 500; key++) {
                table.put(key(key), new byte[1_000]);
            }
        }
        assertThat(table.bytes()).isBetween(500_000L, 700_000L);
    }

    @Test
    void overwritesAndRemovals_ofAnyLength_wasteAtMostAThird() {
        PackedHashTable table = new PackedHashTable();
        SplittableRandom random = new SplittableRandom(7);
        long[] lengths = new long[2_000];
        for (int step = 0; step < 200_000; step++) {
            int key = random.nextInt(lengths.length);
            int length = random.nextInt(2_000);
            if (length < 500) {
                table.remove(key(key));
                lengths[key] = 0;
            } else {
                table.put(key(key), new byte[length]);
                lengths[key] = length;
            }
        }
        long live = Arrays.stream(lengths).sum();
        assertThat(table.bytes()).isBetween(live, live * 4 / 3);
        for (int key = 0; key < lengths.length; key++) {
            table.remove(key(key));
        }
        assertThat(table.bytes()).isLessThan(1_000);
    }

    @Test
    void table_afterMostKeysAreRemoved_shrinks() {
        PackedHashTable table = new PackedHashTable();
        for (int key = 0; key < 60_000; key++) {
            table.put(key(key), new byte[20]);
        }
        for (int key = 20; key < 60_000; key++) {
            table.remove(key(key));
        }
        assertThat(table.bytes()).isLessThan(10_000);
        assertThat(table.freeze().range(FIRST, null)).toIterable().hasSize(20);
    }

    private static byte[] key(int number) {
        // Some keys are prefixes of others.
        byte[] key = new byte[number % 23];
        Arrays.fill(key, (byte) number);
        byte[] whole = Arrays.copyOf(new byte[] {(byte) (number >> 8), (byte) number}, 2 + key.length);
        System.arraycopy(key, 0, whole, 2, key.length);
        return whole;
    }

    private static int length(byte[] value) {
        return value == null ? -1 : value.length;
    }
}
