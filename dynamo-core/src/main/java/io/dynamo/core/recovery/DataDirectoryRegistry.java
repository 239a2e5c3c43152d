package io.dynamo.core.recovery;

import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.recovery.DirectoryTable.Entry;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.MembershipProtocol.HandshakeResponse.Verdict;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides by its data directory whether a member is accepted, and stores the directories of all members. A member with
 * a new directory has lost its data, or a second process uses its id. It is the latter if the old directory's node can
 * still be heard (traps T5). Nodes share what they know as a {@link DirectoryTable}.
 *
 * <p>Confined to the control lane, except {@link #table}.
 */
public final class DataDirectoryRegistry {

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryRegistry.class);

    private final NodeServices services;
    private final MetaStore meta;
    // Entries of members that are not currently configured: they may come back.
    private DirectoryTable absent;
    private volatile DirectoryTable table;
    // Whether the table has changes that are neither stored nor being written.
    private boolean isUnwritten;
    // The member whose new directory is being stored; one at a time, as each write contains the whole table.
    private @Nullable String beingReplaced;
    // When a node on each directory was last heard, whether linked or not.
    private final Map<DirectoryId, Long> heard = new TreeMap<>();

    /**
     * Reads the stored directories.
     *
     * @throws StorageException if they cannot be read
     */
    public DataDirectoryRegistry(NodeServices services, Set<String> members) {
        this.services = services;
        this.meta = services.meta();
        DirectoryTable stored = stored(meta);
        this.table = stored.only(members::contains);
        this.absent = stored.only(member -> !members.contains(member));
    }

    private static DirectoryTable stored(MetaStore meta) {
        byte[] bytes = meta.get(MetaKey.DIRECTORIES);
        try {
            return bytes == null ? DirectoryTable.EMPTY : DirectoryTableCodec.decode(bytes);
        } catch (IllegalArgumentException e) {
            throw new StorageException("the stored data directories of the members are corrupt: " + e.getMessage(), e);
        }
    }

    /** Adds a member, whose earlier directories may be known. */
    public void admit(String member) {
        table = table.merge(absent.only(member::equals));
        absent = absent.only(id -> !id.equals(member));
    }

    /** Returns the directories that this node knows of, at first hand or by gossip. */
    public DirectoryTable table() {
        return table;
    }

    /**
     * Decides whether a member on a directory is accepted.
     *
     * @param mayHaveMissedHeartbeats whether this node may have missed heartbeats lately
     * @throws StorageException if the stored directories cannot be read
     */
    public Judgement judge(
            String member, DirectoryId directory, long nowNanos, BooleanSupplier mayHaveMissedHeartbeats) {
        if (member.equals(beingReplaced)) {
            // The disk may show the new directory before it is durable.
            return Judgement.of(
                    Verdict.refused("the new data directory of node " + member + " is being stored: retrying"));
        }
        Entry known = table.of(member);
        if (known.isRetired(directory)) {
            return Judgement.of(
                    Verdict.fatal("node " + member + " was started on a data directory that has been replaced:"
                            + " use its current directory, or an empty one"));
        }
        NavigableSet<DirectoryId> rivals = rivals(member, directory);
        if (rivals.isEmpty() || known.current().contains(directory)) {
            heard.put(directory, nowNanos);
        }
        if (rivals.isEmpty()) {
            return Judgement.of(known.retired().isEmpty() ? Verdict.ACCEPTED : Verdict.DATA_LOST);
        }
        heard.values().removeIf(nanos -> nowNanos - nanos >= PeerLink.SILENCE_NANOS);
        if (mayHaveMissedHeartbeats.getAsBoolean() || rivals.stream().anyMatch(heard::containsKey)) {
            return Judgement.of(Verdict.refusedAfterLoss("node " + member
                    + " has a new data directory, but its previous one may still be in use: retrying; if"
                    + " this persists, two processes use this node id, so stop one"));
        }
        return new Judgement(Verdict.DATA_LOST, rivals);
    }

    /**
     * The decision about a member.
     *
     * @param replaces the old directories that must be retired before the member is accepted
     */
    public record Judgement(Verdict verdict, NavigableSet<DirectoryId> replaces) {

        public static Judgement of(Verdict verdict) {
            return new Judgement(verdict, Collections.emptyNavigableSet());
        }

        public boolean isOfKnownDirectory() {
            return verdict.accepted() && replaces.isEmpty();
        }
    }

    /**
     * Returns other directories that this member may run on. The directory that this node has linked to itself takes
     * precedence over reports from others: otherwise two running nodes with one id could both be refused everywhere.
     */
    private NavigableSet<DirectoryId> rivals(String member, DirectoryId directory) {
        Entry known = table.of(member);
        byte[] own = meta.get(MetaKey.LINKED_DIRECTORY.of(member));
        NavigableSet<DirectoryId> rivals = new TreeSet<>(known.current());
        if (own != null && !known.isRetired(DirectoryId.of(own))) {
            rivals.clear();
            rivals.add(DirectoryId.of(own));
        }
        rivals.remove(directory);
        return rivals;
    }

    /**
     * Returns whether a member has had another directory, so that its data may be lost.
     *
     * @throws StorageException if the stored directories cannot be read
     */
    public boolean knowsAnother(String member, DirectoryId directory) {
        return !table.of(member).retired().isEmpty()
                || !rivals(member, directory).isEmpty();
    }

    /** Stores a member's new directory and retires the old ones, whose nodes must never be accepted again. */
    public void replace(String member, NavigableSet<DirectoryId> old, DirectoryId directory, Runnable whenStored) {
        if (beingReplaced != null) {
            // Its next heartbeat tries again.
            return;
        }
        beingReplaced = member;
        DirectoryTable next = table.retire(member, old).with(member, directory);
        WriteBatch batch = MetaKey.LINKED_DIRECTORY.of(member).put(directory.bytes());
        MetaKey.DIRECTORIES.put(batch, DirectoryTableCodec.encode(next.merge(absent)));
        meta.sync(batch, () -> replaced(member, next, whenStored), failure -> notReplaced(member, failure));
    }

    private void replaced(String member, DirectoryTable next, Runnable whenStored) {
        table = table.merge(next);
        LOG.warn(
                "node {}: {} has a new data directory: accepted; it serves reads after it has recovered its data",
                services.id(),
                member);
        whenStored.run();
        endReplacement();
    }

    private void notReplaced(String member, StorageException failure) {
        LOG.warn(
                "node {}: could not store the new data directory of {}, will try again: {}",
                services.id(),
                member,
                failure.getMessage());
        endReplacement();
    }

    private void endReplacement() {
        beingReplaced = null;
        if (isUnwritten) {
            store();
        }
    }

    /** Adds to a batch the directory of a member that has accepted this node, and this node's own. */
    public WriteBatch remember(WriteBatch batch, String member, DirectoryId directory) {
        table = table.with(member, directory)
                .with(services.id(), DirectoryId.of(services.incarnations().directory()));
        return withTable(MetaKey.LINKED_DIRECTORY.of(member).put(batch, directory.bytes()));
    }

    /** Records that the batch of {@link #remember} failed; the next write includes the table. */
    public void notRemembered() {
        isUnwritten = true;
    }

    /** Merges the table of another node. It is used before it is stored: after a crash gossip delivers it again. */
    public void learn(DirectoryTable theirs) {
        DirectoryTable before = table;
        table = before.merge(theirs);
        if (table != before || isUnwritten) {
            store();
        }
    }

    private void store() {
        WriteBatch batch = withTable(new WriteBatch());
        if (batch.isEmpty()) {
            return;
        }
        meta.sync(batch, () -> {}, failure -> {
            notRemembered();
            LOG.warn(
                    "node {}: could not store the data directories of the members, will try again: {}",
                    services.id(),
                    failure.getMessage());
        });
    }

    /** Adds the table to a batch, unless the retirement of a directory is being written: this would undo it. */
    private WriteBatch withTable(WriteBatch batch) {
        isUnwritten = beingReplaced != null;
        return isUnwritten ? batch : MetaKey.DIRECTORIES.put(batch, DirectoryTableCodec.encode(table.merge(absent)));
    }
}
