package io.dynamo.core.datadir;

import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import java.nio.charset.StandardCharsets;

/** Lists everything that a node stores about itself and its cluster, in {@link KeySpace#META}. */
public record MetaKey(String name) {

    /** The format, node and cluster of the data directory, and its random id. */
    public static final MetaKey IDENTITY = new MetaKey("identity");

    /** The latest incarnation of this node: the identity of one run, under which it creates versions. */
    public static final MetaKey INCARNATION = new MetaKey("incarnation");

    /** A copy of {@link #INCARNATION} that only releases which maintain indexes write. */
    public static final MetaKey INDEXED_BY = new MetaKey("indexed-by");

    /** The {@link StartupCheckpoint}, until all members have acknowledged it. */
    public static final MetaKey CHECKPOINT = new MetaKey("found");

    /** The {@link RecoveryState}. */
    public static final MetaKey RECOVERY = new MetaKey("behind");

    /** The cluster state, with the id of the cluster. */
    public static final MetaKey CLUSTER_STATE = new MetaKey("cluster-state");

    /** The number of the cluster state in which this node last deleted the records that it does not own. */
    public static final MetaKey CLEAN_SINCE = new MetaKey("clean-since-state");

    /** Exists once this node was removed from its cluster. */
    public static final MetaKey REMOVED = new MetaKey("removed");

    /** Exists until a new directory in an existing cluster has adopted all members' {@link PurgeProgress}. */
    public static final MetaKey NEW_DIRECTORY = new MetaKey("new-directory");

    /**
     * Exists once the directory is known to predate a {@linkplain io.dynamo.core.tombstone.Tombstones purge} of
     * tombstones, until an operator accepts it.
     */
    public static final MetaKey REFUSED_SNAPSHOT = new MetaKey("refused-snapshot");

    /** This node's Paxos vote on the next cluster state. */
    public static final MetaKey VOTE = new MetaKey("vote");

    /** The {@link LowWatermark}. */
    public static final MetaKey LOW_WATERMARK = new MetaKey("low-watermark");

    /** The table of all members' data directories, which spreads by gossip. */
    public static final MetaKey DIRECTORIES = new MetaKey("members");

    /** By store: the mode and N of its definition. They are part of the key, so writes may arrive in any order. */
    public static final MetaKey STORE = new MetaKey("store/");

    /** By store, like {@link #STORE}: the definition with which it was used before any member had answered. */
    public static final MetaKey DEFERRED_STORE = new MetaKey("deferred-store/");

    /** By store and generation: an application has opened it for documents. A suffix declares or drops an index. */
    public static final MetaKey DOCUMENT_STORE = new MetaKey("document-store/");

    /** By store and generation: an application has opened it for claims through this node. */
    public static final MetaKey CLAIM_STORE = new MetaKey("claim-store/");

    /** By member: the data directory that it had when this node connected to it. */
    public static final MetaKey LINKED_DIRECTORY = new MetaKey("directory/");

    /** The address at which the cluster knew this node before it first moved; absent if it has never moved. */
    public static final MetaKey FIRST_ADDRESS = new MetaKey("first-address");

    /** By member: its address when this node last connected to it. Stored only after this node has moved. */
    public static final MetaKey LINKED_ADDRESS = new MetaKey("address/");

    /** By member: the latest known state of its data directory. */
    public static final MetaKey HIGH_WATER_MARK = new MetaKey("seen/");

    /** By partition: the {@link PurgeProgress} as of the last purge round in which this node took part. */
    public static final MetaKey PURGE_PROGRESS = new MetaKey("purge-progress/");

    /** By partition: the {@link PurgeProgress} that this node has adopted from other members. */
    public static final MetaKey PURGE_ADOPTED = new MetaKey("purge-adopted/");

    /** By partition: the digests of the tombstones that were purged last. */
    public static final MetaKey PURGED = new MetaKey("purged-digests/");

    /** By partition, before directory format 5: those digests with their keys. The upgrade drops them. */
    public static final MetaKey PURGED_KEYS = new MetaKey("purged/");

    /** Before directory format 5: a record of the last clean stop. The upgrade drops it. */
    public static final MetaKey CLOSED = new MetaKey("closed");

    /** Never stored. Deleting it tests the disk with a commit that changes nothing. */
    public static final MetaKey NOTHING = new MetaKey("nothing");

    /** Returns the key for one member or store. */
    public MetaKey of(String member) {
        return new MetaKey(name + member);
    }

    /** Returns the key for one partition. */
    public MetaKey of(int partition) {
        return new MetaKey(name + partition);
    }

    public byte[] bytes() {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns a new batch that stores a value. */
    public WriteBatch put(byte[] value) {
        return put(new WriteBatch(), value);
    }

    public WriteBatch put(WriteBatch batch, byte[] value) {
        return batch.put(KeySpace.META, bytes(), value);
    }

    public WriteBatch delete(WriteBatch batch) {
        return batch.delete(KeySpace.META, bytes());
    }
}
