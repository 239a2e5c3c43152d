package io.dynamo.core.codec;

import static io.dynamo.core.codec.Fields.decodeContext;
import static io.dynamo.core.codec.Fields.decodeDigest;
import static io.dynamo.core.codec.Fields.map;
import static io.dynamo.core.codec.Fields.wrap;

import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.codec.proto.Wire.Envelope.MessageCase;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeResponse;
import java.util.List;

/** Encodes the messages with which nodes agree to {@linkplain io.dynamo.core.tombstone.Tombstones purge} tombstones. */
final class PurgeCodec {

    private static final List<PurgeRequest.Step> STEPS = List.of(PurgeRequest.Step.values());

    static final List<Row> ROWS = List.of(
            Row.of(
                    MessageCase.PURGE,
                    PurgeRequest.class,
                    (out, purge) -> out.setPurge(Wire.PurgeRequest.newBuilder()
                            .setStep(STEPS.indexOf(purge.step()))
                            .setPartition(purge.partition())
                            .setEpoch(purge.epoch())
                            .setStore(purge.store())
                            .addAllItems(map(purge.items(), PurgeCodec::encode))),
                    Wire.Envelope::getPurge,
                    in -> new PurgeRequest(
                            decodeStep(in.getStep()),
                            in.getPartition(),
                            in.getEpoch(),
                            in.getStore(),
                            map(in.getItemsList(), PurgeCodec::decode))),
            Row.of(
                    MessageCase.PURGE_RESPONSE,
                    PurgeResponse.class,
                    (out, purge) -> out.setPurgeResponse(Wire.PurgeResponse.newBuilder()
                            .setEpoch(purge.epoch())
                            .addAllAgreed(purge.agreed())),
                    Wire.Envelope::getPurgeResponse,
                    in -> new PurgeResponse(in.getEpoch(), in.getAgreedList())));

    private PurgeCodec() {}

    private static PurgeRequest.Step decodeStep(int number) {
        if (number < 0 || number >= STEPS.size()) {
            throw new IllegalArgumentException("unknown purge step " + number + "; the sender runs a newer version");
        }
        return STEPS.get(number);
    }

    private static Wire.PurgeItem encode(PurgeRequest.Item item) {
        return Wire.PurgeItem.newBuilder()
                .setKey(wrap(item.key()))
                .setDigest(wrap(item.digest()))
                .setEntries(wrap(item.entries()))
                .build();
    }

    private static PurgeRequest.Item decode(Wire.PurgeItem in) {
        return new PurgeRequest.Item(
                in.getKey().toByteArray(), decodeDigest(in.getDigest()), decodeContext(in.getEntries()));
    }
}
