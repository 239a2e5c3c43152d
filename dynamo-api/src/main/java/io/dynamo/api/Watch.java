package io.dynamo.api;

import java.util.Optional;

/**
 * A subscription that passes the changes of a key, or of a group of keys with a common prefix, to a listener until it
 * is closed; see {@link Store#watch} and {@link Store#watchGroup}.
 *
 * <p>This interface is thread-safe, and may be used from within the listener. No method blocks.
 */
public interface Watch extends AutoCloseable {
    /**
     * Returns why the listener may not have the current value: the last read has failed, the value cannot be decoded,
     * or the node or client is closed. The watch keeps retrying until it, or its node or client, is closed.
     * A warning is logged when the watches of a key begin to fail, and another when they have recovered.
     *
     * <p>A group watch also reports that it has too many keys, or that its long polls fail. If it has several problems,
     * it returns the oldest.
     *
     * @return the failure; empty again once a read succeeds
     */
    Optional<RuntimeException> problem();

    /**
     * Cancels the watch, so that the listener is not called again. This method does not wait for a call that is already
     * in progress. Closing a closed watch has no effect.
     */
    @Override
    void close();
}
