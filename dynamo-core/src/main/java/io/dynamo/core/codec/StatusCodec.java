package io.dynamo.core.codec;

import io.dynamo.api.admin.Health;
import io.dynamo.api.admin.NodeStatus;
import io.dynamo.api.admin.NodeStatus.Hints;
import io.dynamo.api.admin.NodeStatus.Requests;
import io.dynamo.api.admin.NodeStatus.Usage;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.admin.StoreView;
import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.codec.proto.Wire.Envelope.MessageCase;
import io.dynamo.core.wire.StatusProtocol.InspectRequest;
import io.dynamo.core.wire.StatusProtocol.InspectResponse;
import io.dynamo.core.wire.StatusProtocol.StatusRequest;
import io.dynamo.core.wire.StatusProtocol.StatusResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Encodes the messages with which members report their state. */
final class StatusCodec {

    static final List<Row> ROWS = List.of(
            Row.of(
                    MessageCase.STATUS,
                    StatusRequest.class,
                    (out, request) -> out.setStatus(Wire.StatusRequest.getDefaultInstance()),
                    Wire.Envelope::getStatus,
                    in -> new StatusRequest()),
            Row.of(
                    MessageCase.STATUS_RESPONSE,
                    StatusResponse.class,
                    (out, response) -> out.setStatusResponse(encode(response.status())),
                    Wire.Envelope::getStatusResponse,
                    in -> new StatusResponse(decode(in))),
            Row.of(
                    MessageCase.INSPECT,
                    InspectRequest.class,
                    (out, request) -> out.setInspect(
                            Wire.InspectRequest.newBuilder().setQuestion(Fields.wrap(request.question()))),
                    Wire.Envelope::getInspect,
                    in -> new InspectRequest(in.getQuestion().toByteArray())),
            Row.of(
                    MessageCase.INSPECT_RESPONSE,
                    InspectResponse.class,
                    (out, response) -> out.setInspectResponse(Wire.InspectResponse.newBuilder()
                            .setAnswer(Fields.wrap(response.answer()))
                            .setProblem(response.problem())
                            .setInvalid(response.isInvalid())),
                    Wire.Envelope::getInspectResponse,
                    in -> new InspectResponse(in.getAnswer().toByteArray(), in.getProblem(), in.getInvalid())));

    private StatusCodec() {}

    private static Wire.StatusResponse encode(NodeStatus status) {
        Wire.StatusResponse.Builder out = Wire.StatusResponse.newBuilder()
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
        status.requests().latencies().forEach((end, count) -> out.putLatencies(end.toNanos(), count));
        for (Hints hints : status.hints()) {
            out.addHintsBuilder()
                    .setTarget(hints.target())
                    .setCount(hints.count())
                    .setOldestMillis(hints.oldest().toMillis())
                    .setMissedWrites(hints.missedWrites());
        }
        for (StoreView store : status.stores()) {
            out.addStoresBuilder()
                    .setName(store.name())
                    .setMode(MembershipCodec.MODES.indexOf(store.mode()))
                    .setN(store.n());
        }
        return out.build();
    }

    private static NodeStatus decode(Wire.StatusResponse in) {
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
                in.getStoresList().stream().map(StatusCodec::decode).toList(),
                in.getHintsList().stream().map(StatusCodec::decode).toList(),
                in.getCountingHints());
    }

    private static Hints decode(Wire.StatusResponse.Hints in) {
        return new Hints(in.getTarget(), in.getCount(), Duration.ofMillis(in.getOldestMillis()), in.getMissedWrites());
    }

    private static StoreView decode(Wire.StatusResponse.Store in) {
        return new StoreView(
                in.getName(), Fields.byNumber(MembershipCodec.MODES, in.getMode(), StoreMode.UNDECIDED), in.getN());
    }
}
