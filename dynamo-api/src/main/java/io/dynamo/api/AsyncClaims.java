package io.dynamo.api;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The asynchronous view of {@link Claims}. Its stages complete and fail like those of {@link AsyncStore}.
 *
 * <p>Thread-safe. Applications must not implement this interface, because methods may be added to it.
 */
public interface AsyncClaims {

    /**
     * Claims a key; see {@link Claims#claim}. The claim may still take effect after you have cancelled this stage or
     * given up waiting, so release it then, through the same node or client.
     *
     * @return true if this owner holds the key; false if another one does
     */
    CompletionStage<Boolean> claim(String key, String owner, Option... options);

    /** {@return the owner of a key; see {@link Claims#owner}} */
    CompletionStage<Optional<String>> owner(String key, Option... options);

    /**
     * Ends an owner's claim; see {@link Claims#release}.
     *
     * @return a stage that completes when this owner no longer holds the key
     */
    CompletionStage<Void> release(String key, String owner, Option... options);
}
