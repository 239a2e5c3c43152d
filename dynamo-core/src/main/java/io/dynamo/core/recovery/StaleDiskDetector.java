package io.dynamo.core.recovery;

import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.datadir.StartupCheckpoint;
import io.dynamo.core.link.Lanes;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.MembershipProtocol.HandshakeResponse.Verdict;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out from the other members whether this node runs on an old copy of its data directory. Either a member has
 * seen a later state, or its purge history contains numbers that this disk must have stored. In both cases the node
 * must recover. In the second one it first deletes records that may have been purged everywhere else, and links to no
 * member before that.
 *
 * <p>Confined to the control lane.
 */
public final class StaleDiskDetector {

    private static final Logger LOG = LoggerFactory.getLogger(StaleDiskDetector.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final NodeServices services;
    private final Lanes lanes;
    private final RecoveryState recovery;
    private final Supplier<BitSet> partitions;
    // Whether the node knows that it runs on an old copy; then the checkpoint is no longer sent.
    private boolean isKnown;
    private boolean isRemoving;

    public StaleDiskDetector(NodeServices services, Lanes lanes, Supplier<BitSet> partitions) {
        this.services = services;
        this.lanes = lanes;
        this.recovery = services.recovery();
        this.partitions = partitions;
    }

    /**
     * Returns the state of this node's directory for a heartbeat.
     *
     * @param isLinked whether the receiver is linked; it knows the purge progress then
     */
    public Handshake.DirectoryState state(boolean isLinked) {

        long startedMillis = services.incarnations().startedMillis();
        long commits = services.engine().durableSequence();
        return new Handshake.DirectoryState(
                startedMillis,
                isKnown && recovery.isStored()
                        ? StartupCheckpoint.NOTHING
                        : services.incarnations().checkpoint(),
                commits,
                recovery.wasRolledBack(),
                isLinked,
                isLinked ? List.of() : progress());
    }

    private List<PurgeProgress> progress() {
        try {
            return List.copyOf(PurgeProgress.stored(services.meta()));
        } catch (StorageException e) {
            LOG.warn("node {}: cannot read its purge progress, will try again: {}", services.id(), e.getMessage());
            return List.of();
        }
    }

    /** Handles the report of a member that has seen a later state; returns whether that is new. */
    public boolean markRolledBack(String member, Verdict theirs) {
        if (isKnown) {
            return false;
        }
        isKnown = true;
        LOG.warn(
                "node {}: data directory was restored from an old copy, as {} reports: {}. Writes are accepted; reads"
                        + " of a partition are served once it has been compared with its other owners",
                services.id(),
                member,
                theirs.reason());
        recovery.markRolledBack(partitions.get());
        services.meta().sync(StartupCheckpoint.acknowledged(new WriteBatch()), () -> {}, this::logNotStored);
        return true;
    }

    private void logNotStored(StorageException failure) {
        LOG.warn(
                "node {}: could not store that its data directory is an old copy: {}",
                services.id(),
                failure.getMessage());
    }

    /** Returns whether a heartbeat has its sender's purge progress, or does not need it. */
    public boolean hasProgress(PeerLink member, Handshake handshake) {
        return !handshake.state().isLinked() || member.isCompared(handshake.incarnationId());
    }

    /**
     * Compares the purge progress of a member with this node's own disk.
     *
     * @return null if it may be linked, otherwise the reason
     * @throws StorageException if the disk cannot be read right now
     */
    @Nullable
    public String problem(PeerLink member, Handshake handshake) {
        if (member.isCompared(handshake.incarnationId())) {
            return null;
        }
        if (!hasProgress(member, handshake)) {
            return "waiting for its purge progress";
        }
        List<PurgeProgress> missing = missingPurges(handshake.state().progress());
        if (missing.isEmpty()) {
            member.compared(handshake.incarnationId());
            return null;
        }
        if (!isRemoving) {
            isRemoving = true;
            remove(missing, member);
        }
        return "node " + services.id() + " first takes over the cluster's purge history";
    }

    /** Deletes stale data once the rollback is on disk. Only its end resumes recovery, so it waits for no heartbeat. */
    private void remove(List<PurgeProgress> missing, PeerLink member) {
        // A new directory has no purge history, and nothing to delete. An old copy may have been reported before.
        boolean isNews = !recovery.isAfterLoss();
        if (!recovery.markRolledBackAndPause(partitions.get())) {
            services.control().schedule(RETRY_NANOS, () -> remove(missing, member));
            return;
        }
        if (isNews) {
            LOG.warn(
                    "node {}: data directory is older than the cluster's purge history ({} partitions, reported by"
                            + " {}): deleting records that may have been purged",
                    services.id(),
                    missing.size(),
                    member);
        }
        lanes.removeStaleData(missing, () -> services.control().execute(this::removed));
    }

    private void removed() {
        isRemoving = false;
        recovery.resume();
    }

    /**
     * Returns the partitions in which this disk lacks purges that it had agreed to. If it is known to be an old copy,
     * also returns those in which it lacks any vote.
     */
    private List<PurgeProgress> missingPurges(List<PurgeProgress> theirs) {
        Map<Integer, Long> own = new TreeMap<>();
        PurgeProgress.stored(services.meta()).forEach(one -> own.put(one.partition(), one.voted()));
        // Memory starts empty, so it is never an old copy.
        boolean isOld = recovery.state() == RecoveryState.State.ROLLED_BACK
                && !services.engine().isInMemory();
        List<PurgeProgress> missing = new ArrayList<>();
        for (PurgeProgress one : theirs) {
            long limit = isOld ? Math.max(one.voted(), one.ordered()) : one.ordered();
            if (own.getOrDefault(one.partition(), 0L) < limit) {
                missing.add(one);
            }
        }
        return missing;
    }
}
