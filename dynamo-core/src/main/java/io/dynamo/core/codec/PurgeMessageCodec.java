package io.dynamo.core.codec;

import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeResponse;
import java.util.List;

/** Encodes the messages that purge tombstones. */
final class PurgeMessageCodec {

    private static final List<PurgeRequest.Step> STEPS = List.of(PurgeRequest.Step.values());

    private PurgeMessageCodec() {}

    static Wire.PurgeRequest.Builder encode(PurgeRequest purge) {
        Wire.PurgeRequest.Builder body = Wire.PurgeRequest.newBuilder()
                .setRequest(purge.request())
                .setStep(STEPS.indexOf(purge.step()))
                .setPartition(purge.partition())
                .setEpoch(purge.epoch())
                .setStore(purge.store())
                .setTimeoutMicros(purge.timeoutMicros());
        purge.items()
                .forEach(item -> body.addItems(Wire.PurgeItem.newBuilder()
                        .setKey(MessageCodec.wrap(item.key()))
                        .setDigest(MessageCodec.wrap(item.digest().bytes()))
                        .setEntries(MessageCodec.entries(item.entries()))));
        return body;
    }

    static PurgeRequest decode(Wire.PurgeRequest in) {
        if (in.getStep() < 0 || in.getStep() >= STEPS.size()) {
            throw new IllegalArgumentException(
                    "unknown purge step " + in.getStep() + "; the sender runs a newer version");
        }
        return new PurgeRequest(
                in.getRequest(),
                STEPS.get(in.getStep()),
                in.getPartition(),
                in.getEpoch(),
                in.getStore(),
                in.getItemsList().stream()
                        .map(item -> new PurgeRequest.Item(
                                item.getKey().toByteArray(),
                                Digest.parse(item.getDigest().toByteArray()),
                                MessageCodec.entries(item.getEntries())))
                        .toList(),
                in.getTimeoutMicros());
    }

    static Wire.PurgeResponse.Builder encode(PurgeResponse response) {
        return Wire.PurgeResponse.newBuilder()
                .setRequest(response.request())
                .setEpoch(response.epoch())
                .addAllAgreed(response.agreed());
    }

    static PurgeResponse decode(Wire.PurgeResponse in) {
        return new PurgeResponse(in.getRequest(), in.getEpoch(), in.getAgreedList());
    }
}
