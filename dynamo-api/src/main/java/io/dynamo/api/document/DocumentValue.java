package io.dynamo.api.document;

import io.dynamo.api.WriteId;

/**
 * A value whose state is a {@link Document}. {@link io.dynamo.api.Store#update} stamps its pending changes (assigns
 * them a writer and a timestamp), and compacts its metadata.
 *
 * @param <V> the implementing type
 */
public interface DocumentValue<V> {

    /** {@return the state of this value} */
    Document document();

    /** {@return a value that wraps the given document} */
    V with(Document document);

    /**
     * Stamps the pending changes for a {@code put}; {@code update} does this automatically.
     *
     * @param write a new id, which the put must get as {@link io.dynamo.api.Option#writeId}
     * @return the value without pending changes
     * @hidden
     */
    default V stamp(WriteId write) {
        return with(document()
                .stamp(write, /* lowWatermarkMillis= */ 0, /* previous= */ null)
                .document());
    }
}
