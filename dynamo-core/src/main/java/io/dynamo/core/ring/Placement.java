package io.dynamo.core.ring;

import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.spi.Hashes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The first owner and the preference list of each partition (Dynamo §4.3). Immutable; every node computes the same placement
 * from the same members.
 *
 * <p>A preference list starts at the first owner of the partition and walks the ring clockwise, taking each physical
 * node once. Its first N nodes own the partition's keys; the others are fallbacks for them (§4.6). The placement
 * records each N that differs from the configured default.
 */
public final class Placement {

    private final List<RingMember> members;
    private final int[] owners;
    private final int[][] lists;
    private final SortedMap<String, Integer> replicas;
    private final List<StoreQuorum> quorums;
    private final SortedMap<String, Long> generations;
    private final long digest;

    private Placement(
            List<RingMember> members,
            int[] owners,
            SortedMap<String, Integer> replicas,
            List<StoreQuorum> quorums,
            SortedMap<String, Long> generations) {
        this.members = members;
        this.owners = owners;
        this.replicas = replicas;
        this.quorums = quorums;
        this.generations = generations;
        this.lists = new int[owners.length][];
        List<String> names = members.stream().map(RingMember::zone).distinct().toList();
        int[] zones = members.stream()
                .mapToInt(member -> names.indexOf(member.zone()))
                .toArray();
        for (int partition = 0; partition < owners.length; partition++) {
            lists[partition] = walk(partition, zones, names.size());
        }
        this.digest = computeDigest();
    }

    /**
     * Computes the placement of a new cluster.
     *
     * @param members the members in any order, with distinct ids
     * @param partitions the number of partitions, Q
     * @throws IllegalArgumentException if there are more members than partitions, no members, or an id twice
     */
    public static Placement of(List<RingMember> members, int partitions) {
        List<RingMember> sorted =
                members.stream().sorted(Comparator.comparing(RingMember::id)).toList();
        checkCount(sorted.size(), partitions);
        checkIds(sorted);
        return new Placement(
                sorted, PartitionAssignment.deal(sorted, partitions), new TreeMap<>(), List.of(), new TreeMap<>());
    }

    /**
     * Creates a placement with given owners.
     *
     * @param members the members, sorted by id
     * @param owners the index of the owner, by partition
     * @throws IllegalArgumentException if an owner is not a member, or the members are not sorted
     */
    public static Placement withOwners(List<RingMember> members, int[] owners) {
        checkIds(members);
        for (int partition = 0; partition < owners.length; partition++) {
            if (owners[partition] < 0 || owners[partition] >= members.size()) {
                throw new IllegalArgumentException("partition " + partition + " is given to member " + owners[partition]
                        + " of " + members.size());
            }
        }
        return new Placement(List.copyOf(members), owners.clone(), new TreeMap<>(), List.of(), new TreeMap<>());
    }

    static void checkCount(int members, int partitions) {
        if (members == 0 || members > partitions) {
            throw new IllegalArgumentException(members + " members on " + partitions
                    + " partitions; there must be at least one member, and a partition for each");
        }
    }

    private static void checkIds(List<RingMember> sorted) {
        for (int i = 1; i < sorted.size(); i++) {
            int order = sorted.get(i - 1).id().compareTo(sorted.get(i).id());
            if (order >= 0) {
                throw new IllegalArgumentException(
                        "member " + sorted.get(i).id() + (order == 0 ? " twice" : " is not sorted by its id"));
            }
        }
    }

    /** Returns the same placement with more changed quorums. The last one for each store wins. */
    Placement with(Collection<StoreQuorum> changed) {
        SortedMap<String, StoreQuorum> byStore = new TreeMap<>();
        Stream.concat(quorums.stream(), changed.stream()).forEach(quorum -> byStore.put(quorum.store(), quorum));
        SortedMap<String, Integer> all = new TreeMap<>(replicas);
        byStore.forEach((store, quorum) -> all.put(store, quorum.n()));
        return new Placement(members, owners, all, List.copyOf(byStore.values()), generations);
    }

    /** Returns the same placement with an N for stores that have none of their own yet. */
    Placement withReplicas(Map<String, Integer> nByStore) {
        SortedMap<String, Integer> all = new TreeMap<>(nByStore);
        all.putAll(replicas);
        return new Placement(members, owners, all, quorums, generations);
    }

    /** Returns the same owners of partitions with the N, R and W of another placement. */
    Placement withStoresOf(Placement other) {
        return new Placement(members, owners, other.replicas, other.quorums, other.generations);
    }

    /** Returns the same placement in which a store begins a new generation, without an N, R or W of its own. */
    Placement without(String store, long generation) {
        SortedMap<String, Integer> otherReplicas = new TreeMap<>(replicas);
        otherReplicas.remove(store);
        List<StoreQuorum> otherQuorums =
                quorums.stream().filter(quorum -> !quorum.store().equals(store)).toList();
        SortedMap<String, Long> all = new TreeMap<>(generations);
        all.put(store, generation);
        return new Placement(members, owners, otherReplicas, otherQuorums, all);
    }

    Placement withGenerations(SortedMap<String, Long> all) {
        return all.equals(generations) ? this : new Placement(members, owners, replicas, quorums, all);
    }

    /** Returns the generation of each store that was ever dropped: the number of the state that dropped it last. */
    public SortedMap<String, Long> generations() {
        return Collections.unmodifiableSortedMap(generations);
    }

    /** Returns the N of each store that has its own. The empty name stands for a changed default. */
    public SortedMap<String, Integer> replicas() {
        return Collections.unmodifiableSortedMap(replicas);
    }

    /** Returns N, R and W of the stores for which they were changed on the running cluster, sorted by name. */
    public List<StoreQuorum> quorums() {
        return quorums;
    }

    /** Returns whether each store has as many replicas as in another placement. */
    public boolean hasSameN(Placement other) {
        return replicas.equals(other.replicas);
    }

    /**
     * Returns the members.
     *
     * @return the members, sorted by id; preference lists contain their indexes
     */
    public List<RingMember> members() {
        return members;
    }

    /** Returns the number of partitions. */
    public int partitions() {
        return owners.length;
    }

    /**
     * Returns the first owner of a partition, its coordinator by default.
     *
     * @param partition 0 to Q-1
     * @return the index of the member
     */
    public int owner(int partition) {
        return owners[partition];
    }

    /** Returns the partitions that a node stores if each has n replicas. */
    BitSet storedBy(String id, int n) {
        BitSet stored = new BitSet();
        for (int partition = 0; partition < lists.length; partition++) {
            for (int rank = 0; rank < Math.min(n, lists[partition].length); rank++) {
                if (members.get(lists[partition][rank]).id().equals(id)) {
                    stored.set(partition);
                }
            }
        }
        return stored;
    }

    /** Returns how many partitions each member stores if each partition has n replicas. */
    int[] copies(int n) {
        int[] copies = new int[members.size()];
        for (int[] list : lists) {
            for (int rank = 0; rank < Math.min(n, list.length); rank++) {
                copies[list[rank]]++;
            }
        }
        return copies;
    }

    /** Returns whether a node owns a partition that had a different owner in an earlier placement. */
    boolean givesTo(String id, Placement earlier) {
        return IntStream.range(0, owners.length)
                .anyMatch(partition -> isOwner(id, partition) && !earlier.isOwner(id, partition));
    }

    private boolean isOwner(String id, int partition) {
        return members.get(owners[partition]).id().equals(id);
    }

    /**
     * Returns the preference list of a partition: all members that own any, each once, the owner first.
     *
     * @param partition 0 to Q-1
     * @return indexes of members; not to be changed
     */
    public int[] preferenceList(int partition) {
        return lists[partition];
    }

    /**
     * Returns a digest of the members and the owners, with N and the generations of the stores.
     *
     * @return equal for equal placements
     */
    public long digest() {
        return digest;
    }

    /** Walks the ring clockwise. A node whose zone is in the list already comes after one node of each other zone. */
    private int[] walk(int partition, int[] zones, int zoneCount) {
        int[] clockwise = distinctClockwise(partition);
        if (zoneCount == 1) {
            return clockwise;
        }
        int[] list = new int[clockwise.length];
        boolean[] taken = new boolean[clockwise.length];
        boolean[] inRound = new boolean[zoneCount];
        for (int filled = 0; filled < list.length; ) {
            boolean progress = false;
            for (int i = 0; i < clockwise.length; i++) {
                int zone = zones[clockwise[i]];
                if (!taken[i] && !inRound[zone]) {
                    taken[i] = true;
                    inRound[zone] = true;
                    list[filled++] = clockwise[i];
                    progress = true;
                }
            }
            Arrays.fill(inRound, false);
            if (!progress) {
                throw new IllegalStateException("a pass over the zones added no member to the list");
            }
        }
        return list;
    }

    private int[] distinctClockwise(int partition) {
        int[] list = new int[members.size()];
        boolean[] taken = new boolean[members.size()];
        int filled = 0;
        for (int step = 0; step < owners.length && filled < list.length; step++) {
            int owner = owners[(partition + step) % owners.length];
            if (!taken[owner]) {
                taken[owner] = true;
                list[filled++] = owner;
            }
        }
        return filled == list.length ? list : Arrays.copyOf(list, filled);
    }

    private long computeDigest() {
        MessageDigest sha = Hashes.sha256();
        for (RingMember member : members) {
            sha.update((member.id() + '\0' + member.weight() + '\0' + member.zone() + '\0')
                    .getBytes(StandardCharsets.UTF_8));
        }
        replicas.forEach((store, n) -> sha.update((store + '\0' + n + '\0').getBytes(StandardCharsets.UTF_8)));
        generations.forEach((store, at) -> sha.update((store + '@' + at + '\0').getBytes(StandardCharsets.UTF_8)));
        ByteBuffer table = ByteBuffer.allocate(owners.length * Integer.BYTES);
        table.asIntBuffer().put(owners);
        return ByteBuffer.wrap(sha.digest(table.array())).getLong();
    }
}
