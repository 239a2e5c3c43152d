package io.dynamo.core.codec;

import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.codec.proto.Wire.Envelope.MessageCase;
import io.dynamo.core.wire.Message;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Encodes and decodes one kind of message: a row in the table of {@link MessageCodec}.
 *
 * @param field the field of the envelope that holds this kind
 * @param encoder writes a message into that field
 * @param decoder reads the message from that field
 */
record Row(
        MessageCase field,
        Class<? extends Message> type,
        BiConsumer<Wire.Envelope.Builder, Message> encoder,
        Function<Wire.Envelope, Message> decoder) {

    /** Creates the row of a record {@code M} whose protobuf type is {@code W}. */
    static <M extends Message, W> Row of(
            MessageCase field,
            Class<M> type,
            BiConsumer<Wire.Envelope.Builder, M> encoder,
            Function<Wire.Envelope, W> body,
            Function<W, M> decoder) {
        return new Row(
                field,
                type,
                (out, message) -> encoder.accept(out, type.cast(message)),
                in -> decoder.apply(body.apply(in)));
    }
}
