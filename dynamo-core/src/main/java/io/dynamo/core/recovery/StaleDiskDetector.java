package io.dynamo.core.recovery;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.datadir.PurgeHistory;
import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.datadir.StartupCheckpoint;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.runtime.StopReason;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse.Verdict;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out from the other members whether this node runs on a snapshot (an old copy) of its data directory.
 *
 * <p>Tombstones are {@linkplain io.dynamo.core.tombstone.Tombstones purged} in numbered rounds, and a round commits
 * only after every member has stored its vote. So a directory without a vote for a committed round is new or a
 * snapshot. Members compare these <em>purge numbers</em> in their heartbeats before they {@linkplain PeerLink link}.
 *
 * <ol>
 *   <li>If a member has seen a later state of the directory, the node recovers the missing writes.
 *   <li>If the directory also lacks a committed purge round, it may contain deleted values whose tombstones are gone.
 *       The node then stops, unless {@code storage.accept-snapshot} is set.
 *   <li>A new directory lacks all purge rounds too, but has no old values. Like an accepted snapshot, it
 *       <em>adopts</em> the purge numbers of the members: it stores them as its own.
 * </ol>
 *
 * <p>Confined to the control {@link Lane}.
 */
public final class StaleDiskDetector {

    /** The result of comparing the purge numbers of a member with this node's. */
    public enum Comparison {
        /** They were not compared. */
        NONE,
        /** Neither lacks a round. */
        COMPLETE,
        /** This node has to {@link StaleDiskDetector#adoptOrRefuse} the member's numbers before it links. */
        THIS_NODE_LACKS,
        MEMBER_LACKS;

        public Verdict verdict(String member) {
            return switch (this) {
                case NONE -> Verdict.refused("waiting for its purge progress");
                case COMPLETE -> Verdict.ACCEPTED;
                case THIS_NODE_LACKS ->
                    Verdict.refused("a new or restored data directory lacks the cluster's purge history");
                case MEMBER_LACKS ->
                    Verdict.refused(
                            "the data directory of node " + member + " is new, or a snapshot from before a purge");
            };
        }
    }

    /** Why a node on a refused snapshot has stopped. */
    private static final String REFUSAL =
            "its data directory is a snapshot from before a purge of tombstones, and may contain deleted keys;"
                    + " its data is kept. Either start the node on an empty directory, but only if the other replicas are"
                    + " intact; or set storage.accept-snapshot = true, which merges its data and may bring deleted keys back";

    private static final Logger LOG = LoggerFactory.getLogger(StaleDiskDetector.class);

    private final NodeServices services;
    private final RecoveryState recovery;
    private final PurgeHistory purges;
    private final Supplier<BitSet> partitions;
    // Whether a member has reported that this is a snapshot. Once that is stored, heartbeats omit the startup state.
    private boolean isRollbackReported;
    private boolean isNew; // whether the directory has yet to adopt the purge numbers of all members
    private boolean isAdopting;

    /** Stops the node at once if an earlier process has refused the directory. */
    public StaleDiskDetector(NodeServices services, Supplier<BitSet> partitions) {
        this.services = services;
        this.recovery = services.recovery();
        this.purges = services.purges();
        this.partitions = partitions;
        this.isNew = services.meta().contains(MetaKey.NEW_DIRECTORY);
        if (services.meta().contains(MetaKey.REFUSED_SNAPSHOT)) {
            services.stopReason().set(StopReason.Kind.STALE_SNAPSHOT, REFUSAL);
        }
    }

    /** Lifts a stored refusal before the node starts, if {@code storage.accept-snapshot} is set. */
    public static CompletableFuture<Void> applyAcceptSnapshot(NodeSettings settings, StorageEngine engine) {
        if (!settings.acceptsSnapshot()) {
            return CompletableFuture.completedFuture(null);
        }
        LOG.warn(
                "node {}: storage.accept-snapshot is set, so deleted keys may come back: remove it once all nodes are ready",
                settings.nodeId());
        return new MetaStore(engine).sync(MetaKey.REFUSED_SNAPSHOT.delete(new WriteBatch()));
    }

    /** Returns whether the node has stopped because its directory is a snapshot from before a purge. Thread-safe. */
    public boolean hasRefused() {
        return services.stopReason().kind() == StopReason.Kind.STALE_SNAPSHOT;
    }

    /** Describes this node's directory for a heartbeat. A linked receiver already has the purge numbers. */
    public Heartbeat.DirectoryState state(boolean isLinked) {
        long startedMillis = services.incarnations().startedMillis();
        long commits = services.engine().durableSequence();
        return new Heartbeat.DirectoryState(
                startedMillis,
                isRollbackReported && recovery.isStored()
                        ? StartupCheckpoint.NONE
                        : services.incarnations().checkpoint(),
                commits,
                recovery.wasRolledBack(),
                isLinked,
                isLinked ? List.of() : purges.all());
    }

    /** Starts recovery, because a member has seen a later state of this directory than the node started with. */
    public void markRolledBack(String member, Verdict theirs) {
        if (isRollbackReported) {
            return;
        }
        isRollbackReported = true;
        LOG.warn(
                "node {}: data directory was restored from an old copy, as {} reports:"
                        + " {}. Writes are accepted; reads of a partition are served once it has"
                        + " been compared with its other replicas",
                services.id(),
                member,
                theirs.reason());
        WriteBatch batch = StartupCheckpoint.deleteStored(new WriteBatch());
        // A restored copy may hold old values, so it no longer counts as new. If the node already knew of the rollback
        // (its storage has only lost the end of its log), a new directory stays new.
        if (!recovery.wasRolledBack()) {
            markEstablished(batch);
        }
        recovery.markRolledBack(partitions.get());
        services.meta().sync(batch, () -> {}, this::logNotStored);
    }

    /** Records that the directory is no longer new. From now on, a missing purge round means that it is a snapshot. */
    public void markEstablished(WriteBatch batch) {
        if (isNew) {
            isNew = false;
            MetaKey.NEW_DIRECTORY.delete(batch);
        }
    }

    private void logNotStored(StorageException failure) {
        LOG.warn("node {}: could not store the state of its data directory: {}", services.id(), failure.getMessage());
    }

    /** Compares the purge numbers of a member with this node's, and decides whether the two may link. */
    public Comparison comparePurgeNumbers(Heartbeat heartbeat, boolean isCompared) {
        if (heartbeat.state().isLinked() && !isCompared) {
            return Comparison.NONE;
        }
        List<PurgeProgress> theirs = heartbeat.state().progress();
        theirs.forEach(one -> purges.recordCommit(one.partition(), one.committed()));
        // A node that adopts must also match the member's votes, because those rounds may still commit.
        boolean needsVotes = mayAdopt() && !isCompared;
        if (lacksRound(theirs, needsVotes ? PurgeProgress::voted : PurgeProgress::committed)) {
            return Comparison.THIS_NODE_LACKS;
        }
        // The reverse check: the member lacks a round. It checks that itself, but one may have committed here since.
        return !heartbeat.state().isLinked() && purges.hasCommitMissingFrom(theirs)
                ? Comparison.MEMBER_LACKS
                : Comparison.COMPLETE;
    }

    private boolean mayAdopt() {
        return isNew || services.settings().acceptsSnapshot();
    }

    /** Returns whether, in any partition, this node's last vote is below the given round number of the member. */
    private boolean lacksRound(List<PurgeProgress> theirs, ToLongFunction<PurgeProgress> round) {
        return theirs.stream().anyMatch(one -> purges.of(one.partition()).voted() < round.applyAsLong(one));
    }

    /** Adopts a member's purge numbers, or stops the node. The member's next heartbeat retries an unfinished step. */
    public void adoptOrRefuse(Heartbeat heartbeat, Runnable adopted) {
        boolean hasMissedPurge = !isNew && lacksRound(heartbeat.state().progress(), PurgeProgress::committed);
        if (hasMissedPurge && !mayAdopt()) {
            services.meta().sync(MetaKey.REFUSED_SNAPSHOT.put(new byte[0]), () -> {}, this::logNotStored);
            services.stopReason().set(StopReason.Kind.STALE_SNAPSHOT, REFUSAL);
        } else if (mayAdopt() && !isAdopting) {
            if (hasMissedPurge && !recovery.wasRolledBack()) {
                recovery.markRolledBack(partitions.get());
            }
            // Adopt only once the need to recover is on disk. Otherwise, after a crash, nothing would reveal it.
            if (recovery.isStored()) {
                adopt(heartbeat.state().progress(), adopted);
            }
        }
    }

    private void adopt(List<PurgeProgress> theirs, Runnable adopted) {
        isAdopting = true;
        WriteBatch batch = new WriteBatch();
        theirs.forEach(one -> purges.putAdopted(one, batch));
        Runnable stored = () -> {
            isAdopting = false;
            theirs.forEach(purges::raise);
            adopted.run();
        };
        services.meta().sync(batch, stored, failure -> {
            isAdopting = false;
            logNotStored(failure);
        });
    }
}
