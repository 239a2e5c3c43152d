package io.dynamo.core.ring;

import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.spi.Address;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cluster and the {@link Placement} of its partitions. Immutable: a change returns a
 * <em>successor</em> with a higher number. The members vote on each successor, and the highest number wins.
 *
 * <p>While a change moves data, the state holds both the current and the next placement, and passes through these
 * phases:
 *
 * <pre>
 *          other members, or another N      the next primaries           all members
 *                                           have the data                know that
 *  STABLE ────────────────────► COPYING ──────────────────► SWITCHING ──────────────────► STABLE
 *                                │   ▲ ▲                         │
 *                                └───┘ └─────────────────────────┘
 *             another change, or its abort     a next primary is removed
 * </pre>
 *
 * <p>In COPYING and SWITCHING, a write needs a quorum of both the current and the next primaries. Reads go to the next
 * primaries from SWITCHING on. So read and write quorums overlap, even while nodes are in different phases.
 */
public final class ClusterState {

    /** The prefix of the error message with which a node stops when it is no longer a member. */
    public static final String REMOVED = "removed from the cluster: ";

    /** Returns the reason why a node is refused permanently. */
    public static String removalReason(String id) {
        return REMOVED + "node " + id + " can join again with an empty data directory and cluster.seeds";
    }

    /** The address of a member that has not started yet. */
    public static final Address NOWHERE = new Address("nowhere", 0);

    /** A change that is forced without a vote skips to the next multiple of this number, which votes never reach. */
    private static final long NUMBERS_PER_ERA = 1_000_000_000;

    private final ClusterIdentity clusterIdentity;
    private final int firstN;
    private final long number;
    private final Phase phase;
    private final List<Member> members;
    private final List<String> ids;
    private final List<String> voters;
    private final Placement placement;
    private final @Nullable Placement next;

    public enum Phase {
        /** No partition moves. */
        STABLE,
        /** The next primaries copy their partitions. */
        COPYING,
        /** Reads go to the next primaries. */
        SWITCHING
    }

    public enum Standing {
        /** The member owns partitions, or will. */
        JOINED,
        /** The member is handing its partitions over. */
        LEAVING,
        /** The member has left permanently. No node waits for it, and it is refused. */
        REMOVED
    }

    /**
     * A node that belongs, or once belonged, to the cluster.
     *
     * @param address the address at which others reach it
     * @param weight its share of the partitions, relative to the others
     * @param directory identifies the data directory with which it joined; 0 if it has sent no join request
     */
    public record Member(String id, Address address, int weight, String zone, Standing standing, int directory) {

        /** Creates a member that has sent no join request, such as one that an administrator has announced. */
        public Member(String id, Address address, int weight, String zone, Standing standing) {
            this(id, address, weight, zone, standing, 0);
        }

        /** Returns whether an administrator has announced this member, but it has not started yet. */
        public boolean awaitsFirstStart() {
            return standing != Standing.REMOVED && address.equals(NOWHERE);
        }

        private boolean hasDirectory(int other) {
            return directory != 0 && directory == other;
        }

        Member withStanding(Standing other) {
            return new Member(id, address, weight, zone, other, directory);
        }

        Member withLeaveCancelled() {
            return standing == Standing.LEAVING ? withStanding(Standing.JOINED) : this;
        }

        Member withAddress(Address other) {
            return new Member(id, other, weight, zone, standing, directory);
        }

        RingMember toRingMember() {
            return new RingMember(id, weight, zone);
        }
    }

    ClusterState(
            ClusterIdentity identity,
            int firstN,
            long number,
            Phase phase,
            List<Member> members,
            Placement placement,
            @Nullable Placement next) {
        this.clusterIdentity = identity;
        this.firstN = firstN;
        this.number = number;
        this.phase = phase;
        this.members = members.stream().sorted(Comparator.comparing(Member::id)).toList();
        this.ids = this.members.stream().map(Member::id).toList();
        this.placement = placement;
        this.next = next;
        this.voters = this.members.stream()
                .filter(member -> member.standing() != Standing.REMOVED && isOwner(member))
                .map(Member::id)
                .toList();
    }

    /** Creates a state only to calculate placements, from members, Q and the default N. No node runs on it. */
    public static ClusterState first(List<Member> members, int partitions, int n) {
        return bootstrapped(ClusterIdentity.NONE, members, partitions, n);
    }

    /** Creates state 0 of a cluster. Nodes that have the same arguments create the same one. */
    public static ClusterState bootstrapped(ClusterIdentity identity, List<Member> members, int partitions, int n) {
        List<RingMember> onRing = members.stream().map(Member::toRingMember).toList();
        return new ClusterState(identity, n, 0, Phase.STABLE, members, Placement.of(onRing, partitions), null);
    }

    /** Returns this state with the given N per store. It moves no data, so it is only safe for state 0. */
    public ClusterState withStores(Map<String, Integer> nByStore) {
        return with(number, phase, members, placement.withReplicas(nByStore), next);
    }

    /**
     * Returns the successor in which new stores get their own N. A store may already have data under the default N, so
     * another N is applied as a change that moves data. An N that equals the default is recorded at once.
     */
    public ClusterState defineStores(Map<String, Integer> nByStore) {
        Map<String, Integer> unmoved = new TreeMap<>(nByStore);
        unmoved.values().removeIf(n -> n != defaultN());
        return withStores(unmoved).change(all -> all, latestPlacement().withReplicas(nByStore));
    }

    private int defaultN() {
        return placement.replicas().getOrDefault("", firstN); // the name "" holds a changed default
    }

    public long number() {
        return number;
    }

    public Phase phase() {
        return phase;
    }

    /** Returns all members, sorted by id, including removed ones. */
    public List<Member> members() {
        return members;
    }

    /** Returns a member; null if the node never was one. */
    public @Nullable Member member(String id) {
        // A binary search, because every heartbeat calls this method.
        int index = Collections.binarySearch(ids, id);
        return index < 0 ? null : members.get(index);
    }

    /** Returns the ids of the members that have not been removed, sorted. */
    public List<String> currentIds() {
        return members.stream()
                .filter(member -> member.standing() != Standing.REMOVED)
                .map(Member::id)
                .toList();
    }

    /** Returns the members that vote on the successor: those that own partitions and were not removed. Sorted. */
    public List<String> voters() {
        return voters;
    }

    public Placement placement() {
        return placement;
    }

    /** Returns the placement after the change in progress; null if no partition moves. */
    public @Nullable Placement next() {
        return next;
    }

    /** Returns the placement that serves reads. */
    public Placement readPlacement() {
        return phase == Phase.SWITCHING && next != null ? next : placement;
    }

    /** Returns the placement in which a write needs a quorum besides {@link #readPlacement}; null if none. */
    public @Nullable Placement secondWritePlacement() {
        return phase == Phase.SWITCHING ? placement : next;
    }

    /**
     * Returns the partitions of which a node is a primary, in the current or the next placement.
     *
     * @param n returns the largest N that any store has in the given placement
     */
    public BitSet primaryPartitions(String id, ToIntFunction<Placement> n) {
        BitSet owned = placement.storedBy(id, n.applyAsInt(placement));
        if (next != null) {
            owned.or(next.storedBy(id, n.applyAsInt(next)));
        }
        return owned;
    }

    /** Returns whether some store has another N in the next placement than in the current one. */
    public boolean changesN() {
        return next != null && !next.hasSameN(placement);
    }

    /** Returns a digest of the current and next placements. Nodes refuse requests that carry another digest. */
    public long digest() {
        return next == null ? placement.digest() : placement.digest() ^ Long.rotateLeft(next.digest(), 1);
    }

    /**
     * Returns the successor in which a node belongs to the cluster.
     *
     * @throws IllegalArgumentException if it cannot join
     */
    public ClusterState join(Member member) {
        Member known = member(member.id());
        if (known != null && known.standing() == Standing.JOINED && !known.awaitsFirstStart()) {
            throw new IllegalArgumentException("node " + member.id() + " is already a member, at " + known.address());
        }
        if (known != null && known.standing() == Standing.REMOVED && member.hasDirectory(known.directory())) {
            // The node is retrying its join request, but that join has been aborted meanwhile.
            throw new IllegalArgumentException(removalReason(member.id()));
        }
        if (!currentIds().contains(member.id()) && currentIds().size() >= placement.partitions()) {
            throw new IllegalArgumentException("the cluster has a member for each of its " + placement.partitions()
                    + " partitions (cluster.partitions): no more nodes can join");
        }
        Member admitted = new Member(
                member.id(), member.address(), member.weight(), zoneFor(member), Standing.JOINED, member.directory());
        return change(all -> {
            all.removeIf(one -> one.id().equals(member.id()));
            all.add(admitted);
            return all;
        });
    }

    /**
     * Returns the zone of a joining node. If its configured zone looks forgotten or misspelt, the node is refused,
     * unless it is already listed (as the replacement of a member, for example): then it keeps the listed zone.
     */
    private String zoneFor(Member joining) {
        List<Member> placed = members.stream()
                .filter(one -> one.standing() != Standing.REMOVED || isOwner(one))
                .toList();
        List<String> zones = placed.stream().map(Member::zone).toList();
        Optional<String> refusal = Zones.joinRefusal(joining.id(), joining.zone(), zones);
        if (refusal.isEmpty()) {
            return Zones.resolve(joining.zone(), zones);
        }
        Member known = member(joining.id());
        if (known == null || !placed.contains(known)) {
            throw new IllegalArgumentException(refusal.get());
        }
        return known.zone();
    }

    /**
     * Returns the successor in which a member hands its partitions over and leaves.
     *
     * @throws IllegalArgumentException if it cannot leave
     */
    public ClusterState leave(String id) {
        return depart(id, Standing.LEAVING);
    }

    /**
     * Returns the successor without members that are dead. Their copies are restored from the other replicas.
     *
     * @throws IllegalArgumentException if one cannot be removed
     */
    public ClusterState remove(String... dead) {
        ClusterState state = this;
        for (String id : dead) {
            state = state.depart(id, Standing.REMOVED);
        }
        return state == this ? this : state.withNumber(number + 1);
    }

    /**
     * Returns this state with a far higher number, for a removal that is forced without a vote because a majority is
     * lost. If the removed members turn out to be alive, it supersedes any state that they have voted for.
     */
    public ClusterState withForcedNumber() {
        return withNumber((number / NUMBERS_PER_ERA + 1) * NUMBERS_PER_ERA);
    }

    private ClusterState withNumber(long newNumber) {
        return with(newNumber, phase, members, placement, next);
    }

    /**
     * Returns the next state, in which the new node {@code successor} takes over all partitions of member {@code id}.
     *
     * @throws IllegalArgumentException if it cannot be replaced
     */
    public ClusterState replace(String id, String successor) {
        Member member = requireMember(id);
        if (!isOwner(member)) {
            throw new IllegalArgumentException("node " + id + " has no partitions that another node could take over");
        }
        Member known = member(successor);
        if (known != null && known.standing() != Standing.REMOVED && isOwner(known)) {
            throw new IllegalArgumentException("node " + successor + " has partitions of its own: only a new node can"
                    + " replace another one; let " + id + " leave instead");
        }
        return change(all -> {
            if (member.standing() == Standing.JOINED) {
                all.set(all.indexOf(member), member.withStanding(Standing.LEAVING));
            }
            if (known == null || known.standing() == Standing.REMOVED) {
                all.remove(known);
                all.add(new Member(successor, NOWHERE, member.weight(), member.zone(), Standing.JOINED));
            }
            return all;
        });
    }

    private Member requireMember(String id) {
        Member member = member(id);
        if (member == null) {
            throw new IllegalArgumentException("node '" + id + "' is not a member; members are " + joinedIds());
        }
        return member;
    }

    /** Returns the successor in which a member has the standing {@code LEAVING} or {@code REMOVED}. */
    private ClusterState depart(String id, Standing standing) {
        Member member = requireMember(id);
        if (member.standing() == Standing.REMOVED || member.standing() == standing) {
            // The command may be repeated, as its first answer can get lost.
            return this;
        }
        List<Member> all = new ArrayList<>(members);
        if (joinedIds().equals(List.of(id))) {
            if (standing == Standing.LEAVING || currentIds().size() == 1) {
                throw new IllegalArgumentException("node " + id + " is the last member: its data would be lost");
            }
            // The last joined member is dead, so the leaving members must stay: no other could take their partitions.
            all.replaceAll(Member::withLeaveCancelled);
        }
        all.replaceAll(one -> one.id().equals(id) ? one.withStanding(standing) : one);
        if (standing != Standing.REMOVED || !isSwitching()) {
            return change(ignored -> all);
        }
        // A member is removed during a switch, when the placements must not change. If it was to gain partitions,
        // reads go back to the current placement (COPYING). Otherwise the switch can continue.
        Phase newPhase =
                phase == Phase.COPYING || latestPlacement().givesNewPartitionTo(id, placement) ? Phase.COPYING : phase;
        return with(number + 1, newPhase, all, placement, next);
    }

    /**
     * Returns whether reads are switching to another placement. The placements cannot change until all members have
     * switched, even if a member dies.
     */
    public boolean isSwitching() {
        return phase == Phase.SWITCHING || isTurningBack();
    }

    /** Returns whether reads are returning to the current placement, because a member of the next one was removed. */
    private boolean isTurningBack() {
        List<String> alive = currentIds();
        return phase == Phase.COPYING
                && latestPlacement().members().stream().anyMatch(owner -> !alive.contains(owner.id()));
    }

    /** Returns the successor in which a member has a new address. */
    public ClusterState withAddress(String id, Address address) {
        List<Member> all = new ArrayList<>(members);
        all.replaceAll(one -> one.id().equals(id) ? one.withAddress(address) : one);
        return with(number + 1, phase, all, placement, next);
    }

    /**
     * Returns the successor in which no partition moves: joining nodes are removed, leaving nodes stay, and every store
     * keeps its current N.
     *
     * @throws IllegalArgumentException if it is too late
     */
    public ClusterState abort() {
        if (phase == Phase.SWITCHING) {
            throw new IllegalArgumentException("too late to abort: reads already go to the new replicas; let the"
                    + " change finish, then reverse it with another one");
        }
        return change(
                all -> {
                    all.replaceAll(one -> isOwner(one) ? one.withLeaveCancelled() : one.withStanding(Standing.REMOVED));
                    return all;
                },
                placement);
    }

    /**
     * Returns the successor in which a store has another N, R or W. Partitions move only if N changes.
     *
     * @param configured the N, R and W that apply to the store as long as the placement records none for it
     */
    public ClusterState withQuorum(StoreQuorum configured, StoreQuorum wanted) {
        if (latestPlacement().quorums().contains(wanted)) {
            return this;
        }
        // The configuration may change meanwhile, so record the current N, R and W in the placement.
        Placement explicit = placement.withQuorums(List.of(configured)).withQuorums(placement.quorums());
        return with(number, phase, members, explicit, next)
                .change(all -> all, latestPlacement().withQuorums(List.of(wanted)));
    }

    /** Returns the successor in which a store is dropped. A change that is in progress continues. */
    public ClusterState drop(String store) {
        Placement target = next == null ? null : next.withStoreDropped(store, number + 1);
        return with(number + 1, phase, members, placement.withStoreDropped(store, number + 1), target);
    }

    /** Returns the next placement, or the current one if no partition moves. */
    public Placement latestPlacement() {
        return next == null ? placement : next;
    }

    /** Returns the random id that was generated when the cluster was bootstrapped. */
    public long id() {
        return clusterIdentity.id();
    }

    public ClusterIdentity clusterIdentity() {
        return clusterIdentity;
    }

    /** Returns the cluster's name with its id, such as {@code shop/5f0c…}, which no other cluster has. */
    public String fullName(String name) {
        return name + '/' + HexFormat.of().toHexDigits(id());
    }

    /** Returns the default N of state 0. */
    public int firstN() {
        return firstN;
    }

    private ClusterState with(
            long newNumber, Phase newPhase, List<Member> all, Placement current, @Nullable Placement target) {
        return new ClusterState(clusterIdentity, firstN, newNumber, newPhase, all, current, target);
    }

    private boolean isOwner(Member member) {
        return placement.members().stream().anyMatch(owner -> owner.id().equals(member.id()));
    }

    private List<String> joinedIds() {
        return members.stream()
                .filter(member -> member.standing() == Standing.JOINED)
                .map(Member::id)
                .toList();
    }

    private ClusterState change(UnaryOperator<List<Member>> editMembers) {
        return change(editMembers, latestPlacement());
    }

    /** Returns the successor with the edited members, a rebalanced ring, and the N, R and W of {@code stores}. */
    private ClusterState change(UnaryOperator<List<Member>> editMembers, Placement stores) {
        if (isSwitching()) {
            throw new IllegalStateException("another change is about to end: try again in a second");
        }
        List<Member> all = editMembers.apply(new ArrayList<>(members));
        List<RingMember> nextMembers = all.stream()
                .filter(member -> member.standing() == Standing.JOINED)
                .map(Member::toRingMember)
                .sorted(Comparator.comparing(RingMember::id))
                .toList();
        List<Integer> nsInUse = Stream.concat(Stream.of(defaultN()), placement.replicas().values().stream())
                .distinct()
                .toList();
        Placement target =
                Rebalancing.nextPlacement(placement, nextMembers, nsInUse).withStoresOf(stores);
        ClusterStateCodec.checkFits(all.size(), target.replicas().size());
        return target.digest() == placement.digest()
                ? with(number + 1, Phase.STABLE, withoutLeaving(all), target, null)
                : with(number + 1, Phase.COPYING, all, placement, target);
    }

    /**
     * Returns the successor after all members have done their part in the current phase.
     *
     * @throws IllegalStateException if no partition moves
     */
    public ClusterState advance() {
        Placement target = next;
        if (target == null) {
            throw new IllegalStateException("no partition moves in state " + number);
        }
        if (isTurningBack()) {
            // All reads are back on the current placement, so plan the change again without the removed member.
            return with(number, Phase.STABLE, members, placement, null).change(same -> same, target);
        }
        if (phase == Phase.COPYING) {
            return with(number + 1, Phase.SWITCHING, members, placement, target);
        }
        List<Member> all = withoutLeaving(members);
        // The next placement becomes the current one. If it has a removed member, another change starts at once.
        return with(number, Phase.STABLE, all, target, null).change(same -> same);
    }

    /** Marks the leaving members as removed. Call it once they have handed over all their partitions. */
    private static List<Member> withoutLeaving(List<Member> members) {
        return members.stream()
                .map(member -> member.standing() == Standing.JOINED ? member : member.withStanding(Standing.REMOVED))
                .toList();
    }

    @Override
    public String toString() {
        return "state " + number + " " + phase + " " + currentIds();
    }
}
