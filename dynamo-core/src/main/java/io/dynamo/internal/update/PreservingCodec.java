package io.dynamo.internal.update;

import io.dynamo.api.Codec;
import java.nio.ByteBuffer;
import java.util.List;

/** A codec that skips the stored fields which its class does not declare. An update must not erase them. */
public interface PreservingCodec<V> extends Codec<V> {
    /**
     * Returns an encoded value together with what decoding has skipped in the siblings that it replaces.
     *
     * @throws IllegalStateException if that cannot be kept
     */
    byte[] preserve(List<ByteBuffer> siblings, byte[] updated);
}
