package io.dynamo.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.Cases;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members get their shares, and few copies move. */
class RebalancingTest {

    private static final int N = 3;
    private static final int PARTITIONS = 256;
    private static final int CASES = Integer.getInteger("rebalancing.cases", 30);

    @Test
    @Tag("sampled")
    void regionsOfAnySize_haveEqualNumbersOfCopies_afterJoinsAndLeaves() {
        Cases.sample(40, random -> {
            int regions = 2 + random.nextInt(2);
            int n = regions == 2 ? 6 : 3;
            List<RingMember> members = new ArrayList<>();
            for (int i = 0, count = n + random.nextInt(5); i < count; i++) {
                members.add(new RingMember("first-" + i, 1 + random.nextInt(10), "z" + (i < n ? i % regions : 0)));
            }
            Placement placement = Placement.of(members, 32);
            for (int change = 0; change < 5; change++) {
                for (int partition = 0; partition < placement.partitions(); partition++) {
                    List<String> zones = Arrays.stream(placement.preferenceList(partition), 0, n)
                            .mapToObj(i -> members.get(i).zone())
                            .toList();
                    assertThat(zones).allMatch(zone -> Collections.frequency(zones, zone) == n / regions);
                }
                if (members.size() > n && random.nextBoolean()) {
                    members.remove(random.nextInt(n, members.size()));
                } else {
                    members.add(new RingMember("new-" + change, 1 + random.nextInt(10), "z" + random.nextInt(regions)));
                }
                placement = Rebalancing.nextPlacement(placement, members, List.of(n));
            }
        });
    }

    @Test
    @Tag("sampled")
    void sharesAreExact_afterAnyChanges() {
        Cases.sample(300, random -> {
            List<RingMember> members = new ArrayList<>(Members.equal(1 + random.nextInt(8)));
            Placement placement = Placement.of(members, 64);
            for (int change = 0; change < 10; change++) {
                if (members.size() > 1 && random.nextBoolean()) {
                    members.remove(random.nextInt(members.size()));
                } else {
                    members.add(new RingMember("new-" + change, 1 + random.nextInt(3), "zone"));
                }
                members.sort(Comparator.comparing(RingMember::id));
                placement = Rebalancing.nextPlacement(placement, members, List.of(N));
                assertThat(placement.members()).isEqualTo(members);
                int total = members.stream().mapToInt(RingMember::weight).sum();
                int[] given = given(placement);
                for (int i = 0; i < given.length; i++) {
                    assertThat((double) given[i])
                            .isCloseTo(64.0 * members.get(i).weight() / total, Offset.strictOffset(1.0));
                }
            }
        });
    }

    @Test
    @Tag("sampled")
    void replacement_movesNothingElse_afterAnyChanges() {
        Cases.sample(100, random -> {
            List<RingMember> members = new ArrayList<>(Members.equal(1 + random.nextInt(8)));
            Placement placement = Placement.of(members, 64);
            for (int change = 0; change < 10; change++) {
                int weight = 1 + random.nextInt(3);
                if (random.nextBoolean()) {
                    members.add(new RingMember(
                            random.nextInt(100) + "-new-" + change, weight, "zone-" + random.nextInt(3)));
                    members.sort(Comparator.comparing(RingMember::id));
                    placement = Rebalancing.nextPlacement(placement, members, List.of(N));
                }
                RingMember old = members.remove(random.nextInt(members.size()));
                RingMember heir = new RingMember(random.nextInt(100) + "-heir-" + change, old.weight(), old.zone());
                members.add(heir);
                members.sort(Comparator.comparing(RingMember::id));
                Placement next = Rebalancing.nextPlacement(placement, members, List.of(N));
                for (int partition = 0; partition < 64; partition++) {
                    List<RingMember> expected = new ArrayList<>(list(placement, partition));
                    expected.replaceAll(member -> member.equals(old) ? heir : member);
                    assertThat(list(next, partition)).isEqualTo(expected);
                }
                placement = next;
            }
        });
    }

    private static List<RingMember> list(Placement placement, int partition) {
        return Arrays.stream(placement.preferenceList(partition))
                .mapToObj(placement.members()::get)
                .toList();
    }

    private static int[] given(Placement placement) {
        int[] given = new int[placement.members().size()];
        IntStream.range(0, placement.partitions()).forEach(partition -> given[placement.owner(partition)]++);
        return given;
    }

    @Test
    @Tag("sampled")
    void replicas_areInEveryZone_afterAnyChanges() {
        Cases.sample(200, random -> {
            List<RingMember> members = new ArrayList<>();
            for (int zone = 0; zone < N; zone++) {
                members.add(new RingMember("first-" + zone, 1, "zone-" + zone));
            }
            Placement placement = Placement.of(members, 64);
            for (int change = 0; change < 12; change++) {
                RingMember one = members.get(random.nextInt(members.size()));
                boolean hasNeighbour = members.stream()
                        .anyMatch(other -> other != one && other.zone().equals(one.zone()));
                if (hasNeighbour && random.nextBoolean()) {
                    members.remove(one);
                } else {
                    members.add(new RingMember("new-" + change, 1 + random.nextInt(3), "zone-" + random.nextInt(N)));
                }
                members.sort(Comparator.comparing(RingMember::id));
                placement = Rebalancing.nextPlacement(placement, members, List.of(N));
                for (int partition = 0; partition < placement.partitions(); partition++) {
                    assertThat(zones(placement, partition))
                            .as("partition %d", partition)
                            .hasSize(N);
                }
            }
        });
    }

    private static Set<String> zones(Placement placement, int partition) {
        Set<String> zones = new TreeSet<>();
        Arrays.stream(placement.preferenceList(partition))
                .limit(N)
                .forEach(member -> zones.add(placement.members().get(member).zone()));
        return zones;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    @Tag("deep")
    void growthTo30Members_copiesLittleMoreThanEachShare_andKeepsTheLoadEven(int zones) {
        Placement placement = Placement.of(inTurn(1, zones), PARTITIONS);
        for (int nodes = 2; nodes <= 30; nodes++) {
            Placement next = Rebalancing.nextPlacement(placement, inTurn(nodes, zones), List.of(N));
            double ideal = (double) Math.min(N, nodes) * PARTITIONS / nodes;
            assertThat(copies(placement, next, N)).as("%d nodes", nodes).isLessThanOrEqualTo((int)
                    Math.ceil(1.2 * ideal));
            placement = next;
        }
        assertThat(PlacementTest.busiest(placement, N)).isLessThanOrEqualTo(1.1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void leave_copiesLittleMoreThanTheOldShare(int zones) {
        for (int nodes = 6; nodes <= 30; nodes += 6) {
            Placement placement = Placement.of(inTurn(nodes, zones), PARTITIONS);
            List<RingMember> rest = new ArrayList<>(placement.members());
            rest.remove(nodes / 2);
            double ideal = (double) N * PARTITIONS / nodes;
            assertThat(copies(placement, Rebalancing.nextPlacement(placement, rest, List.of(N)), N))
                    .as("%d nodes", nodes)
                    .isLessThanOrEqualTo((int) Math.ceil(1.2 * ideal));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    @Tag("deep")
    void leave_fromAGrownCluster_copiesLittleMoreThanTheOldShare(int zones) {
        Placement placement = Placement.of(inTurn(3, zones), PARTITIONS);
        for (int nodes = 4; nodes <= 16; nodes++) {
            placement = Rebalancing.nextPlacement(placement, inTurn(nodes, zones), List.of(N));
            for (RingMember leaving : placement.members()) {
                List<RingMember> rest = new ArrayList<>(placement.members());
                rest.remove(leaving);
                assertThat(copies(placement, Rebalancing.nextPlacement(placement, rest, List.of(N)), N))
                        .as("%s of %d nodes", leaving.id(), nodes)
                        .isLessThanOrEqualTo((int) Math.ceil(1.2 * copiesOn(leaving, placement, N)));
            }
        }
    }

    @Test
    @Tag("sampled")
    void joinOrLeave_withAnyZonesWeightsAndN_copiesLittleMoreThanOneShare() {
        Cases.sample(CASES, random -> joinAndLeave(random, List.of(1 + random.nextInt(5)), 3));
    }

    @Test
    @Tag("sampled")
    void joinOrLeave_withSeveralN_copiesLittleMoreThanOneShareForEach() {
        Cases.sample(CASES / 4, random -> joinAndLeave(random, someN(random, 2 + random.nextInt(2)), 3));
    }

    @Test
    @Tag("sampled")
    void joinOrLeave_withVeryHeavyMembers_copiesLittleMoreThanOneShare() {
        Cases.sample(CASES / 4, random -> joinAndLeave(random, someN(random, 1 + random.nextInt(3)), 10));
    }

    private static List<Integer> someN(SplittableRandom random, int count) {
        return random.ints(1, 6).distinct().limit(count).boxed().toList();
    }

    private static void joinAndLeave(SplittableRandom random, List<Integer> ns, int weightMax) {
        int zones = 1 + random.nextInt(6);
        Placement placement = Placement.of(inTurn(1 + random.nextInt(12), zones), PARTITIONS);
        for (int change = 0; change < 10; change++) {
            List<RingMember> members = new ArrayList<>(placement.members());
            RingMember one =
                    new RingMember("new-" + change, 1 + random.nextInt(weightMax), "zone-" + random.nextInt(zones));
            if (members.size() > 1 && random.nextBoolean()) {
                one = members.remove(random.nextInt(members.size()));
            } else {
                members.add(one);
                members.sort(Comparator.comparing(RingMember::id));
            }
            Placement next = Rebalancing.nextPlacement(placement, members, ns);
            for (int n : ns) {
                assertThat((double) copies(placement, next, n))
                        .as("N = %d of %s, %s and %s", n, ns, one, placement.members())
                        .isLessThanOrEqualTo(1.2 * (copiesOn(one, placement, n) + copiesOn(one, next, n)));
            }
            placement = next;
        }
    }

    @Test
    void heavyMember_isCappedAtOneCopyOfEachPartition_untilTheClusterGrows() {
        RingMember heavy = new RingMember("strong", 10, "zone");
        Placement placement = Placement.of(Members.equal(8), PARTITIONS);
        for (int nodes = 8; nodes <= 50; nodes++) {
            List<RingMember> members = new ArrayList<>(Members.equal(nodes));
            members.add(heavy);
            Placement next = Rebalancing.nextPlacement(placement, members, List.of(N));
            RingMember joining = nodes == 8 ? heavy : members.get(nodes - 1);
            assertThat((double) copies(placement, next, N))
                    .as("%d nodes", nodes)
                    .isLessThanOrEqualTo(1.2 * copiesOn(joining, next, N));
            assertThat((double) copiesOn(heavy, next, N))
                    .as("%d nodes", nodes)
                    .isGreaterThan(0.9 * PARTITIONS * Math.min(1, N * 10.0 / (nodes + 10)));
            placement = next;
        }
        assertThat((double) given(placement)[50]).isCloseTo(PARTITIONS * 10.0 / 60, Offset.strictOffset(1.0));
    }

    @Test
    void join_evenInATinyCluster_movesPartitionsOnlyToTheNewMember() {
        Placement placement = Placement.of(Members.equal(1), PARTITIONS);
        for (int nodes = 2; nodes <= 9; nodes++) {
            Placement next = Rebalancing.nextPlacement(placement, Members.equal(nodes), List.of(N));
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(next.owner(partition)).isIn(placement.owner(partition), nodes - 1);
            }
            placement = next;
        }
    }

    @Test
    void zoneThatOutgrowsTheOthers_takesPartitionsFromThem() {
        Placement placement = Placement.of(inTurn(3, 3), PARTITIONS);
        for (int nodes = 4; nodes <= 12; nodes++) {
            placement = Rebalancing.nextPlacement(
                    placement, Members.of(nodes, i -> 1, i -> "zone-" + Math.min(i, 2)), List.of(N));
            assertThat(given(placement)[0]).as("%d nodes", nodes).isLessThanOrEqualTo(2 * PARTITIONS / nodes);
        }
    }

    private static long copiesOn(RingMember member, Placement placement, int n) {
        return IntStream.range(0, placement.partitions())
                .filter(partition -> owners(placement, partition, n).contains(member.id()))
                .count();
    }

    private static List<RingMember> inTurn(int nodes, int zones) {
        return Members.of(nodes, i -> 1, i -> "zone-" + i % zones);
    }

    /** Counts the partition copies that move to a new node. */
    private static int copies(Placement before, Placement after, int n) {
        return IntStream.range(0, before.partitions())
                .map(partition -> {
                    Set<String> gained = owners(after, partition, n);
                    gained.removeAll(owners(before, partition, n));
                    return gained.size();
                })
                .sum();
    }

    private static Set<String> owners(Placement placement, int partition, int n) {
        Set<String> owners = new TreeSet<>();
        Arrays.stream(placement.preferenceList(partition))
                .limit(n)
                .forEach(member -> owners.add(placement.members().get(member).id()));
        return owners;
    }
}
