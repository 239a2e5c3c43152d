package io.dynamo.core.ring;

import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.spi.internal.Hashes;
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
 * The owner and the preference list of each partition (Dynamo §4.3). Immutable; every node computes the same placement
 * from the same members.
 *
 * <p>A preference list starts at the owner of the partition and walks the ring clockwise, taking each physical node
 * once. Its first N nodes are the primaries of the partition's keys; the others are fallbacks (§4.6).
 *
 * <p>The placement also holds what all nodes must agree on for each store: its own N, R and W, if any, and its
 * {@linkplain io.dynamo.core.datadir.StoreDefinitions generation}.
 */
public final class Placement {

    private final List<RingMember> members;
    private final int[] owners; // by partition: an index into members
    private final int[][] preferenceLists;
    private final SortedMap<String, Integer> replicas; // N by store name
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
        this.preferenceLists = new int[owners.length][];
        List<String> names = members.stream().map(RingMember::zone).distinct().toList();
        int[] zones = members.stream()
                .mapToInt(member -> names.indexOf(member.zone()))
                .toArray();
        for (int partition = 0; partition < owners.length; partition++) {
            preferenceLists[partition] = buildPreferenceList(partition, zones, names.size());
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
                sorted, PartitionAssignment.assign(sorted, partitions), new TreeMap<>(), List.of(), new TreeMap<>());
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

    /** Returns a copy with the given N, R and W of stores. If a store occurs twice, its last entry wins. */
    Placement withQuorums(Collection<StoreQuorum> changed) {
        SortedMap<String, StoreQuorum> byStore = new TreeMap<>();
        Stream.concat(quorums.stream(), changed.stream()).forEach(quorum -> byStore.put(quorum.store(), quorum));
        SortedMap<String, Integer> all = new TreeMap<>(replicas);
        byStore.forEach((store, quorum) -> all.put(store, quorum.n()));
        return new Placement(members, owners, all, List.copyOf(byStore.values()), generations);
    }

    /** Returns a copy with the given N per store. A store that already has its own N keeps it. */
    Placement withReplicas(Map<String, Integer> nByStore) {
        SortedMap<String, Integer> all = new TreeMap<>(nByStore);
        all.putAll(replicas);
        return new Placement(members, owners, all, quorums, generations);
    }

    /** Returns a copy with the N, R, W and generations that the stores have in another placement. */
    Placement withStoresOf(Placement other) {
        return new Placement(members, owners, other.replicas, other.quorums, other.generations);
    }

    /** Returns the same placement in which a store begins a new generation, without an N, R or W of its own. */
    Placement withStoreDropped(String store, long generation) {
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

    /** Returns the N of each store that has its own. The name "" holds the default N, if that was changed. */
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

    /** Returns the members, sorted by id. Owners and preference lists are indexes into this list. */
    public List<RingMember> members() {
        return members;
    }

    public int partitions() {
        return owners.length;
    }

    /** Returns the index of the member that owns a partition, and thus comes first in its preference list. */
    public int owner(int partition) {
        return owners[partition];
    }

    /** Returns the partitions that a node stores if each has n replicas. */
    BitSet storedBy(String id, int n) {
        BitSet stored = new BitSet();
        for (int partition = 0; partition < preferenceLists.length; partition++) {
            for (int rank = 0; rank < Math.min(n, preferenceLists[partition].length); rank++) {
                if (members.get(preferenceLists[partition][rank]).id().equals(id)) {
                    stored.set(partition);
                }
            }
        }
        return stored;
    }

    /** Returns how many partitions each member stores if each partition has n replicas. */
    int[] copyCounts(int n) {
        int[] copies = new int[members.size()];
        for (int[] list : preferenceLists) {
            for (int rank = 0; rank < Math.min(n, list.length); rank++) {
                copies[list[rank]]++;
            }
        }
        return copies;
    }

    /** Returns whether a node owns a partition that had a different owner in an earlier placement. */
    boolean givesNewPartitionTo(String id, Placement earlier) {
        return IntStream.range(0, owners.length)
                .anyMatch(partition -> isOwner(id, partition) && !earlier.isOwner(id, partition));
    }

    private boolean isOwner(String id, int partition) {
        return members.get(owners[partition]).id().equals(id);
    }

    /** Returns the preference list of a partition as member indexes. The caller must not modify the array. */
    public int[] preferenceList(int partition) {
        return preferenceLists[partition];
    }

    /** Returns a digest of the members and the owners, with N and the generations of the stores. */
    public long digest() {
        return digest;
    }

    /** Builds a preference list in clockwise passes over the ring. Each pass takes at most one node per zone. */
    private int[] buildPreferenceList(int partition, int[] zones, int zoneCount) {
        int[] clockwise = distinctClockwise(partition);
        if (zoneCount == 1) {
            return clockwise;
        }
        int[] list = new int[clockwise.length];
        boolean[] taken = new boolean[clockwise.length];
        boolean[] isZoneUsedInPass = new boolean[zoneCount];
        for (int filled = 0; filled < list.length; ) {
            boolean progress = false;
            for (int i = 0; i < clockwise.length; i++) {
                int zone = zones[clockwise[i]];
                if (!taken[i] && !isZoneUsedInPass[zone]) {
                    taken[i] = true;
                    isZoneUsedInPass[zone] = true;
                    list[filled++] = clockwise[i];
                    progress = true;
                }
            }
            Arrays.fill(isZoneUsedInPass, false);
            if (!progress) {
                throw new IllegalStateException("a pass over the zones added no member to the list");
            }
        }
        return list;
    }

    /** Returns the members in the order in which a clockwise walk from a partition first meets them. */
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
