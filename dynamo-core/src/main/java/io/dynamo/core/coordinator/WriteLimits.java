package io.dynamo.core.coordinator;

import io.dynamo.api.LimitExceededException;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the limits of a store before a version is minted. Replicas do not check them again. */
final class WriteLimits {

    private static final Logger LOG = LoggerFactory.getLogger(WriteLimits.class);

    private WriteLimits() {}

    /**
     * Refuses a write that would exceed a limit of its store.
     *
     * @throws LimitExceededException if it would; the message names the limit
     */
    static void check(Replica replica, StorePolicy store, StoredKey key, WriteCommand command) {
        if (command.blind() && !store.blindPut()) {
            throw new LimitExceededException("put " + key + " without a context; stores." + store.name()
                    + ".blind-put is refuse: read the key first");
        }
        VersionSet stored = replica.peek(key);
        int before = stored.versions().size();
        int after = store.lastWriteOnly() ? 1 : stored.unseenBy(command.seen()) + 1;
        byte[] value = command.value() == null ? command.tombstoneMetadata() : command.value();
        long bytes = value == null ? 0 : value.length;
        if (command.restored() && after > 1) {
            long kept = stored.valueBytesSeenBy(stored.context()) - stored.valueBytesSeenBy(command.seen());
            store.restoreLimits().exceededBy(after, kept + bytes).ifPresent(message -> {
                throw new LimitExceededException(message);
            });
            return;
        }
        if (after > store.siblingsMax() && after > before) {
            throw new LimitExceededException(
                    "put " + key + " would leave " + after + " siblings; limits.siblings-max is " + store.siblingsMax()
                            + ": read, merge, and put with the context of that read");
        }
        if (after > store.siblingsWarn() && before <= store.siblingsWarn()) {
            LOG.warn("{} now has {} siblings; writers should put with the context of a read", key, after);
        }
        long current = stored.encodedBytes();
        long grown = current - stored.valueBytesSeenBy(command.seen()) + bytes;
        if (after > 1 && grown > current && grown > store.recordBytesMax()) {
            throw new LimitExceededException("put " + key + " would grow the record to " + grown
                    + " bytes; limits.record is " + store.recordBytesMax() + " bytes");
        }
    }
}
