package io.dynamo.core.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Computes the next placement after members have joined or left (Dynamo §6.2, strategy 3). It aims to give each member
 * its share of the partitions while moving at most 1.2 times as many copies as necessary, for each N in use.
 *
 * <ol>
 *   <li>A new member that replaces a leaving one, with the same weight and zone, gets exactly that one's partitions.
 *   <li>Several candidate sets of {@link Quotas} (partitions per member) are computed. Giving a partition to another
 *       zone can move copies in both zones, so the candidates correct the shares of the zones fully, partly or not at
 *       all.
 *   <li>For each candidate, members below their quota take partitions from members above it, the cheapest first (see
 *       {@link DraftReplicas}). Of the results that move few enough copies, the most even one wins.
 *   <li>If all results move too many copies, steps 2 and 3 are repeated with a decreasing limit on the partitions per
 *       member. A member that owns much more than 1/N of the ring already has a copy of nearly everything, so giving it
 *       more partitions mostly shifts copies between the other members.
 * </ol>
 */
final class Rebalancing {

    private static final double MOVED_MAX = 1.2; // the acceptable ratio of moved copies to necessary ones

    /** How much of the gap between a zone's current share and its share by weight a candidate closes. */
    private static final double[] ZONE_FRACTIONS = {1, 0.5, 0.25, 0.125, 0};

    /** Replaces {@link #ZONE_FRACTIONS} once the partitions per member are limited, to bound the work. */
    private static final double[] ALL_OR_NOTHING = {1, 0};

    /** Each limit on a member's partitions is this fraction of the previous limit. */
    private static final double LIMIT_FACTOR = 0.8;

    /** Prefers fewer moved copies, but treats all ratios up to {@link #MOVED_MAX} as equal; then prefers evenness. */
    private static final Comparator<Option> BETTER_FIRST = Comparator.<Option>comparingDouble(
                    option -> Math.max(MOVED_MAX, option.moved()))
            .thenComparingDouble(Option::unevenness);

    /** How many partitions are compared for each reassignment; fewer if the total would exceed the next constant. */
    private static final int CHOICES = 64;

    private static final int TOTAL_CHOICES_MAX = 1 << 19;

    /** Costs that differ by less than this count as equal, and the earlier partition is taken. */
    private static final double ROUNDING = 1e-9;

    private final Placement from;
    private final List<RingMember> members;
    private final List<Integer> ns;

    /**
     * A possible next placement.
     *
     * @param moved the highest ratio, over all N, of moved copies to necessary ones (those that new members get or
     *     leaving members had)
     * @param unevenness lowest if the members have partitions and copies in proportion to their weights
     */
    private record Option(Placement placement, double moved, double unevenness) {}

    private Rebalancing(Placement from, List<RingMember> members, List<Integer> ns) {
        this.from = from;
        this.members = members;
        this.ns = ns;
    }

    /**
     * Computes the next placement; returns the current one if the members have not changed.
     *
     * @param members the members of the next placement, sorted by id
     * @param ns the distinct values of N that the stores use, the default N first
     * @throws IllegalArgumentException if there are more members than partitions, or one has another weight or zone
     */
    static Placement nextPlacement(Placement current, List<RingMember> members, List<Integer> ns) {
        Placement.checkCount(members.size(), current.partitions());
        current.members().forEach(owner -> checkUnchanged(owner, members));
        Placement from = withReplacements(current, members);
        return from.members().equals(members) ? from : new Rebalancing(from, members, ns).findBestPlacement();
    }

    /** Rejects a new weight or zone for a current owner, because the current preference lists depend on them. */
    private static void checkUnchanged(RingMember owner, List<RingMember> members) {
        if (members.stream().anyMatch(member -> member.id().equals(owner.id()) && !member.equals(owner))) {
            throw new IllegalArgumentException("node " + owner.id() + " still owns partitions with node.weight = "
                    + owner.weight() + " and node.zone = \"" + owner.zone()
                    + "\": it can change them when the change has ended");
        }
    }

    private Placement findBestPlacement() {
        // Do not lower the limit on partitions per member below the average share, or below 1/(2N) of the ring.
        int lowest = from.partitions() / Math.min(members.size(), 2 * Collections.max(ns));
        List<int[]> tried = new ArrayList<>();
        Option best = null;
        int limit = from.partitions();
        do {
            for (double fraction : limit == from.partitions() ? ZONE_FRACTIONS : ALL_OR_NOTHING) {
                int[] quotas = Quotas.byZone(from, members, ns.get(0), fraction, limit);
                if (tried.stream().noneMatch(other -> Arrays.equals(quotas, other))) {
                    tried.add(quotas);
                    Option option = evaluate(fillQuotas(quotas));
                    best = best == null || BETTER_FIRST.compare(option, best) < 0 ? option : best;
                }
            }
            limit = (int) (limit * LIMIT_FACTOR);
        } while (Objects.requireNonNull(best).moved() > MOVED_MAX && limit > lowest);
        return best.placement();
    }

    /** Gives the partitions of each member that leaves to a new member with its weight and zone, if there is one. */
    private static Placement withReplacements(Placement current, List<RingMember> members) {
        List<RingMember> newOwners = new ArrayList<>(current.members());
        for (RingMember added : members) {
            if (!newOwners.contains(added)) {
                newOwners.stream()
                        .filter(old ->
                                old.weight() == added.weight() && old.zone().equals(added.zone()))
                        .filter(old -> !members.contains(old))
                        .findFirst()
                        .ifPresent(old -> newOwners.set(newOwners.indexOf(old), added));
            }
        }
        if (newOwners.equals(current.members())) {
            return current;
        }
        List<RingMember> sorted =
                newOwners.stream().sorted(Comparator.comparing(RingMember::id)).toList();
        int[] owners = new int[current.partitions()];
        Arrays.setAll(owners, partition -> sorted.indexOf(newOwners.get(current.owner(partition))));
        return Placement.withOwners(sorted, owners);
    }

    /** Repeatedly gives the member furthest below its quota the cheapest partition of a member above its quota. */
    private Placement fillQuotas(int[] quotas) {
        DraftPlacement draft = new DraftPlacement(from, members, quotas, ns);
        int choicesMax = Math.min(CHOICES, TOTAL_CHOICES_MAX / from.partitions());
        int partition = 0;
        for (int taker = draft.memberWithLargestDeficit(); taker >= 0; taker = draft.memberWithLargestDeficit()) {
            int best = -1;
            double least = Double.MAX_VALUE;
            for (int looked = 0, choices = 0; looked < from.partitions() && choices < choicesMax; looked++) {
                if (draft.isSurplus(partition)) {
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

    private Option evaluate(Placement next) {
        double moved = ns.stream().mapToDouble(n -> movedRatio(next, n)).max().orElseThrow();
        double copies = ns.stream().mapToDouble(n -> unevenness(next, n)).sum();
        return new Option(next, moved, copies + unevenness(next, /* n= */ 1)); // n = 1 counts ownership
    }

    private double movedRatio(Placement next, int n) {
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

    /** Sums copies² / weight over the members. The sum is smallest when copies are proportional to weights. */
    private static double unevenness(Placement placement, int n) {
        int[] copies = placement.copyCounts(n);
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
