package io.dynamo.core.admin;

import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.Quorums;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.ring.Placement;
import io.dynamo.proto.PartitionSize;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Lists the harm that removing members, raising N or dropping a store would cause, as sentences for the operator. A
 * plan shows them. If there are any, the change is refused unless it is forced.
 */
final class Consequences {

    /** The disk space per key beyond its record: its Merkle tree leaf, and the engine's bookkeeping for both. */
    private static final int KEY_OVERHEAD_BYTES = 200;

    /**
     * What the members have reported.
     *
     * @param freeBytes the free storage space of each member; contains only the members that are up
     * @param recovering the members that have lost data, and have not recovered it yet
     * @param sizes the size of each moving partition that a primary has reported
     * @param copied for each member that is up, how much of each partition it has received in an unfinished change
     */
    record Survey(
            Map<String, Long> freeBytes,
            List<String> recovering,
            Map<Integer, PartitionSize> sizes,
            Map<String, Map<Integer, PartitionSize>> copied) {

        boolean isUp(String id) {
            return freeBytes.containsKey(id);
        }
    }

    private final NodeSettings settings;
    private final ClusterState before;
    private final ClusterState after;
    private final Survey survey;
    private final List<String> removed;
    private final List<String> sentences = new ArrayList<>();
    private final BitSet lostPartitionSet = new BitSet();

    Consequences(NodeSettings settings, ClusterState before, ClusterState after, ClusterChange change, Survey survey) {
        this.settings = settings;
        this.before = before;
        this.after = after;
        this.survey = survey;
        this.removed = change instanceof MembershipChange members && members.kind() == MembershipChange.Kind.REMOVE
                ? before.currentIds().stream().filter(members.nodes()::contains).toList()
                : List.of();
        if (change instanceof StoreDrop drop) {
            sentences.add("store " + drop.store() + " would lose all its keys, on all members");
            if (settings.stores().containsKey(drop.store())) {
                sentences.add("the settings stores." + drop.store()
                        + " would recreate it as an empty store: remove them first");
            }
        } else if (after != before) {
            removed.stream()
                    .filter(survey::isUp)
                    .forEach(id ->
                            sentences.add("node " + id + " is up, and removing it would not transfer its data: use"
                                    + " leave instead, or stop it first"));
            if (mustBypassVote()) {
                sentences.add("no majority is up, so " + after.currentIds()
                        + " would decide without a vote: writes stored only on " + removed
                        + " would be lost. If those nodes are still running, they"
                        + " continue as a second cluster (split brain)");
            }
            storesByN(before.readPlacement()).forEach(this::addLastCopies);
            storesByN(before.readPlacement()).forEach(this::addLostMajorities);
            storesByN(after.latestPlacement()).forEach(this::addTooFewMembers);
            addFullMembers();
        }
    }

    List<String> sentences() {
        return List.copyOf(sentences);
    }

    /** Returns how many partitions lose their last copy, in at least one store. */
    int lostPartitions() {
        return lostPartitionSet.cardinality();
    }

    /** Returns whether this removes all members that are down, while too few are up for the usual majority vote. */
    boolean mustBypassVote() {
        long up = before.voters().stream().filter(survey::isUp).count();
        return !removed.isEmpty()
                && 2 * up <= before.voters().size()
                && up > 0
                && after.currentIds().stream().allMatch(survey::isUp);
    }

    /** Returns, for each N in use, a phrase that names the stores with that N. */
    private Map<Integer, String> storesByN(Placement placement) {
        Map<Integer, String> stores = new TreeMap<>();
        for (StoreQuorum quorum : new Quorums(settings, placement).all()) {
            String name = quorum.store().isEmpty() ? "stores with the default N" : "store " + quorum.store();
            stores.merge(quorum.n(), name, (first, second) -> first + ", " + second);
        }
        return stores;
    }

    /** Reports partitions that lose their last copy, or whose remaining primaries are all down or recovering. */
    private void addLastCopies(int n, String stores) {
        Placement current = before.readPlacement();
        List<String> remaining = after.currentIds();
        BitSet gone = new BitSet();
        int atRisk = 0;
        Set<String> needed = new TreeSet<>();
        for (int partition = 0; partition < current.partitions(); partition++) {
            List<String> primaries = Moves.primaries(current, partition, n);
            List<String> survivors =
                    primaries.stream().filter(remaining::contains).toList();
            if (primaries.stream().noneMatch(removed::contains)
                    || survivors.stream().anyMatch(this::hasItsData)) {
                continue;
            }
            if (survivors.isEmpty()) {
                gone.set(partition);
            } else {
                atRisk++;
                needed.addAll(survivors);
            }
        }
        String phrase = " of " + current.partitions() + " partitions would lose their last ";
        if (!gone.isEmpty()) {
            sentences.add(gone.cardinality() + phrase + "copy, and all their keys (" + stores + ")");
        }
        if (atRisk > 0) {
            sentences.add(atRisk + phrase + "known copy: their other replicas " + needed
                    + " are down or have lost data (" + stores + ")");
        }
        lostPartitionSet.or(gone);
    }

    /** Reports partitions that keep a copy, but whose recovering primaries wait for writes that it may lack. */
    private void addLostMajorities(int n, String stores) {
        Placement current = before.readPlacement();
        int atRisk = 0;
        Set<String> recovering = new TreeSet<>();
        for (int partition = 0; partition < current.partitions(); partition++) {
            List<String> primaries = Moves.primaries(current, partition, n);
            List<String> survivors =
                    primaries.stream().filter(id -> !removed.contains(id)).toList();
            List<String> waiting =
                    survivors.stream().filter(survey.recovering()::contains).toList();
            if (survivors.size() < primaries.size()
                    && !waiting.isEmpty()
                    && 2 * (survivors.size() - waiting.size()) < primaries.size()
                    && survivors.stream().anyMatch(this::hasItsData)) {
                atRisk++;
                recovering.addAll(waiting);
            }
        }
        if (atRisk > 0) {
            sentences.add(atRisk + " of " + current.partitions() + " partitions may lose writes and claims that only "
                    + removed + " still have, because their replicas " + recovering + " have lost data (" + stores
                    + "): start " + removed + " instead, if you can");
        }
    }

    private boolean hasItsData(String id) {
        return survey.isUp(id) && !survey.recovering().contains(id);
    }

    /** Reports that fewer than N members would remain, but only if this change is what shrinks the cluster. */
    private void addTooFewMembers(int n, String stores) {
        long members = stayingMembers(after);
        if (members < n
                && members < stayingMembers(before)
                && members < before.placement().members().size()) {
            sentences.add("each key would have only " + members + " of N = " + n + " copies (" + stores
                    + "): add a node first, or lower N");
        }
    }

    private static long stayingMembers(ClusterState state) {
        return state.members().stream()
                .filter(member -> member.standing() == Standing.JOINED)
                .count();
    }

    /** Reports members that would receive more data than they have free space for. */
    private void addFullMembers() {
        Moves moves = new Moves(settings, after.placement(), after.latestPlacement());
        List<Move> planned = moves.withSizes(survey.sizes());
        survey.copied().forEach((id, copied) -> {
            // Data that has already arrived is missing from the free space, and must not count twice.
            Stream<Move> arrived =
                    moves.withSizes(copied).stream().filter(move -> copied.containsKey(move.partition()));
            long bytes = gainedBytes(id, planned.stream()) - gainedBytes(id, arrived);
            long free = Math.max(0, survey.freeBytes().getOrDefault(id, Long.MAX_VALUE));
            if (bytes > free) {
                sentences.add("node " + id + " would be full, and refuse writes: it gets about " + bytes
                        + " bytes, and has room for " + free);
            }
        });
    }

    private static long gainedBytes(String id, Stream<Move> moves) {
        return moves.filter(move -> Moves.isGainFor(id, move))
                .mapToLong(move -> move.bytes() + move.keys() * KEY_OVERHEAD_BYTES)
                .sum();
    }
}
