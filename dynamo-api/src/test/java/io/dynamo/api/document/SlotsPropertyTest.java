package io.dynamo.api.document;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Compares {@link Slots} with a sorted map, at sizes at which pages are split and dropped. */
final class SlotsPropertyTest {
    /** '-' sorts before '/', and '0' directly after it. */
    private static final List<String> PARTS = List.of("/", "/a", "/b", "-", "0", "a");

    private final SplittableRandom random = new SplittableRandom(Long.getLong("dynamo.seed", 1));
    private final NavigableMap<String, Slot> expected = new TreeMap<>();

    @Test
    void slots_afterPutsAndRemovals_matchASortedMap() {
        Slots slots = new Slots();
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 10 * Slots.PAGE_SIZE; i++) {
                Slot slot = new Slot(anyPath(6), List.of(), i + 1, List.of());
                slots.put(slot);
                expected.put(slot.path(), slot);
            }
            check(slots);

            for (Slot slot : slots.below(round % 5 == 0 ? "" : anyPath(1))) {
                slots.put(Slot.empty(slot.path()));
                expected.remove(slot.path());
            }
            check(slots);

            if (round % 2 == 1) {
                slots = new Slots();
                slots.fill(List.copyOf(expected.values()));
            }
        }
    }

    private void check(Slots slots) {
        assertThat(slots.all()).isEqualTo(List.copyOf(expected.values()));
        for (int i = 0; i < 50; i++) {
            String path = anyPath(4);
            assertThat(slots.get(path)).isEqualTo(expected.getOrDefault(path, Slot.empty(path)));
            assertThat(slots.below(path))
                    .isEqualTo(
                            List.copyOf(expected.subMap(path + '/', path + '0').values()));
        }
        List<String> paths = List.copyOf(expected.keySet());
        assertThat(Slots.parentIndexes(slots.all()))
                .isEqualTo(paths.stream()
                        .map(Tree::parent)
                        .mapToInt(paths::indexOf)
                        .toArray());
    }

    private String anyPath(int partsMax) {
        StringBuilder path = new StringBuilder("/");
        for (int left = random.nextInt(partsMax + 1); left > 0; left--) {
            path.append(PARTS.get(random.nextInt(PARTS.size())));
        }
        return path.toString();
    }
}
