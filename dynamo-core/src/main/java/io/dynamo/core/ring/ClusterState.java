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
 * The members of the cluster, and the owners of its partitions. Immutable. States are numbered, and the highest number
 * wins.
 *
 * <pre>
 *          other members, or another N      the next owners              all members
 *                                           have the data                know that
 *  STABLE ────────────────────► COPYING ──────────────────► SWITCHING ──────────────────► STABLE
 *                                │   ▲ ▲                         │
 *                                └───┘ └─────────────────────────┘
 *             another change, or its abort     a next owner is dead
 * </pre>
 *
 * <p>From COPYING to SWITCHING a write needs a quorum of the current and of the next owners. Reads ask the next owners
 * from SWITCHING on. So each read quorum meets each write quorum, although not all nodes know the same phase.
 */
public final class ClusterState {

    /** The start of the reason why a node stops when it is no longer a member. */
    public static final String REMOVED = "removed from the cluster: ";

    /** Returns the reason why a node is refused for good. */
    public static String removed(String id) {
        return REMOVED + "node " + id + " can join again with an empty data directory and cluster.seeds";
    }

    /** The address of a member that has not started yet. */
    public static final Address NOWHERE = new Address("nowhere", 0);

    /** More states than a cluster ever goes through by votes. */
    private static final long NUMBERS_PER_ERA = 1_000_000_000;

    private final Origin origin;
    private final int firstN;
    private final long number;
    private final Phase phase;
    private final List<Member> members;
    private final List<String> ids;
    private final List<String> voters;
    private final Placement owners;
    private final @Nullable Placement next;

    /** The steps of a change. */
    public enum Phase {
        /** No partition moves. */
        STABLE,
        /** The next owners copy their partitions. */
        COPYING,
        /** Reads ask the next owners. */
        SWITCHING
    }

    /** How a member belongs to the cluster. */
    public enum Standing {
        /** The member owns partitions, or will. */
        JOINED,
        /** The member is handing its partitions over. */
        LEAVING,
        /** The member is gone for good. No node waits for it, and it is refused. */
        REMOVED
    }

    /**
     * A member.
     *
     * @param address the address at which others reach it
     * @param weight its share of the partitions, relative to the others
     * @param directory identifies the data directory with which it joined; 0 if it did not join by itself
     */
    public record Member(String id, Address address, int weight, String zone, Standing standing, int directory) {

        /** Creates a member that did not join by itself. */
        public Member(String id, Address address, int weight, String zone, Standing standing) {
            this(id, address, weight, zone, standing, 0);
        }

        /** Returns whether the cluster waits for its first start. */
        public boolean isExpected() {
            return standing != Standing.REMOVED && address.equals(NOWHERE);
        }

        private boolean isOn(int other) {
            return directory != 0 && directory == other;
        }

        Member as(Standing other) {
            return new Member(id, address, weight, zone, other, directory);
        }

        Member staying() {
            return standing == Standing.LEAVING ? as(Standing.JOINED) : this;
        }

        Member at(Address other) {
            return new Member(id, other, weight, zone, standing, directory);
        }

        RingMember onRing() {
            return new RingMember(id, weight, zone);
        }
    }

    ClusterState(
            Origin origin,
            int firstN,
            long number,
            Phase phase,
            List<Member> members,
            Placement owners,
            @Nullable Placement next) {
        this.origin = origin;
        this.firstN = firstN;
        this.number = number;
        this.phase = phase;
        this.members = members.stream().sorted(Comparator.comparing(Member::id)).toList();
        this.ids = this.members.stream().map(Member::id).toList();
        this.owners = owners;
        this.next = next;
        this.voters = this.members.stream()
                .filter(member -> member.standing() != Standing.REMOVED && isOwner(member))
                .map(Member::id)
                .toList();
    }

    /** Creates a state 0 from members, Q and default N, to calculate placements. No node runs on it. */
    public static ClusterState first(List<Member> members, int partitions, int n) {
        return founded(Origin.NONE, members, partitions, n);
    }

    /** Creates state 0 of a cluster. Nodes that have the same arguments create the same one. */
    public static ClusterState founded(Origin origin, List<Member> members, int partitions, int n) {
        List<RingMember> onRing = members.stream().map(Member::onRing).toList();
        return new ClusterState(origin, n, 0, Phase.STABLE, members, Placement.of(onRing, partitions), null);
    }

    /** Returns the same state with stores that have their own N. No data moves, so this is for state 0. */
    public ClusterState withStores(Map<String, Integer> nByStore) {
        return with(number, phase, members, owners.withReplicas(nByStore), next);
    }

    /** Returns the successor in which new stores get their own N. What was written with the default N moves. */
    public ClusterState define(Map<String, Integer> nByStore) {
        Map<String, Integer> unmoved = new TreeMap<>(nByStore);
        unmoved.values().removeIf(n -> n != defaultN());
        return withStores(unmoved).change(all -> all, latest().withReplicas(nByStore));
    }

    private int defaultN() {
        return owners.replicas().getOrDefault("", firstN);
    }

    /** Returns the number of this state, which is higher than those of all earlier ones. */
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
        // A binary search, as each heartbeat asks.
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

    /** Returns the members that choose the successor: those that own partitions and were not removed. Sorted. */
    public List<String> voters() {
        return voters;
    }

    /** Returns the current owners. */
    public Placement owners() {
        return owners;
    }

    /** Returns the next owners; null if no partition moves. */
    public @Nullable Placement next() {
        return next;
    }

    /** Returns the owners that reads ask. */
    public Placement readers() {
        return phase == Phase.SWITCHING && next != null ? next : owners;
    }

    /** Returns the other owners among which a write also needs a quorum; null if no partition moves. */
    public @Nullable Placement others() {
        return phase == Phase.SWITCHING ? owners : next;
    }

    /**
     * Returns the partitions of which a node is an owner, now or next.
     *
     * @param n returns the largest N of a store in a placement
     */
    public BitSet ownedBy(String id, ToIntFunction<Placement> n) {
        BitSet owned = owners.storedBy(id, n.applyAsInt(owners));
        if (next != null) {
            owned.or(next.storedBy(id, n.applyAsInt(next)));
        }
        return owned;
    }

    /** Returns whether some store has a different number of next owners than current ones. */
    public boolean changesN() {
        return next != null && !next.hasSameN(owners);
    }

    /** Returns a digest of the current and the next owners. Nodes with different ones refuse each other's requests. */
    public long digest() {
        return next == null ? owners.digest() : owners.digest() ^ Long.rotateLeft(next.digest(), 1);
    }

    /**
     * Returns the successor in which a node belongs to the cluster.
     *
     * @throws IllegalArgumentException if it cannot join
     */
    public ClusterState join(Member member) {
        Member known = member(member.id());
        if (known != null && known.standing() == Standing.JOINED && !known.isExpected()) {
            throw new IllegalArgumentException("node " + member.id() + " is already a member, at " + known.address());
        }
        if (known != null && known.standing() == Standing.REMOVED && member.isOn(known.directory())) {
            // It repeats the request with which it joined, and its join was aborted meanwhile.
            throw new IllegalArgumentException(removed(member.id()));
        }
        if (!currentIds().contains(member.id()) && currentIds().size() >= owners.partitions()) {
            throw new IllegalArgumentException("the cluster has a member for each of its " + owners.partitions()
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

    /** Refuses a new node with a mistaken zone. A replacement gets the zone of the member that it replaces instead. */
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
     * Returns the successor without members that are dead. Their copies are restored from the other owners.
     *
     * @throws IllegalArgumentException if one cannot be removed
     */
    public ClusterState remove(String... dead) {
        ClusterState state = this;
        for (String id : dead) {
            state = state.depart(id, Standing.REMOVED);
        }
        return state == this ? this : state.numbered(number + 1);
    }

    /**
     * Returns this state with a number that no vote has reached. It wins over all states that the members it has removed
     * may have chosen, should they be alive after all.
     */
    public ClusterState overruling() {
        return numbered((number / NUMBERS_PER_ERA + 1) * NUMBERS_PER_ERA);
    }

    private ClusterState numbered(long newNumber) {
        return with(newNumber, phase, members, owners, next);
    }

    /**
     * Returns the successor in which a new node takes over all partitions of a member, which leaves.
     *
     * @throws IllegalArgumentException if it cannot be replaced
     */
    public ClusterState replace(String id, String successor) {
        Member member = known(id);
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
                all.set(all.indexOf(member), member.as(Standing.LEAVING));
            }
            if (known == null || known.standing() == Standing.REMOVED) {
                all.remove(known);
                all.add(new Member(successor, NOWHERE, member.weight(), member.zone(), Standing.JOINED));
            }
            return all;
        });
    }

    private Member known(String id) {
        Member member = member(id);
        if (member == null) {
            throw new IllegalArgumentException("node '" + id + "' is not a member; members are " + joined());
        }
        return member;
    }

    private ClusterState depart(String id, Standing standing) {
        Member member = known(id);
        if (member.standing() == Standing.REMOVED || member.standing() == standing) {
            // The command may be repeated, as its first answer can get lost.
            return this;
        }
        List<Member> all = new ArrayList<>(members);
        if (joined().equals(List.of(id))) {
            if (standing == Standing.LEAVING || currentIds().size() == 1) {
                throw new IllegalArgumentException("node " + id + " is the last member: its data would be lost");
            }
            // No member is left to take over the partitions of the leaving members.
            all.replaceAll(Member::staying);
        }
        all.replaceAll(one -> one.id().equals(id) ? one.as(standing) : one);
        if (standing != Standing.REMOVED || !isSwitching()) {
            return change(ignored -> all);
        }
        // If no member gains partitions, the current owners have more data than the next ones.
        Phase then = phase == Phase.COPYING || latest().givesTo(id, owners) ? Phase.COPYING : phase;
        return with(number + 1, then, all, owners, next);
    }

    /**
     * Returns whether reads move to other owners. Until all members know it, the owners stay the same, even if one
     * dies.
     */
    public boolean isSwitching() {
        return phase == Phase.SWITCHING || isTurningBack();
    }

    /** Returns whether reads ask the current owners again, because a next owner died after reads had switched to it. */
    private boolean isTurningBack() {
        List<String> alive = currentIds();
        return phase == Phase.COPYING && latest().members().stream().anyMatch(owner -> !alive.contains(owner.id()));
    }

    /** Returns the successor in which another address of a member is known. */
    public ClusterState moved(String id, Address address) {
        List<Member> all = new ArrayList<>(members);
        all.replaceAll(one -> one.id().equals(id) ? one.at(address) : one);
        return with(number + 1, phase, all, owners, next);
    }

    /**
     * Returns the successor in which no partition moves: nodes that were joining are removed, leaving ones stay, and so
     * does N.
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
                    all.replaceAll(one -> isOwner(one) ? one.staying() : one.as(Standing.REMOVED));
                    return all;
                },
                owners);
    }

    /**
     * Returns the successor in which a store has another N, R or W. Without another N, no partition moves.
     *
     * @param configured N, R and W that the store has without a change of its own
     * @param wanted the new ones
     */
    public ClusterState quorum(StoreQuorum configured, StoreQuorum wanted) {
        if (latest().quorums().contains(wanted)) {
            return this;
        }
        // The configuration may change meanwhile, and the current owners must not.
        Placement explicit = owners.with(List.of(configured)).with(owners.quorums());
        return with(number, phase, members, explicit, next).change(all -> all, latest().with(List.of(wanted)));
    }

    /** Returns the successor in which a store is dropped (ADR 0057). A change that is in progress continues. */
    public ClusterState drop(String store) {
        Placement then = next == null ? null : next.without(store, number + 1);
        return with(number + 1, phase, members, owners.without(store, number + 1), then);
    }

    /** Returns the next owners, or the current ones if no partition moves. */
    public Placement latest() {
        return next == null ? owners : next;
    }

    /** Returns the random id that the cluster drew when it was founded. */
    public long id() {
        return origin.id();
    }

    public Origin origin() {
        return origin;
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
            long newNumber, Phase newPhase, List<Member> all, Placement current, @Nullable Placement then) {
        return new ClusterState(origin, firstN, newNumber, newPhase, all, current, then);
    }

    private boolean isOwner(Member member) {
        return owners.members().stream().anyMatch(owner -> owner.id().equals(member.id()));
    }

    private List<String> joined() {
        return members.stream()
                .filter(member -> member.standing() == Standing.JOINED)
                .map(Member::id)
                .toList();
    }

    private ClusterState change(UnaryOperator<List<Member>> how) {
        return change(how, latest());
    }

    private ClusterState change(UnaryOperator<List<Member>> how, Placement stores) {
        if (isSwitching()) {
            throw new IllegalStateException("another change is about to end: try again in a second");
        }
        List<Member> all = how.apply(new ArrayList<>(members));
        List<RingMember> to = all.stream()
                .filter(member -> member.standing() == Standing.JOINED)
                .map(Member::onRing)
                .sorted(Comparator.comparing(RingMember::id))
                .toList();
        List<Integer> inUse = Stream.concat(Stream.of(defaultN()), owners.replicas().values().stream())
                .distinct()
                .toList();
        Placement then = Rebalancing.of(owners, to, inUse).withStoresOf(stores);
        ClusterStateCodec.checkFits(all.size(), then.replicas().size());
        return then.digest() == owners.digest()
                ? with(number + 1, Phase.STABLE, withoutLeaving(all), then, null)
                : with(number + 1, Phase.COPYING, all, owners, then);
    }

    /**
     * Returns the successor after all members have done their part in the current phase.
     *
     * @throws IllegalStateException if no partition moves
     */
    public ClusterState advance() {
        Placement then = next;
        if (then == null) {
            throw new IllegalStateException("no partition moves in state " + number);
        }
        if (isTurningBack()) {
            return with(number, Phase.STABLE, members, owners, null).change(same -> same, then);
        }
        if (phase == Phase.COPYING) {
            return with(number + 1, Phase.SWITCHING, members, owners, then);
        }
        List<Member> all = withoutLeaving(members);
        // If a next owner was removed meanwhile, its partitions move on at once.
        return with(number, Phase.STABLE, all, then, null).change(same -> same);
    }

    /** Removes the members that have handed over all their partitions. */
    private static List<Member> withoutLeaving(List<Member> members) {
        return members.stream()
                .map(member -> member.standing() == Standing.JOINED ? member : member.as(Standing.REMOVED))
                .toList();
    }

    @Override
    public String toString() {
        return "state " + number + " " + phase + " " + currentIds();
    }
}
