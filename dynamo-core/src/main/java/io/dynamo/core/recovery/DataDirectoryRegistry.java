package io.dynamo.core.recovery;

import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.peer.HeartbeatTiming;
import io.dynamo.core.recovery.DirectoryTable.Entry;
import io.dynamo.core.recovery.StaleDiskDetector.Comparison;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse.Verdict;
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
 * Stores the data directory ids of all members, and uses them to decide whether a member is accepted. Each directory
 * gets a random id when it is created.
 *
 * <p>A member that appears with a new directory has either lost its data, or is a second process with the same node id.
 * It is refused while heartbeats still arrive from a <em>rival</em>, another directory of that member. Once they have
 * stopped, the rivals are <em>retired</em>, which bans them permanently, and the member is accepted and must recover
 * its data. Nodes gossip the current and retired directories as a {@link DirectoryTable}.
 *
 * <p>Confined to the control {@link Lane}, except {@link #table}.
 */
public final class DataDirectoryRegistry {

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryRegistry.class);

    private final NodeServices services;
    private final MetaStore meta;
    // The entries of nodes that are not members at present. They stay on disk, because such a node may join again.
    private DirectoryTable absent;
    private volatile DirectoryTable table;
    // Whether the table has changes that are neither stored nor being written.
    private boolean isUnwritten;
    // The member whose new directory is being stored, or null. Only one at a time, as each write has the whole table.
    private @Nullable String beingReplaced;
    // When the last heartbeat arrived from each directory, whether its node is linked or not.
    private final Map<DirectoryId, Long> lastHeartbeatNanos = new TreeMap<>();
    // Each member's directory for which the storage showed no rival.
    private final Map<String, DirectoryId> undisputed = new TreeMap<>();

    /** Reads the stored directories. Throws {@link StorageException} if they cannot be read. */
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

    /** Returns the directories that this node knows, from its own links or by gossip. */
    public DirectoryTable table() {
        return table;
    }

    /**
     * Decides whether a member on a directory is accepted.
     *
     * @param mayHaveMissedHeartbeats true if a rival may only seem silent, as this node has missed heartbeats
     * @throws StorageException if the stored directories cannot be read
     */
    public Decision decide(
            String member, DirectoryId directory, long nowNanos, BooleanSupplier mayHaveMissedHeartbeats) {
        if (member.equals(beingReplaced)) {
            // rivals() reads the storage, which may already return the new directory although it is not yet durable.
            return Decision.of(
                    Verdict.refused("the new data directory of node " + member + " is being stored: retrying"));
        }
        Entry known = table.of(member);
        if (known.isRetired(directory)) {
            return Decision.of(
                    Verdict.fatal("node " + member + " was started on a data directory that has been replaced:"
                            + " use its current directory, or an empty one"));
        }
        boolean isSole = known.current().size() == 1 && known.current().contains(directory);
        // A link must not depend on the disk: if all primaries disconnected, their keys would read as missing.
        boolean skipsRead = isSole && directory.equals(undisputed.get(member));
        NavigableSet<DirectoryId> rivals = skipsRead ? Collections.emptyNavigableSet() : rivals(member, directory);
        // A newcomer that has rivals is not recorded, so that its heartbeats cannot lock out the known directory.
        if (rivals.isEmpty() || known.current().contains(directory)) {
            lastHeartbeatNanos.put(directory, nowNanos);
        }
        if (rivals.isEmpty()) {
            undisputed.put(member, directory);
            return Decision.of(known.retired().isEmpty() ? Verdict.ACCEPTED : Verdict.DATA_LOST);
        }
        lastHeartbeatNanos.values().removeIf(nanos -> nowNanos - nanos >= HeartbeatTiming.TIMEOUT_NANOS);
        if (mayHaveMissedHeartbeats.getAsBoolean() || rivals.stream().anyMatch(lastHeartbeatNanos::containsKey)) {
            return Decision.of(Verdict.refusedAfterLoss("node " + member
                    + " has a new data directory, but its previous one may still be in use: retrying; if"
                    + " this persists, two processes use this node id, so stop one"));
        }
        return new Decision(Verdict.DATA_LOST, rivals, Comparison.NONE);
    }

    /**
     * The decision about a member.
     *
     * @param replaces the old directories that must be retired before the member is accepted
     * @param purges the comparison of the purge numbers, which is the last check
     */
    public record Decision(Verdict verdict, NavigableSet<DirectoryId> replaces, Comparison purges) {

        public static Decision of(Verdict verdict) {
            return new Decision(verdict, Collections.emptyNavigableSet(), Comparison.NONE);
        }

        public boolean isOfKnownDirectory() {
            return verdict.accepted() && replaces.isEmpty();
        }
    }

    /**
     * Returns the member's other directories that may still be in use. The one with which this node has
     * {@linkplain PeerLink linked} takes precedence over gossip: otherwise two running nodes with one id could both be
     * refused everywhere.
     */
    private NavigableSet<DirectoryId> rivals(String member, DirectoryId directory) {
        Entry known = table.of(member);
        byte[] linked = meta.get(MetaKey.LINKED_DIRECTORY.of(member));
        NavigableSet<DirectoryId> rivals = new TreeSet<>(known.current());
        if (linked != null && !known.isRetired(DirectoryId.of(linked))) {
            rivals.clear();
            rivals.add(DirectoryId.of(linked));
        }
        rivals.remove(directory);
        return rivals;
    }

    /** Returns whether a member has had another directory, so that its data may be lost. Reads the storage. */
    public boolean knowsOtherDirectory(String member, DirectoryId directory) {
        return !table.of(member).retired().isEmpty()
                || !rivals(member, directory).isEmpty();
    }

    /** Stores a member's new directory and retires the old ones, whose nodes must never be accepted again. */
    public void replace(String member, NavigableSet<DirectoryId> old, DirectoryId directory, Runnable whenStored) {
        if (beingReplaced != null) {
            // Another replacement is being stored. This member's next heartbeat tries again.
            return;
        }
        beingReplaced = member;
        undisputed.remove(member);
        DirectoryTable next = table.retire(member, old).with(member, directory);
        WriteBatch batch = MetaKey.LINKED_DIRECTORY.of(member).put(directory.bytes());
        MetaKey.DIRECTORIES.put(batch, DirectoryTableCodec.encode(next.merge(absent)));
        meta.sync(batch, () -> onReplaced(member, next, whenStored), failure -> onReplacementFailed(member, failure));
    }

    private void onReplaced(String member, DirectoryTable next, Runnable whenStored) {
        table = table.merge(next);
        LOG.warn(
                "node {}: {} has a new data directory: accepted; it serves reads after it has recovered its data",
                services.id(),
                member);
        whenStored.run();
        endReplacement();
    }

    private void onReplacementFailed(String member, StorageException failure) {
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
    public WriteBatch recordLinked(WriteBatch batch, String member, DirectoryId directory) {
        table = table.with(member, directory)
                .with(services.id(), DirectoryId.of(services.incarnations().directory()));
        return withTable(MetaKey.LINKED_DIRECTORY.of(member).put(batch, directory.bytes()));
    }

    /** Records that the batch of {@link #recordLinked} failed; the next write includes the table. */
    public void onWriteFailed() {
        isUnwritten = true;
    }

    /** Merges the table of another node. It is used before it is stored: after a crash gossip delivers it again. */
    public void mergeGossip(DirectoryTable theirs) {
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
            onWriteFailed();
            LOG.warn(
                    "node {}: could not store the data directories of the members, will try again: {}",
                    services.id(),
                    failure.getMessage());
        });
    }

    /** Adds the table to a batch. During a replacement it only sets {@code isUnwritten}, as the table is outdated. */
    private WriteBatch withTable(WriteBatch batch) {
        isUnwritten = beingReplaced != null;
        return isUnwritten ? batch : MetaKey.DIRECTORIES.put(batch, DirectoryTableCodec.encode(table.merge(absent)));
    }
}
