package io.dynamo.core.coordinator;

import io.dynamo.api.StorageFailedException;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;

/**
 * Decides whether the coordinator's own storage has room for a write. If not, another primary or a fallback coordinates
 * it (Dynamo §4.5, §4.6). A full engine keeps a reserve, so deletes and writes that do not grow their record are still
 * accepted.
 */
final class StorageCapacityCheck {

    private StorageCapacityCheck() {}

    static boolean hasRoom(
            StorageEngine engine, Replica replica, StorePolicy store, StoredKey key, WriteCommand command) {
        try {
            return replica.acceptsWrites() && !(engine.isFull() && grows(replica, store, key, command));
        } catch (StorageException e) {
            return false;
        }
    }

    /**
     * Refuses a write for which there is no room.
     *
     * @throws StorageFailedException if the storage is full; nothing was applied
     */
    static void require(StorageEngine engine, Replica replica, StorePolicy store, StoredKey key, WriteCommand command) {
        if (engine.isFull() && grows(replica, store, key, command)) {
            throw new StorageFailedException(
                    "put " + key + ": the storage of this node is full; " + engine.fullReason(), null);
        }
    }

    private static boolean grows(Replica replica, StorePolicy store, StoredKey key, WriteCommand command) {
        byte[] value = command.value();
        if (value == null) {
            return false;
        }
        VersionSet stored = replica.peek(key);
        return value.length + replica.keptBeside(stored, command, store).valueBytes() > stored.valueBytes();
    }
}
