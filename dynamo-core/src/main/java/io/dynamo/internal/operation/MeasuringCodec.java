package io.dynamo.internal.operation;

import io.dynamo.api.Codec;

/** A codec that can find a value too large without encoding it, which may take many times the value's memory. */
public interface MeasuringCodec<V> extends Codec<V> {

    /** Returns true only if the encoded value would have more bytes than given. Stops counting at that size. */
    boolean exceeds(V value, int bytes);
}
