package io.dynamo.core.codec;

import static io.dynamo.core.codec.Fields.decodeSet;
import static io.dynamo.core.codec.Fields.map;
import static io.dynamo.core.codec.Fields.wrap;

import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.codec.proto.Wire.Envelope.MessageCase;
import io.dynamo.core.wire.TransferProtocol.RangeRequest;
import io.dynamo.core.wire.TransferProtocol.RangeResponse;
import java.util.List;

/** Encodes the messages with which partitions are copied when they move. */
final class TransferCodec {

    static final List<Row> ROWS = List.of(
            Row.of(
                    MessageCase.RANGE,
                    RangeRequest.class,
                    (out, range) -> out.setRange(Wire.RangeRequest.newBuilder()
                            .setStore(range.store())
                            .setPartition(range.partition())
                            .setFrom(wrap(range.from()))
                            .setBytesMax(range.bytesMax())),
                    Wire.Envelope::getRange,
                    in -> new RangeRequest(
                            in.getStore(), in.getPartition(), in.getFrom().toByteArray(), in.getBytesMax())),
            Row.of(
                    MessageCase.RANGE_RESPONSE,
                    RangeResponse.class,
                    (out, range) -> out.setRangeResponse(Wire.RangeResponse.newBuilder()
                            .addAllEntries(map(range.entries(), TransferCodec::encode))
                            .setNext(wrap(range.next()))),
                    Wire.Envelope::getRangeResponse,
                    in -> new RangeResponse(
                            map(in.getEntriesList(), TransferCodec::decode),
                            in.getNext().toByteArray())));

    private TransferCodec() {}

    private static Wire.RangeEntry encode(RangeResponse.Entry entry) {
        return Wire.RangeEntry.newBuilder()
                .setKey(wrap(entry.key()))
                .setSet(wrap(entry.set()))
                .build();
    }

    private static RangeResponse.Entry decode(Wire.RangeEntry in) {
        return new RangeResponse.Entry(in.getKey().toByteArray(), decodeSet(in.getSet()));
    }
}
