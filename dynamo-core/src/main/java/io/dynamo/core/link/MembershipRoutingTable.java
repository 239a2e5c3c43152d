package io.dynamo.core.link;

import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.Quorums;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.Placement;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A cluster state with the links to its members. */
public final class MembershipRoutingTable implements RoutingTable {

    private final long digest;
    private final Peer[] members;
    private final Peer[][] lists;
    private final Peer @Nullable [] @Nullable [] moving;
    private final Quorums quorums;
    private final Quorums movingQuorums;
    private final int[] ownRanks;
    private final int replicasMin;
    private final int replicasMax;

    /**
     * Creates the table. A partition moves if one of its owners changes; if N of any store changes, all partitions do.
     *
     * @param settings N, R and W as configured
     * @param peerById returns the link to a member
     */
    MembershipRoutingTable(ClusterState state, NodeSettings settings, Function<String, Peer> peerById) {
        digest = state.digest();
        members = state.currentIds().stream().map(peerById).toArray(Peer[]::new);
        lists = lists(state.readers(), peerById);
        Placement others = state.others();
        moving = others == null ? null : lists(others, peerById);
        quorums = new Quorums(settings, state.readers());
        movingQuorums = others == null ? quorums : new Quorums(settings, others);
        ownRanks = Arrays.stream(lists)
                .mapToInt(list -> RoutingTable.ownRank(list))
                .toArray();
        replicasMin = quorums.all().stream().mapToInt(StoreQuorum::n).min().orElseThrow();
        int n = Math.max(quorums.replicasMax(), movingQuorums.replicasMax());
        replicasMax = n;
        for (int partition = 0; moving != null && !state.changesN() && partition < lists.length; partition++) {
            if (Arrays.equals(first(lists[partition], n), first(moving[partition], n))) {
                moving[partition] = null;
            }
        }
    }

    private static Peer[][] lists(Placement placement, Function<String, Peer> peerById) {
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
        return lists[partition];
    }

    @Override
    public Peer @Nullable [] movingList(int partition) {
        return moving == null ? null : moving[partition];
    }

    @Override
    public StoreQuorum quorum(String store) {
        return quorums.of(store);
    }

    @Override
    public StoreQuorum movingQuorum(String store) {
        return movingQuorums.of(store);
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
        return moving != null;
    }

    @Override
    public Peer[] members() {
        return members;
    }
}
