package io.dynamo.backup;

import io.dynamo.api.Store;
import io.dynamo.internal.store.Stores;

/** Detects that a store was dropped. Requests do not notice: they continue in a new, empty store of the same name. */
record DropCheck(String name, Store<?> store, long generation) {
    DropCheck(String name, Store<?> store) {
        this(name, store, Stores.generation(store));
    }

    void verify(String job) {
        if (Stores.generation(store) > generation) {
            throw new IllegalStateException("store " + name + " was dropped during the " + job
                    + ", which is therefore incomplete: run it again");
        }
    }
}
