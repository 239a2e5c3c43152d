package io.dynamo.backup;

import io.dynamo.internal.store.TypedStore;

/**
 * Detects that a store was dropped during a backup or restore. Requests would not reveal this, because they continue in
 * a new store of the same name. Each drop increments the store's {@code generation}.
 */
record DropCheck(String name, TypedStore<?> store, long generation) {
    DropCheck(String name, TypedStore<?> store) {
        this(name, store, store.generation());
    }

    void verify(String job) {
        if (store.generation() > generation) {
            throw new IllegalStateException("store " + name + " was dropped during the " + job
                    + ", which is therefore incomplete: run it again");
        }
    }
}
