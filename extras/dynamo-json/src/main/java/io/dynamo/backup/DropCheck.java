package io.dynamo.backup;

import io.dynamo.internal.store.TypedStore;

/** Detects that a store was dropped. Requests do not notice: they continue in a new, empty store of the same name. */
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
