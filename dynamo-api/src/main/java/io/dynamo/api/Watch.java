package io.dynamo.api;

import java.util.Optional;

/**
 * Passes the changes of one key to a listener until it is closed; see {@link Store#watch}.
 *
 * <p>Thread: any, the listener's included. No method blocks.
 */
public interface Watch extends AutoCloseable {
    /**
     * Returns why the listener may not have the current value: the last read has failed, the value cannot be decoded,
     * or the node or client is closed. The watch keeps trying while both are open.
     *
     * @return the failure; empty again once a read succeeds
     */
    Optional<RuntimeException> problem();

    /**
     * Ends the watch, so that no further call of the listener begins. Does not wait for a call that is already under
     * way. Closing twice does nothing.
     */
    @Override
    void close();
}
