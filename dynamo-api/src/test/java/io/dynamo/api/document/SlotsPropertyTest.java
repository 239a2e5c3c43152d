package io.dynamo.api.document;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Compares {@link Slots} with a sorted map, with encoded slots and changed ones. */
final class SlotsPropertyTest {
    /** '-' sorts before '/', and '0' directly after it. */
    private static final List<String> PARTS = List.of("/", "/a", "/b", "-", "0", "a", "~0", "\uE000", "😀");

    private final SplittableRandom random = new SplittableRandom(Long.getLong("dynamo.seed", 1));
    private final NavigableMap<String, Slot> expected = new TreeMap<>();

    @Test
    void slots_afterPutsAndRemovals_matchASortedMap() {
        Slots slots = new Slots();
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 1_000; i++) {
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
                Tree tree = new Tree(0);
                expected.values().forEach(tree.slots::put);
                slots = TreeDecoder.decode(TreeCodec.encode(tree)).slots;
            }
        }
    }

    @Test
    void table_linksTheChildrenOfVisibleSlots_inTheOrderOfTheirNames() {
        Tree tree = new Tree(0);
        List<Slot.Cell> value = List.of(new Slot.Cell(new Document.Dot(1, 1, 0), 1, "v"));
        expected.put("", new Slot("", value, 0, List.of()));
        for (int i = 0; i < 3_000; i++) {
            String path = anyPath(5);
            expected.put(path, new Slot(path, value, 0, List.of()));
        }
        expected.values().forEach(tree.slots::put);

        SlotTable table = tree.table();

        assertThat(table.node(0)).isEqualTo(node(""));
        assertThat(table.orphans)
                .isNotEmpty()
                .isEqualTo(expected.values().stream()
                        .filter(slot -> !isVisible(slot.path()))
                        .toList());
    }

    private boolean isVisible(String path) {
        return path.isEmpty() || (expected.containsKey(path) && isVisible(Tree.parent(path)));
    }

    private Node node(String path) {
        List<Node> children = expected.subMap(path + '/', path + '0').keySet().stream()
                .filter(child -> Tree.parent(child).equals(path))
                .map(this::node)
                .sorted(Comparator.comparing(Node::name))
                .toList();
        String name = Tree.unescape(path.substring(path.lastIndexOf('/') + 1));
        return new Node(path, name, path.isEmpty() ? Document.BRANCH : "v", 0, children);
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
    }

    private String anyPath(int partsMax) {
        StringBuilder path = new StringBuilder("/");
        for (int left = random.nextInt(partsMax + 1); left > 0; left--) {
            path.append(PARTS.get(random.nextInt(PARTS.size())));
        }
        return path.toString();
    }
}
