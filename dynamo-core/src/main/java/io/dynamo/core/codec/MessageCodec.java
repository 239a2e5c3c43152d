package io.dynamo.core.codec;

import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.codec.proto.Wire.Envelope.MessageCase;
import io.dynamo.core.wire.Envelope;
import io.dynamo.internal.admin.ProtoFrame;
import io.dynamo.spi.Frame;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Converts envelopes (a header and a message) to and from protobuf. A {@link Row} converts each message type. */
final class MessageCodec {

    private static final List<Row> ROWS = Stream.of(
                    MembershipCodec.ROWS,
                    ReplicaCodec.ROWS,
                    MerkleCodec.ROWS,
                    TransferCodec.ROWS,
                    PurgeCodec.ROWS,
                    AdminCodec.ROWS)
            .flatMap(List::stream)
            .toList();
    private static final Map<Class<?>, Row> BY_TYPE = index(Row::type);
    private static final Map<MessageCase, Row> BY_FIELD = index(Row::field);

    private MessageCodec() {}

    private static <K> Map<K, Row> index(Function<Row, K> key) {
        Map<K, Row> rows = new LinkedHashMap<>();
        ROWS.forEach(row -> rows.put(key.apply(row), row));
        return Collections.unmodifiableMap(rows);
    }

    static Frame encode(Envelope envelope) {
        Wire.Envelope.Builder out = Wire.Envelope.newBuilder()
                .setFrom(envelope.from())
                .setIncarnationId(envelope.incarnationId())
                .setPlacement(envelope.placement())
                .setHeard(envelope.heard())
                .setRequest(envelope.request())
                .setTimeoutMicros(envelope.timeoutMicros());
        Row row = Objects.requireNonNull(BY_TYPE.get(envelope.message().getClass()));
        row.encoder().accept(out, envelope.message());
        return ProtoFrame.of(out.build());
    }

    static Envelope decode(byte[] bytes) {
        Wire.Envelope in = parse(bytes);
        Row row = BY_FIELD.get(in.getMessageCase());
        if (row == null) {
            throw new UnknownMessageException(in.getFrom());
        }
        return new Envelope(
                in.getFrom(),
                in.getIncarnationId(),
                in.getPlacement(),
                in.getHeard(),
                in.getRequest(),
                in.getTimeoutMicros(),
                row.decoder().apply(in));
    }

    private static Wire.Envelope parse(byte[] bytes) {
        try {
            return ProtoFrame.parse(Wire.Envelope.parser(), bytes);
        } catch (IOException e) {
            throw new IllegalArgumentException("malformed message: " + e.getMessage(), e);
        }
    }
}
