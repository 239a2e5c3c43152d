package io.dynamo.core.replica;

import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.RecordHasher;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import org.jspecify.annotations.Nullable;

/**
 * A replica's record of one key: its versions and context, its own actor, and the hint if the node is a fallback. The
 * <em>own actor</em> is the {@link Actor} under which this node writes the key. Immutable.
 */
public final class StoredRecord {

    /** Stands for a key that has no record. It is compared by identity. */
    public static final StoredRecord NONE = new StoredRecord(VersionSet.EMPTY, null);

    private final VersionSet set;
    private final @Nullable Actor own;
    private final Hint hint;
    // Computed on first use; the next write of the key needs it again.
    private @Nullable Digest digest;

    public StoredRecord(VersionSet set, @Nullable Actor own, Hint hint) {
        this.set = set;
        this.own = own;
        this.hint = hint;
    }

    StoredRecord(VersionSet set, @Nullable Actor own) {
        this(set, own, Hint.NONE);
    }

    /** Returns the versions and the context. */
    public VersionSet set() {
        return set;
    }

    /**
     * Returns the actor under which this node creates dots for this record; null before its first write. Never sent to
     * other nodes, nor taken from them.
     */
    @Nullable
    Actor own() {
        return own;
    }

    /** Returns the primaries that the record is stored for, if this node is a fallback. */
    public Hint hint() {
        return hint;
    }

    /** Returns the digest for the Merkle tree. */
    public Digest digest(StoredKey key) {
        Digest known = digest;
        return known != null ? known : digest(key, new RecordHasher());
    }

    /** Computes the digest with the caller's hasher. */
    public Digest digest(StoredKey key, RecordHasher hasher) {
        Digest known = digest;
        if (known == null) {
            known = hasher.digest(key.bytes(), set);
            digest = known;
        }
        return known;
    }

    /** Adds this record to a batch, or deletes the stored one if this is {@link #NONE}. */
    void putInto(WriteBatch writes, StoredKey key, boolean isOwned) {
        KeySpace space = isOwned ? KeySpace.RECORDS : KeySpace.HINTS;
        if (this == NONE) {
            writes.delete(space, key.bytes());
        } else {
            writes.put(space, key.bytes(), isOwned ? RecordCodec.encode(this) : HintCodec.encode(this));
        }
    }

    public StoredRecord withHint(Hint newHint) {
        return newHint == hint ? this : new StoredRecord(set, own, newHint);
    }

    /**
     * Merges a record received from another replica.
     *
     * <p>If the other replica has seen more writes of the own actor than this record contains, this node has lost
     * writes. It then stops using that actor, because its next counter might already identify another version.
     */
    public StoredRecord merge(VersionSet incoming) {
        VersionSet merged = set.merge(incoming);
        Actor kept = own != null && lacksWritesOf(own, incoming.context()) ? null : own;
        return merged == set && kept == own ? this : new StoredRecord(merged, kept, hint);
    }

    /**
     * Removes the given entries from the version vector. Entries of the {@code current} {@link Incarnation} stay,
     * because the node takes the counters of its next writes from them.
     */
    public StoredRecord without(CausalContext pruned, @Nullable Incarnation current) {
        VersionSet rest = set.without(pruned, actor -> current != null && current.hasCreated(actor));
        if (rest == set) {
            return this;
        }
        return new StoredRecord(rest, own != null && rest.context().highestCounter(own) == 0 ? null : own, hint);
    }

    /** Returns this record with tombstones in place of its values, if the key has expired by the given time. */
    public StoredRecord asOf(long wallMillis, boolean isLastWriteOnly) {
        VersionSet rest = set.asOf(wallMillis, isLastWriteOnly);
        return rest == set ? this : new StoredRecord(rest, own, hint);
    }

    /** Returns whether a context contains later writes of an actor than this record. */
    boolean lacksWritesOf(Actor actor, CausalContext context) {
        return context.highestCounter(actor) > set.context().highestCounter(actor);
    }
}
