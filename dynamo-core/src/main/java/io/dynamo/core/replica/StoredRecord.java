package io.dynamo.core.replica;

import io.dynamo.core.merkle.Digest;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.Hashes;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * A replica's record of one key: versions and context, the actor for its own writes, and the hint if the node is a
 * fallback. Immutable.
 */
public final class StoredRecord {

    /** No record. */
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

    /** Returns the owners that the record is stored for, if this node is a fallback. */
    public Hint hint() {
        return hint;
    }

    /** Returns the digest for the Merkle tree. */
    public Digest digest(StoredKey key) {
        Digest known = digest;
        return known != null ? known : digest(key, Hashes.sha256());
    }

    /** Computes the digest with the caller's hash function. */
    public Digest digest(StoredKey key, MessageDigest sha) {
        Digest known = digest;
        if (known == null) {
            known = Digest.of(key.bytes(), set, sha);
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

    /** Returns the same record for other owners. */
    public StoredRecord withHint(Hint others) {
        return others == hint ? this : new StoredRecord(set, own, others);
    }

    /**
     * Merges a record received from another replica.
     *
     * <p>If the other replica has seen more writes of the own actor than this record contains, this node has lost
     * writes. Then it gives up the actor, so that no dot is used twice (traps T3).
     */
    public StoredRecord merge(VersionSet incoming) {
        VersionSet merged = set.merge(incoming);
        Actor kept = own != null && knowsMoreOf(own, incoming.context()) ? null : own;
        return merged == set && kept == own ? this : new StoredRecord(merged, kept, hint);
    }

    /**
     * Removes context entries that were truncated or pruned. Actors of the current incarnation stay: their next dots
     * continue from here.
     */
    public StoredRecord without(CausalContext pruned, @Nullable Incarnation current) {
        VersionSet rest = set.without(pruned, actor -> current != null && current.drew(actor));
        if (rest == set) {
            return this;
        }
        return new StoredRecord(rest, own != null && rest.context().highest(own) == 0 ? null : own, hint);
    }

    /** Returns this record with tombstones in place of its values, if the key has expired at a time. */
    public StoredRecord asOf(long wallMillis, boolean isLastWriteOnly) {
        VersionSet rest = set.asOf(wallMillis, isLastWriteOnly);
        return rest == set ? this : new StoredRecord(rest, own, hint);
    }

    /** Returns whether a context contains later writes of an actor than this record. */
    boolean knowsMoreOf(Actor actor, CausalContext context) {
        return context.highest(actor) > set.context().highest(actor);
    }
}
