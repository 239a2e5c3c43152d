package io.dynamo.core.link;

import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.Quorums;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.Placement;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Maps each partition to its preference list of peers. Built from one cluster state; immutable. */
public final class MembershipRoutingTable implements RoutingTable {

    private final long digest;
    private final Peer[] members;
    private final Peer[][] preferenceLists;
    // During a membership change, a write needs a quorum among both the old and the new primaries. This holds, by
    // partition, the list that reads do not use. Null if the cluster is stable; an entry is null if it does not move.
    private final Peer @Nullable [] @Nullable [] movingLists;
    private final Quorums quorums;
    private final Quorums movingQuorums;
    // By partition, the index of this node in the preference list.
    private final int[] ownRanks;
    private final int replicasMin;
    private final int replicasMax;

    /**
     * Creates the table. A partition moves if one of its primaries changes; if any store's N changes, all do.
     *
     * @param settings N, R and W as configured
     * @param peerById returns the link to a member
     */
    MembershipRoutingTable(ClusterState state, NodeSettings settings, Function<String, Peer> peerById) {
        digest = state.digest();
        members = state.currentIds().stream().map(peerById).toArray(Peer[]::new);
        preferenceLists = preferenceLists(state.readPlacement(), peerById);
        Placement second = state.secondWritePlacement();
        movingLists = second == null ? null : preferenceLists(second, peerById);
        quorums = new Quorums(settings, state.readPlacement());
        movingQuorums = second == null ? quorums : new Quorums(settings, second);
        ownRanks = Arrays.stream(preferenceLists)
                .mapToInt(list -> RoutingTable.ownRank(list))
                .toArray();
        replicasMin = quorums.all().stream().mapToInt(StoreQuorum::n).min().orElseThrow();
        int n = Math.max(quorums.replicasMax(), movingQuorums.replicasMax());
        replicasMax = n;
        for (int partition = 0;
                movingLists != null && !state.changesN() && partition < preferenceLists.length;
                partition++) {
            if (Arrays.equals(first(preferenceLists[partition], n), first(movingLists[partition], n))) {
                movingLists[partition] = null;
            }
        }
    }

    private static Peer[][] preferenceLists(Placement placement, Function<String, Peer> peerById) {
        Peer[][] lists = new Peer[placement.partitions()][];
        for (int partition = 0; partition < lists.length; partition++) {
            lists[partition] = Arrays.stream(placement.preferenceList(partition))
                    .mapToObj(member ->
                            peerById.apply(placement.members().get(member).id()))
                    .toArray(Peer[]::new);
        }
        return lists;
    }

    private static Peer[] first(Peer @Nullable [] list, int n) {
        return list == null ? new Peer[0] : Arrays.copyOf(list, Math.min(n, list.length));
    }

    @Override
    public long digest() {
        return digest;
    }

    @Override
    public Peer[] preferenceList(int partition) {
        return preferenceLists[partition];
    }

    @Override
    public Peer @Nullable [] movingList(int partition) {
        return movingLists == null ? null : movingLists[partition];
    }

    @Override
    public StoreQuorum quorum(String store) {
        return quorums.forStore(store);
    }

    @Override
    public List<StoreQuorum> quorums() {
        return quorums.all();
    }

    @Override
    public StoreQuorum movingQuorum(String store) {
        return movingQuorums.forStore(store);
    }

    @Override
    public int ownRank(int partition) {
        return ownRanks[partition];
    }

    @Override
    public int replicasMin() {
        return replicasMin;
    }

    @Override
    public int replicasMax() {
        return replicasMax;
    }

    @Override
    public boolean isMoving() {
        return movingLists != null;
    }

    @Override
    public Peer[] members() {
        return members;
    }
}
