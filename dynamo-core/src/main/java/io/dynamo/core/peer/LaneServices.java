package io.dynamo.core.peer;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.datadir.StorageState;
import io.dynamo.core.events.EventSink;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.runtime.TimeSlice;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.StorageEngine;
import java.util.Iterator;
import java.util.function.Function;

/**
 * The services that one {@link Lane} needs to work with the other replicas of its keys: for client requests, hinted
 * handoff, anti-entropy and tombstone removal. Confined to the lane.
 *
 * @param self this node, as it appears in preference lists
 * @param primaries finds the primaries of a key in the lane's routing table
 * @param policies returns the policy of a store by its name
 */
public record LaneServices(
        NodeServices node,
        Peer self,
        ReplicaLookup primaries,
        Replica replica,
        PendingRequests requests,
        Function<String, StorePolicy> policies) {

    public Lane lane() {
        return requests.lane();
    }

    public RoutingTable routing() {
        return primaries.routing();
    }

    public StorePolicy policy(String store) {
        return policies.apply(store);
    }

    /** Begins a task that reads many records. */
    public TimeSlice startSlice() {
        return node.readLatency().startSlice();
    }

    /** Runs steps that read the disk. After each {@link TimeSlice}, the other tasks of the lane go first. */
    public void runInSlices(Iterator<Runnable> steps) {
        TimeSlice slice = startSlice();
        while (steps.hasNext() && slice.hasTime()) {
            steps.next().run();
        }
        if (steps.hasNext()) {
            lane().executeLater(() -> runInSlices(steps));
        }
    }

    /** Returns the state of a member's storage: the current one for this node, else that of the last heartbeat. */
    public StorageState storageOf(Peer member) {
        return member.isSelf() ? node.storage().state() : member.storage();
    }

    /** Returns whether a member is connected, and can store at least deletes. */
    public boolean canStore(Peer member) {
        return member.isLinked() && storageOf(member) != StorageState.FAILED;
    }

    public NodeSettings settings() {
        return node.settings();
    }

    public NodeRuntime runtime() {
        return node.runtime();
    }

    public StorageEngine engine() {
        return node.engine();
    }

    public RecoveryState recovery() {
        return node.recovery();
    }

    public NodeStats stats() {
        return node.stats();
    }

    public EventSink events() {
        return node.events();
    }
}
