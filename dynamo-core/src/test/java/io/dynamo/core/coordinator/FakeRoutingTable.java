package io.dynamo.core.coordinator;

import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import org.jspecify.annotations.Nullable;

/** A routing table with the same preference list for all partitions. */
public record FakeRoutingTable(long digest, int replicasMax, Peer[] preferenceList, Peer @Nullable [] next)
        implements RoutingTable {

    public FakeRoutingTable(long digest, int replicasMax, Peer... preferenceList) {
        this(digest, replicasMax, preferenceList, null);
    }

    public static RoutingTable ofNobody() {
        return new FakeRoutingTable(1, 3);
    }

    @Override
    public Peer[] preferenceList(int partition) {
        return preferenceList;
    }

    @Override
    public Peer @Nullable [] movingList(int partition) {
        return next;
    }

    @Override
    public StoreQuorum quorum(String store) {
        return new StoreQuorum(store, replicasMax, 1, 1);
    }
}
