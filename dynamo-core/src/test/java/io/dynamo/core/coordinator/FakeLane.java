package io.dynamo.core.coordinator;

import io.dynamo.core.admission.OperationLimit;
import io.dynamo.core.datadir.IncarnationStore;
import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.events.EventSink;
import io.dynamo.core.handoff.HintQuota;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.node.LaneData;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PeerContext;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.peer.ReplicaLookup;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.replica.ReplicaContext;
import io.dynamo.core.runtime.FakeRuntime;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.core.tombstone.PurgePolicy;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import java.util.TreeMap;
import java.util.function.Supplier;

/** One lane of a node: its data and its coordinator. The test plays the other nodes. */
final class FakeLane {

    private static final long QUARTER_SECOND = 250_000_000L;

    final StorageEngine engine = new MemoryStorageProvider()
            .configure(new PluginConfig("storage.memory", new TreeMap<>()))
            .open();
    final PeerContext context;
    final LaneData data;
    final Lane lane;
    final PendingRequests requests;
    final Coordinator coordinator;

    FakeLane(FakeRuntime runtime, Peer self, Supplier<RoutingTable> routing, long hintBytes) {
        IncarnationStore incarnations = new IncarnationStore(runtime, engine, new byte[16]);
        incarnations.start(failure -> {});
        context = new PeerContext(
                runtime,
                engine,
                new RecoveryState(runtime, engine),
                self,
                routing,
                new ReplicaLookup(routing),
                new NodeStats(),
                new EventSink(self.id(), runtime));
        data = LaneData.of(
                new ReplicaContext(runtime, engine, incarnations, new ReplicaContext.Limits(1 << 20, true, 60_000)),
                context.owners(),
                new HintQuota(hintBytes),
                new PurgePolicy(Long.MAX_VALUE, false, 0));
        lane = new Lane(runtime, data.replica()::commitStaged, failure -> {
            throw new AssertionError(failure);
        });
        data.replica().confineTo(lane);
        requests = new PendingRequests(runtime, lane, 0, runtime.random("requests"));
        CoordinatorContext.Limits limits = new CoordinatorContext.Limits(60_000, QUARTER_SECOND, QUARTER_SECOND, 0);
        coordinator = new Coordinator(
                new CoordinatorContext(context, new OperationLimit(100, () -> {}), limits),
                requests,
                data.replica(),
                data.handoffs(),
                runtime.random("coordinator"));
    }
}
