package io.dynamo.core.admin;

import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MemberChange;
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

/**
 * Lists the harm that removing members, raising N or dropping a store would cause. A plan shows it, and the change is
 * refused.
 */
final class Consequences {

    /** The overhead per key: its digest, and the engine's bookkeeping for both. */
    private static final int KEY_OVERHEAD_BYTES = 200;

    /**
     * What the members have reported.
     *
     * @param freeBytes the room on each member that is up
     * @param recovering the members that have lost data, and have not recovered it yet
     * @param sizes by partition
     */
    record Survey(Map<String, Long> freeBytes, List<String> recovering, Map<Integer, PartitionSize> sizes) {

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
    private final BitSet lost = new BitSet();

    Consequences(NodeSettings settings, ClusterState before, ClusterState after, ClusterChange change, Survey survey) {
        this.settings = settings;
        this.before = before;
        this.after = after;
        this.survey = survey;
        this.removed = change instanceof MemberChange members && members.kind() == MemberChange.Kind.REMOVE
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
            if (needsOverruling()) {
                sentences.add("no majority is up, so " + after.currentIds()
                        + " would decide without a vote: writes stored only on " + removed
                        + " would be lost. If those nodes are still running, they"
                        + " continue as a second cluster (split brain)");
            }
            storesByN(before.readers()).forEach(this::addLastCopies);
            storesByN(after.latest()).forEach(this::addTooFewMembers);
            addFullMembers();
        }
    }

    List<String> sentences() {
        return List.copyOf(sentences);
    }

    /** Returns how many partitions lose their last copy, in at least one store. */
    int lostPartitions() {
        return lost.cardinality();
    }

    /** Returns whether the voters that are up are not a majority, and the change removes all members that are down. */
    boolean needsOverruling() {
        long up = before.voters().stream().filter(survey::isUp).count();
        return !removed.isEmpty()
                && 2 * up <= before.voters().size()
                && up > 0
                && after.currentIds().stream().allMatch(survey::isUp);
    }

    private Map<Integer, String> storesByN(Placement placement) {
        Map<Integer, String> stores = new TreeMap<>();
        for (StoreQuorum quorum : new Quorums(settings, placement).all()) {
            String name = quorum.store().isEmpty() ? "stores with the default N" : "store " + quorum.store();
            stores.merge(quorum.n(), name, (first, second) -> first + ", " + second);
        }
        return stores;
    }

    private void addLastCopies(int n, String stores) {
        Placement readers = before.readers();
        List<String> remaining = after.currentIds();
        BitSet gone = new BitSet();
        int atRisk = 0;
        Set<String> needed = new TreeSet<>();
        for (int partition = 0; partition < readers.partitions(); partition++) {
            List<String> owners = Moves.owners(readers, partition, n);
            List<String> left = owners.stream().filter(remaining::contains).toList();
            if (owners.stream().noneMatch(removed::contains) || left.stream().anyMatch(this::hasItsData)) {
                continue;
            }
            if (left.isEmpty()) {
                gone.set(partition);
            } else {
                atRisk++;
                needed.addAll(left);
            }
        }
        String of = " of " + readers.partitions() + " partitions would lose their last ";
        if (!gone.isEmpty()) {
            sentences.add(gone.cardinality() + of + "copy, and all their keys (" + stores + ")");
        }
        if (atRisk > 0) {
            sentences.add(atRisk + of + "known copy: their other replicas " + needed + " are down or have lost data ("
                    + stores + ")");
        }
        lost.or(gone);
    }

    private boolean hasItsData(String id) {
        return survey.isUp(id) && !survey.recovering().contains(id);
    }

    private void addTooFewMembers(int n, String stores) {
        long members = staying(after);
        if (members < n
                && members < staying(before)
                && members < before.owners().members().size()) {
            sentences.add("each key would have only " + members + " of N = " + n + " copies (" + stores
                    + "): add a node first, or lower N");
        }
    }

    private static long staying(ClusterState state) {
        return state.members().stream()
                .filter(member -> member.standing() == Standing.JOINED)
                .count();
    }

    private void addFullMembers() {
        Map<String, Long> gains = new TreeMap<>();
        for (Move move : new Moves(settings, after.owners(), after.latest()).sized(survey.sizes())) {
            move.to().stream()
                    .filter(id -> !move.from().contains(id))
                    .forEach(id -> gains.merge(id, move.bytes() + move.keys() * KEY_OVERHEAD_BYTES, Long::sum));
        }
        gains.forEach((id, bytes) -> {
            long free = Math.max(0, survey.freeBytes().getOrDefault(id, Long.MAX_VALUE));
            if (bytes > free) {
                sentences.add("node " + id + " would be full, and refuse writes: it gets about " + bytes
                        + " bytes, and has room for " + free);
            }
        });
    }
}
