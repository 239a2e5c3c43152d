package io.dynamo.client.mapping;

import io.dynamo.api.admin.ClusterStatus;
import io.dynamo.api.admin.ClusterStatus.Shortfall;
import io.dynamo.api.admin.Health;
import io.dynamo.api.admin.NodeStatus;
import io.dynamo.api.admin.NodeStatus.Hints;
import io.dynamo.api.admin.NodeStatus.Requests;
import io.dynamo.api.admin.NodeStatus.Usage;
import io.dynamo.api.admin.RestoreLimits;
import io.dynamo.api.admin.StoreView;
import io.dynamo.client.proto.NodeReport;
import io.dynamo.client.proto.StatusResponse;
import io.dynamo.client.proto.StoreSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts the state of a cluster between the API and protobuf. */
public final class StatusMapper {

    private StatusMapper() {}

    public static StatusResponse message(ClusterStatus status, long ring) {
        StatusResponse.Builder out = StatusResponse.newBuilder()
                .setNode(status.node())
                .setMembership(MembershipMapper.message(status.membership(), ring));
        RestoreLimits limits = status.restoreLimits();
        out.getRestoreLimitsBuilder()
                .setKeyBytes(limits.keyBytes())
                .setValueBytes(limits.valueBytes())
                .setSiblings(limits.siblings())
                .setTotalBytes(limits.totalBytes());
        status.nodes().forEach(node -> out.addNodes(encode(node)));
        for (Shortfall shortfall : status.shortfalls()) {
            out.addShortfallsBuilder()
                    .setN(shortfall.n())
                    .setCopies(shortfall.copies())
                    .addAllPartitions(shortfall.partitions());
        }
        return out.build();
    }

    public static ClusterStatus status(StatusResponse in) {
        var limits = in.getRestoreLimits();
        return new ClusterStatus(
                in.getNode(),
                MembershipMapper.membership(in.getMembership()),
                in.getNodesList().stream().map(StatusMapper::decode).toList(),
                in.getShortfallsList().stream()
                        .map(one -> new Shortfall(one.getN(), one.getCopies(), one.getPartitionsList()))
                        .toList(),
                new RestoreLimits(
                        limits.getKeyBytes(), limits.getValueBytes(), limits.getSiblings(), limits.getTotalBytes()));
    }

    public static StoreSettings message(StoreView store) {
        return StoreSettings.newBuilder()
                .setName(store.name())
                .setN(store.n())
                .setMode(ApiMapper.mode(store.mode()))
                .build();
    }

    public static StoreView store(StoreSettings in) {
        return new StoreView(in.getName(), ApiMapper.mode(in.getMode()), in.getN());
    }

    private static NodeReport encode(NodeStatus status) {
        NodeReport.Builder out = NodeReport.newBuilder()
                .setNode(status.id())
                .setVersion(status.version())
                .setUptimeMillis(status.uptime().toMillis())
                .setLive(status.health().live())
                .setServing(status.health().serving())
                .setReady(status.health().ready())
                .setProblem(status.health().problem())
                .putAllUnlinked(status.unlinked())
                .setStorageProblem(status.storageProblem())
                .addAllRecovering(status.recovering())
                .setKeys(status.usage().keys())
                .setStorageBytes(status.usage().storageBytes())
                .setFreeBytes(status.usage().freeBytes())
                .setHeapBytes(status.usage().heapBytes())
                .setHeapBytesMax(status.usage().heapBytesMax())
                .setReads(status.requests().reads())
                .setWrites(status.requests().writes())
                .setFailed(status.requests().failed())
                .setShed(status.requests().shed())
                .setCountingHints(status.isCountingHints());
        status.stores().forEach(store -> out.addStores(message(store)));
        status.requests().latencies().forEach((end, count) -> out.putLatencies(end.toNanos(), count));
        for (Hints hints : status.hints()) {
            out.addHintsBuilder()
                    .setTarget(hints.target())
                    .setCount(hints.count())
                    .setOldestMillis(hints.oldest().toMillis())
                    .setMissedWrites(hints.missedWrites());
        }
        return out.build();
    }

    private static NodeStatus decode(NodeReport in) {
        SortedMap<String, String> unlinked = new TreeMap<>(in.getUnlinkedMap());
        SortedMap<Duration, Long> latencies = new TreeMap<>();
        in.getLatenciesMap().forEach((end, count) -> latencies.put(Duration.ofNanos(end), count));
        return new NodeStatus(
                in.getVersion(),
                Duration.ofMillis(in.getUptimeMillis()),
                new Health(
                        in.getNode(),
                        in.getLive(),
                        in.getServing(),
                        in.getReady(),
                        List.copyOf(unlinked.keySet()),
                        in.getProblem()),
                Collections.unmodifiableSortedMap(unlinked),
                in.getStorageProblem(),
                in.getRecoveringList(),
                new Usage(
                        in.getKeys(), in.getStorageBytes(), in.getFreeBytes(), in.getHeapBytes(), in.getHeapBytesMax()),
                new Requests(in.getReads(), in.getWrites(), in.getFailed(), in.getShed(), latencies),
                in.getStoresList().stream().map(StatusMapper::store).toList(),
                in.getHintsList().stream().map(StatusMapper::decode).toList(),
                in.getCountingHints());
    }

    private static Hints decode(NodeReport.Hints in) {
        return new Hints(in.getTarget(), in.getCount(), Duration.ofMillis(in.getOldestMillis()), in.getMissedWrites());
    }
}
