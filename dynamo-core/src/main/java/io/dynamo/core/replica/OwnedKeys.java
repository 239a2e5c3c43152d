package io.dynamo.core.replica;

import io.dynamo.core.ring.StoredKey;

/** Decides for which keys this node is a primary. Thread-safe. */
@FunctionalInterface
public interface OwnedKeys {

    /** The node is a primary of every key, as in a cluster with N nodes. */
    OwnedKeys ALL = key -> true;

    /**
     * Returns whether this node is one of the first N in the key's preference list. For any other key it only stores
     * hints.
     */
    boolean owns(StoredKey key);
}
