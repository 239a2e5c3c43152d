package io.dynamo.core.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.Cases;
import io.dynamo.core.datadir.DirectoryId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tables are a join-semilattice: the order and number of merges do not matter. */
class DirectoryTablePropertyTest {

    private static final List<String> MEMBERS = List.of("a", "b", "c");

    /** The model: a list of everything that was ever reported, from which nothing is removed. */
    private record Said(Set<String> current, Map<String, Integer> retired) {

        static Said nothing() {
            return new Said(new TreeSet<>(), new TreeMap<>());
        }

        Said copy() {
            return new Said(new TreeSet<>(current), new TreeMap<>(retired));
        }

        void with(String member, int directory) {
            current.add(member + directory);
        }

        void retire(String member, int directory) {
            int last = 0;
            for (Map.Entry<String, Integer> one : retired.entrySet()) {
                last = one.getKey().startsWith(member) ? Math.max(last, one.getValue()) : last;
            }
            retired.put(member + directory, last + 1);
        }

        void hear(Said other) {
            current.addAll(other.current);
            other.retired.forEach(
                    (name, ordinal) -> retired.put(name, Math.max(ordinal, retired.getOrDefault(name, 0))));
        }

        String show() {
            Set<String> left = new TreeSet<>(current);
            left.removeIf(retired::containsKey);
            return left + " " + retired;
        }
    }

    private static String show(DirectoryTable table) {
        Set<String> current = new TreeSet<>();
        Map<String, Integer> retired = new TreeMap<>();
        table.entries().forEach((member, entry) -> {
            entry.current().forEach(directory -> current.add(member + directory.low()));
            entry.retired().forEach((directory, ordinal) -> retired.put(member + directory.low(), ordinal));
        });
        return current + " " + retired;
    }

    /** One node: its table, and the model's. */
    private static final class Node {
        DirectoryTable table = DirectoryTable.EMPTY;
        Said said = Said.nothing();

        void step(SplittableRandom random, List<Node> all) {
            String member = MEMBERS.get(random.nextInt(MEMBERS.size()));
            int directory = random.nextInt(6);
            switch (random.nextInt(3)) {
                case 0 -> {
                    table = table.with(member, id(directory));
                    said.with(member, directory);
                }
                case 1 -> {
                    table = table.retire(member, List.of(id(directory)));
                    said.retire(member, directory);
                }
                default -> {
                    Node other = all.get(random.nextInt(all.size()));
                    table = table.merge(other.table);
                    said.hear(other.said.copy());
                }
            }
        }
    }

    private static DirectoryId id(int number) {
        return new DirectoryId(0, number);
    }

    private static List<Node> generated(SplittableRandom random) {
        List<Node> nodes = List.of(new Node(), new Node(), new Node());
        int steps = random.nextInt(1, 40);
        for (int i = 0; i < steps; i++) {
            nodes.get(random.nextInt(nodes.size())).step(random, nodes);
        }
        return nodes;
    }

    @Test
    @Tag("sampled")
    void tables_agreeWithTheModel() {
        Cases.sample(10_000, random -> {
            for (Node node : generated(random)) {
                assertThat(show(node.table)).isEqualTo(node.said.show());
                assertThat(DirectoryTableCodec.decode(DirectoryTableCodec.encode(node.table)))
                        .isEqualTo(node.table);
            }
        });
    }

    @Test
    @Tag("sampled")
    void merge_isCommutative_associative_idempotent_andGrows() {
        Cases.sample(10_000, random -> {
            List<Node> nodes = generated(random);
            DirectoryTable a = nodes.get(0).table;
            DirectoryTable b = nodes.get(1).table;
            DirectoryTable c = nodes.get(2).table;

            assertThat(a.merge(b)).isEqualTo(b.merge(a));
            assertThat(a.merge(b).merge(c)).isEqualTo(a.merge(b.merge(c)));
            assertThat(a.merge(a)).isSameAs(a);
            assertThat(a.merge(b).merge(b)).isEqualTo(a.merge(b));
            assertThat(a.merge(b).merge(a).digest()).isEqualTo(b.merge(a).digest());
            assertThat(a.digest() == b.digest()).isEqualTo(a.equals(b));
        });
    }

    /** A directory beyond the limit may be reported as current again; all nodes still reach the same table. */
    @Test
    @Tag("sampled")
    void tablesBeyondTheLimit_stillConverge() {
        Cases.sample(300, random -> {
            List<DirectoryTable> tables = new ArrayList<>();
            for (int node = 0; node < 3; node++) {
                DirectoryTable table = DirectoryTable.EMPTY;
                int count = random.nextInt(2 * DirectoryTable.DIRECTORIES_MAX);
                for (int i = 0; i < count; i++) {
                    DirectoryId directory = id(random.nextInt(3 * DirectoryTable.DIRECTORIES_MAX));
                    table = random.nextInt(10) == 0
                            ? table.with("a", directory)
                            : table.retire("a", List.of(directory));
                }
                tables.add(table);
            }
            // Each node sends its table to each other one, then once more with the results.
            for (int round = 0; round < 2; round++) {
                for (int to = 0; to < 3; to++) {
                    for (int from = 0; from < 3; from++) {
                        tables.set(to, tables.get(to).merge(tables.get(from)));
                    }
                }
            }

            assertThat(tables.get(0)).isEqualTo(tables.get(1)).isEqualTo(tables.get(2));
            assertThat(tables.get(0).of("a").retired()).hasSizeLessThanOrEqualTo(DirectoryTable.DIRECTORIES_MAX);
        });
    }
}
