package io.dynamo.core.replica;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.VersionSetCodec;
import org.jspecify.annotations.Nullable;

/**
 * A record as the cache holds it. The versions are encoded in an array of their own, so that the size is known, and the
 * message that they arrived in can be garbage collected.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record PackedRecord(byte[] set, @Nullable Actor own, Hint hint) {

    /** The heap overhead of a cache entry, its key and this record, excluding array contents. */
    private static final int OBJECTS_BYTES = 320;
    /** The estimated heap size of a hint's list of targets, and of each target in it. */
    private static final int HINT_PART_BYTES = 64;

    static PackedRecord of(StoredRecord record) {
        return new PackedRecord(record.set().encoded(), record.own(), record.hint());
    }

    /** Decodes the record. Its values are not copied. */
    StoredRecord unpack() {
        return new StoredRecord(VersionSetCodec.decode(set), own, hint);
    }

    /** Returns the heap that a record takes in the cache. */
    static int bytes(StoredKey key, PackedRecord record) {
        int targets = record.hint.targets().size();
        return OBJECTS_BYTES
                + key.bytes().length
                + key.store().length()
                + record.set.length
                + (targets == 0 ? 0 : HINT_PART_BYTES * (1 + targets));
    }
}
