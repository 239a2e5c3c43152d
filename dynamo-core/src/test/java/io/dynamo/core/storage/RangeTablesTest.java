package io.dynamo.core.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.Cases;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RangeTablesTest {

    private static final int ENTRIES_MAX = 8;

    private final RangeTables tables = new RangeTables(ENTRIES_MAX, /* isAscending= */ false);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void splitsAndMerges_agreeWithAModel_andLeaveSnapshotsIntact(boolean isAscending) {
        Cases.check(20, random -> {
            RangeTables changing = new RangeTables(ENTRIES_MAX, isAscending);
            NavigableMap<String, String> model = new TreeMap<>();
            List<Runnable> checks = new ArrayList<>();
            for (int step = 0; step < 2_000; step++) {
                String key = Integer.toString(random.nextInt(100));
                String before = model.get(key);
                int lengthBefore = before == null ? -1 : before.length();
                assertThat(changing.get(bytes(key))).isEqualTo(before == null ? null : bytes(before));
                // The tables fill and drain in turn.
                if (random.nextInt(10) < (step / 400 % 2 == 0 ? 9 : 1)) {
                    model.put(key, step + "v".repeat(random.nextInt(50) == 0 ? EntryArena.LARGE_VALUE_BYTES : 1));
                    assertThat(changing.put(bytes(key), bytes(model.get(key)))).isEqualTo(lengthBefore);
                } else {
                    model.remove(key);
                    assertThat(changing.remove(bytes(key))).isEqualTo(lengthBefore);
                }
                if (random.nextInt(20) == 0) {
                    String from = key.substring(0, random.nextInt(key.length() + 1));
                    String to = from + random.nextInt(10);
                    List<PackedHashTable.Frozen> snapshots = freeze(changing, from, to);
                    var expected = List.copyOf(new TreeMap<>(model.subMap(from, to)).entrySet());
                    checks.add(() -> assertThat(read(snapshots, from, to)).isEqualTo(expected));
                    if (random.nextInt(4) == 0) {
                        Map<String, Integer> removed = new TreeMap<>();
                        changing.removeRange(
                                bytes(from), bytes(to), (gone, length) -> removed.put(new String(gone, UTF_8), length));
                        assertThat(removed.keySet())
                                .isEqualTo(model.subMap(from, to).keySet());
                        removed.forEach(
                                (gone, length) -> assertThat(model.remove(gone)).hasSize(length));
                    }
                }
            }
            checks.forEach(Runnable::run);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"other/", "store/{large}", "store/{tall}"})
    void smallRange_besideManyKeys_visitsFewOfThem(String neighbor) {
        tables.put(bytes("store/{small}1"), bytes("v"));
        for (int i = 0; i < 5_000; i++) {
            tables.put(bytes(neighbor + i), bytes("v"));
        }

        List<PackedHashTable.Frozen> snapshots = freeze(tables, "store/{small}", "store/{small~");

        assertThat(read(snapshots, "store/{small}", "store/{small~")).hasSize(1);
        assertThat(read(snapshots, "", "~")).hasSizeLessThanOrEqualTo(2 * ENTRIES_MAX);
    }

    @Test
    void removedKeys_leaveNoTablesBehind() {
        for (int i = 0; i < 5_000; i++) {
            tables.put(bytes("store-" + i), bytes("v"));
        }
        assertThat(freeze(tables, "", "~")).hasSizeBetween(5_000 / ENTRIES_MAX, 2 * 5_000 / ENTRIES_MAX);

        for (int i = 0; i < 5_000; i++) {
            tables.remove(bytes("store-" + i));
        }
        assertThat(freeze(tables, "", "~")).hasSize(1);
    }

    @Test
    void keysThatArriveRoughlyInOrder_beginNewTables_soThatNoneHasToBeSplit() {
        RangeTables ascending = new RangeTables(ENTRIES_MAX, /* isAscending= */ true);
        for (int i = 0; i < 1_000; i++) {
            ascending.put(bytes("%04d".formatted(i ^ 1)), bytes("v"));

            assertThat(freeze(ascending, "", "~"))
                    .allSatisfy(table -> assertThat(table.addresses()).hasSizeLessThan(ENTRIES_MAX));
        }
        assertThat(read(freeze(ascending, "", "~"), "", "~")).hasSize(1_000);

        ascending.removeRange(bytes("0"), bytes("1"), (_, _) -> {});

        assertThat(freeze(ascending, "", "~")).hasSizeLessThanOrEqualTo(2);
    }

    @Test
    void removedRange_leavesNoTablesBehind() {
        for (int i = 0; i < 5_000; i++) {
            tables.put(bytes("store-" + i), bytes("v"));
        }

        tables.removeRange(bytes("store-"), bytes("store."), (key, length) -> {});

        assertThat(freeze(tables, "", "~")).hasSize(1);
    }

    private static List<PackedHashTable.Frozen> freeze(RangeTables source, String from, String to) {
        List<PackedHashTable.Frozen> snapshots = new ArrayList<>();
        source.freeze(bytes(from), bytes(to), snapshots);
        return snapshots;
    }

    private static List<Map.Entry<String, String>> read(
            List<PackedHashTable.Frozen> snapshots, String from, String to) {
        List<Map.Entry<String, String>> entries = new ArrayList<>();
        for (PackedHashTable.Frozen snapshot : snapshots) {
            snapshot.range(bytes(from), bytes(to))
                    .forEachRemaining(entry -> entries.add(
                            Map.entry(new String(entry.getKey(), UTF_8), new String(entry.getValue(), UTF_8))));
        }
        return entries;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
