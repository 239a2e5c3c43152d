package io.dynamo.core.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Gives each member its share of the partitions after members have joined or left, and moves few copies (Dynamo §6.2,
 * strategy 3).
 *
 * <p>Members below their share take partitions from members above their share or gone, each time the partition that
 * costs least. If one member replaces another, it gets exactly the other's partitions.
 *
 * <p>A partition that changes its zone can move copies in both zones. So zones go all the way to their exact shares, or
 * a part of it, or keep what they have: whichever spreads the copies most evenly and moves at most 1.2 times as many as
 * necessary, for each N in use. Later changes continue from there.
 *
 * <p>A member holds at most one copy of a partition. If it owns much more than 1/N of the ring, each further partition
 * moves copies between the others. So if too many copies move, members get partitions only up to a limit. The limit is
 * lowered until few enough move.
 */
final class Rebalancing {

    private static final double MOVED_MAX = 1.2;

    /** How far the zones may go from their current shares to their exact ones. */
    private static final double[] PARTS_OF_THE_WAY = {1, 0.5, 0.25, 0.125, 0};

    /** The fractions of that distance to try with each lower limit; fewer, to bound the work. */
    private static final double[] ALL_OR_NOTHING = {1, 0};

    /** Each limit on a member's partitions is this fraction of the previous limit. */
    private static final double NEXT_LIMIT = 0.8;

    private static final Comparator<Option> BETTER_FIRST = Comparator.<Option>comparingDouble(
                    option -> Math.max(MOVED_MAX, option.moved()))
            .thenComparingDouble(Option::unevenness);

    /** A member chooses among this many partitions each time; on a large ring among fewer, to bound the work. */
    private static final int CHOICES = 64;

    private static final int CHOICES_IN_ALL = 1 << 19;

    /** Costs that differ by less are equal, and the first partition is taken. */
    private static final double ROUNDING = 1e-9;

    private final Placement from;
    private final List<RingMember> members;
    private final List<Integer> ns;

    /**
     * A possible next placement.
     *
     * @param moved the copies that move, divided by those that new members get or leaving ones had; for the worst N
     * @param unevenness lowest if the members have partitions and copies in proportion to their weights
     */
    private record Option(Placement placement, double moved, double unevenness) {}

    private Rebalancing(Placement from, List<RingMember> members, List<Integer> ns) {
        this.from = from;
        this.members = members;
        this.ns = ns;
    }

    /**
     * Computes the next placement.
     *
     * @param members the members of the next placement, sorted by id
     * @param ns each N that a store has, the default one first
     * @return the next placement; the current one if it suits the members
     * @throws IllegalArgumentException if there are more members than partitions, or one has another weight or zone
     */
    static Placement of(Placement current, List<RingMember> members, List<Integer> ns) {
        Placement.checkCount(members.size(), current.partitions());
        current.members().forEach(owner -> checkUnchanged(owner, members));
        Placement from = withHeirs(current, members);
        return from.members().equals(members) ? from : new Rebalancing(from, members, ns).best();
    }

    /** A state has one weight and zone for each id, and the current preference lists depend on them. */
    private static void checkUnchanged(RingMember owner, List<RingMember> members) {
        if (members.stream().anyMatch(member -> member.id().equals(owner.id()) && !member.equals(owner))) {
            throw new IllegalArgumentException("node " + owner.id() + " still owns partitions with node.weight = "
                    + owner.weight() + " and node.zone = \"" + owner.zone()
                    + "\": it can change them when the change has ended");
        }
    }

    private Placement best() {
        // Half of 1/N of the ring is enough for copies of most partitions. No limit is below the average share.
        int lowest = from.partitions() / Math.min(members.size(), 2 * Collections.max(ns));
        List<int[]> tried = new ArrayList<>();
        Option best = null;
        int limit = from.partitions();
        do {
            for (double part : limit == from.partitions() ? PARTS_OF_THE_WAY : ALL_OR_NOTHING) {
                int[] quotas = Quotas.byZone(from, members, ns.get(0), part, limit);
                if (tried.stream().noneMatch(other -> Arrays.equals(quotas, other))) {
                    tried.add(quotas);
                    Option option = option(fill(quotas));
                    best = best == null || BETTER_FIRST.compare(option, best) < 0 ? option : best;
                }
            }
            limit = (int) (limit * NEXT_LIMIT);
        } while (Objects.requireNonNull(best).moved() > MOVED_MAX && limit > lowest);
        return best.placement();
    }

    /** Gives the partitions of each member that leaves to a new member with its weight and zone, if there is one. */
    private static Placement withHeirs(Placement current, List<RingMember> members) {
        List<RingMember> heirs = new ArrayList<>(current.members());
        for (RingMember added : members) {
            if (!heirs.contains(added)) {
                heirs.stream()
                        .filter(old ->
                                old.weight() == added.weight() && old.zone().equals(added.zone()))
                        .filter(old -> !members.contains(old))
                        .findFirst()
                        .ifPresent(old -> heirs.set(heirs.indexOf(old), added));
            }
        }
        if (heirs.equals(current.members())) {
            return current;
        }
        List<RingMember> sorted =
                heirs.stream().sorted(Comparator.comparing(RingMember::id)).toList();
        int[] owners = new int[current.partitions()];
        Arrays.setAll(owners, partition -> sorted.indexOf(heirs.get(current.owner(partition))));
        return Placement.withOwners(sorted, owners);
    }

    private Placement fill(int[] quotas) {
        DraftPlacement draft = new DraftPlacement(from, members, quotas, ns);
        int choicesMax = Math.min(CHOICES, CHOICES_IN_ALL / from.partitions());
        int partition = 0;
        for (int taker = draft.neediest(); taker >= 0; taker = draft.neediest()) {
            int best = -1;
            double least = Double.MAX_VALUE;
            for (int looked = 0, choices = 0; looked < from.partitions() && choices < choicesMax; looked++) {
                if (draft.isSpare(partition)) {
                    choices++;
                    double cost = draft.costOfGiving(partition, taker);
                    if (cost < least - ROUNDING) {
                        least = cost;
                        best = partition;
                    }
                }
                partition = (partition + 1) % from.partitions();
            }
            draft.give(best, taker);
        }
        return Placement.withOwners(members, draft.owners());
    }

    private Option option(Placement next) {
        double moved = ns.stream().mapToDouble(n -> moved(next, n)).max().orElseThrow();
        double copies = ns.stream().mapToDouble(n -> unevenness(next, n)).sum();
        return new Option(next, moved, copies + unevenness(next, 1));
    }

    private double moved(Placement next, int n) {
        int[] indexBefore = indexes(next, from);
        int[] indexAfter = indexes(from, next);
        int moved = 0;
        int necessary = 0;
        for (int partition = 0; partition < next.partitions(); partition++) {
            int[] before = replicas(from, partition, n);
            int joining = 0;
            for (int member : replicas(next, partition, n)) {
                moved += DraftReplicas.contains(before, indexBefore[member]) ? 0 : 1;
                joining += indexBefore[member] < 0 ? 1 : 0;
            }
            int leaving = 0;
            for (int member : before) {
                leaving += indexAfter[member] < 0 ? 1 : 0;
            }
            necessary += Math.max(joining, leaving);
        }
        return (double) moved / Math.max(1, necessary);
    }

    private static double unevenness(Placement placement, int n) {
        int[] copies = placement.copies(n);
        double sum = 0;
        for (int member = 0; member < copies.length; member++) {
            sum += (double) copies[member]
                    * copies[member]
                    / placement.members().get(member).weight();
        }
        return sum;
    }

    private static int[] replicas(Placement placement, int partition, int n) {
        int[] list = placement.preferenceList(partition);
        return Arrays.copyOf(list, Math.min(n, list.length));
    }

    /** Returns the index that each member of a placement has in another one; -1 if it has none. */
    private static int[] indexes(Placement placement, Placement other) {
        return placement.members().stream().mapToInt(other.members()::indexOf).toArray();
    }
}
