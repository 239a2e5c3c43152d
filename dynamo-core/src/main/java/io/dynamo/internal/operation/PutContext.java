package io.dynamo.internal.operation;

import io.dynamo.api.Context;
import io.dynamo.api.WriteResult;
import io.dynamo.api.document.Document;
import io.dynamo.spi.internal.SealingContext;

/**
 * The context that the put of a document returns. Like that of a {@link DocumentContext}, its token carries the
 * document's outline, so a delete knows what to remove without reading the key.
 */
public final class PutContext extends Context {
    final SealingContext versions;
    private final byte[] value;

    private PutContext(SealingContext versions, byte[] value) {
        this.versions = versions;
        this.value = value;
    }

    /** Adds the encoded value of a put to the context of its result, if that value is a document. */
    public static WriteResult addTo(WriteResult put, byte[] value) {
        return Document.isEncoded(value) && put.context() instanceof SealingContext versions
                ? new WriteResult(
                        new PutContext(versions, value.clone()),
                        put.id(),
                        put.coordinator(),
                        put.acknowledged(),
                        put.hinted(),
                        put.trace())
                : put;
    }

    @Override
    protected byte[] encoded() {
        return TombstoneMetadata.decode(value)
                .map(document -> versions.seal(Document.CODEC.encode(document.outline())))
                .orElseGet(versions::toBytes);
    }
}
