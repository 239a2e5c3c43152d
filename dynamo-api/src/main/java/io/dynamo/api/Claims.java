package io.dynamo.api;

import java.util.Objects;
import java.util.Optional;

/**
 * Gives each key at most one owner, for unique names and idempotency keys.
 *
 * <pre>{@code
 * Claims names = Claims.open(dynamo, "user-names");
 * if (!names.claim("alice", accountId)) {
 *     throw new IllegalArgumentException("this name is taken");
 * }
 * }</pre>
 *
 * <p>A key never has two owners at once, as long as a majority of its {@linkplain io.dynamo.api primary replicas} keep
 * their data and the nodes' clocks stay within {@code clock.skew-max}. Every call needs such a majority, and throws
 * {@link QuorumException} without it. The settings and options {@code pr} and {@code pw} have no effect, and {@code r}
 * and {@code w} can only add replicas.
 *
 * <p>The calls of one node or client for one key take turns, in the order in which they began. A call that gets no turn
 * in time throws {@link OverloadedException}.
 *
 * <p>A call that fails with the outcome {@link Outcome#UNKNOWN} may still take effect. Repeat it with the same
 * arguments, through any node or client and at any time; it needs no write id. A call that finds an unfinished one
 * waits briefly, and then finishes it. So even {@link #owner} may write.
 *
 * <p>A claim is not a lock: nothing stops an owner from acting after its claim has expired. Deleting or overwriting the
 * key by other means, dropping the store, or restoring an older state of it erases a claim.
 *
 * <p>Thread-safe. The methods block; see {@link #async()}. Applications must not implement this interface, because
 * methods may be added to it.
 */
public interface Claims {

    /**
     * Opens a store of claims, and creates it if necessary. Use the store for nothing else.
     *
     * @param dynamo a node or a client
     * @param store the name of the store
     * @throws IllegalArgumentException if the name is not valid, or if the store is a last-write-wins store or has a
     *     configured merge function
     * @throws IllegalStateException if this node or client has opened the store for other values
     */
    static Claims open(Dynamo dynamo, String store) {
        if (!(Objects.requireNonNull(dynamo, "dynamo").admin() instanceof ClaimsProvider provider)) {
            throw new IllegalArgumentException(
                    "dynamo has the class " + dynamo.getClass().getName() + "; allowed: a DynamoNode or DynamoClient");
        }
        return provider.openClaims(store);
    }

    /**
     * Makes an owner the holder of a key, unless another owner holds it. Claiming a key again with the same owner
     * succeeds, and may extend the claim but never shortens it.
     *
     * <p>The claim lasts as long as {@link Option#expiresAfter}, {@link Option#expiresAt} or the store's
     * {@code expires-after} says, and otherwise until it is released. To allow for wrong clocks, the key stays taken for
     * about twice {@code clock.skew-max} longer.
     *
     * @param owner identifies the claimant, in 1 to 1,024 bytes of UTF-8. Callers with the same owner share the claim
     * @return true if this owner holds the key; false if another one does
     * @throws IllegalArgumentException if the claim would already have expired
     * @throws ValueException if the key holds a value that is not a claim
     */
    boolean claim(String key, String owner, Option... options);

    /**
     * Returns the owner of a key. The result reflects every claim and release that returned before this call began.
     *
     * @return the owner; empty if the key was never claimed, or its claim was released or has expired
     * @throws ValueException if the key holds a value that is not a claim
     */
    Optional<String> owner(String key, Option... options);

    /**
     * Ends an owner's claim, including one whose call has failed. Does nothing to the claim of another owner. An
     * interrupt does not end this call, and the thread stays interrupted.
     *
     * @throws ValueException if the key holds a value that is not a claim
     */
    void release(String key, String owner, Option... options);

    /** {@return the same claims with methods that do not block} */
    AsyncClaims async();
}
