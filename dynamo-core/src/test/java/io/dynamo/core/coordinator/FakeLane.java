package io.dynamo.core.coordinator;

import io.dynamo.api.DynamoConfig;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.datadir.IncarnationStore;
import io.dynamo.core.handoff.HintQuota;
import io.dynamo.core.node.LaneData;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.peer.ReplicaLookup;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.replica.RecordCache;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.runtime.FakeRuntime;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.core.tombstone.PurgePolicy;
import io.dynamo.core.versioning.Truncation;
import io.dynamo.internal.operation.OperationLimit;
import io.dynamo.spi.Durability;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.internal.RestoreLimits;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;

/** One lane of a node: its data and its coordinator. The test plays the other nodes. */
final class FakeLane {

    static final StorePolicy STORE = new StorePolicy(
            "s",
            new RecordPolicy(Durability.BUFFERED, false, Truncation.OFF, false, 0),
            false,
            true,
            100,
            25,
            1 << 20,
            new RestoreLimits(1, 1, 1, 1));

    private static final DynamoConfig CONFIG = DynamoConfig.empty()
            .with("write-id.retention", "60s")
            .with("advanced.read.hedge.min", "250ms")
            .with("advanced.read.hedge.max", "250ms")
            .with("advanced.read.repair-sample", "0");

    final StorageEngine engine = new MemoryStorageProvider()
            .configure(new PluginConfig("storage.memory", new TreeMap<>()))
            .open();
    final LaneServices services;
    final LaneData data;
    final Lane lane;
    final PendingRequests requests;
    final Coordinator coordinator;

    FakeLane(FakeRuntime runtime, Peer self, Supplier<RoutingTable> routing, long hintBytes) {
        NodeServices node = NodeServices.of(
                SettingsReader.read(CONFIG).require(List.of()),
                runtime,
                engine,
                IncarnationStore.open(runtime, engine, "a", new byte[16]).join());
        ReplicaLookup primaries = new ReplicaLookup(routing);
        Replica replica = new Replica(node, primaries, RecordCache.recent(), actor -> "");
        data = LaneData.of(
                node,
                replica,
                new HintQuota(hintBytes),
                new PurgePolicy(Long.MAX_VALUE, false, 0, store -> false),
                (_, _, _, _, _) -> {});
        lane = new Lane(runtime, replica::commitStaged, failure -> {
            throw new AssertionError(failure);
        });
        replica.confineTo(lane);
        requests = new PendingRequests(runtime, lane, 0, runtime.random("requests"));
        services = new LaneServices(node, self, primaries, replica, requests, store -> STORE);
        coordinator = new Coordinator(
                services,
                new OperationLimit(100, "limits.in-flight", () -> {}),
                data.handoffs(),
                new PutThrottle(node.engine(), Duration.ZERO, Duration.ZERO, 0),
                runtime.random("coordinator"));
    }
}
