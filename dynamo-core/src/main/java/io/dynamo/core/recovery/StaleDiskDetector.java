package io.dynamo.core.recovery;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.datadir.PurgeHistory;
import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.datadir.StartupCheckpoint;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.MembershipProtocol.HandshakeResponse.Verdict;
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
 * Finds out from the other members whether this node runs on a snapshot of its data directory (ADR 0033). If a member
 * has seen a later state, the node recovers the missing writes. If the directory has also forgotten a committed purge,
 * it may contain deleted values, and the node stops unless {@code storage.accept-snapshot} is set.
 *
 * <p>Confined to the control lane.
 */
public final class StaleDiskDetector {

    /** The verdict of a node that has to {@link #adoptOrRefuse} a member's purge numbers before it links. */
    public static final Verdict LACKS_PURGES =
            Verdict.refused("a new or restored data directory lacks the cluster's purge history");

    /** Why a node on a refused snapshot has stopped. */
    public static final String REFUSAL =
            "its data directory is a snapshot from before a purge of tombstones, and may contain deleted keys;"
                    + " its data is kept. Either start the node on an empty directory, but only if the other replicas are"
                    + " intact; or set storage.accept-snapshot = true, which merges its data and may bring deleted keys back";

    private static final Logger LOG = LoggerFactory.getLogger(StaleDiskDetector.class);

    private final NodeServices services;
    private final RecoveryState recovery;
    private final PurgeHistory purges;
    private final Supplier<BitSet> partitions;
    // Whether the node knows that it runs on an old copy; then the checkpoint is no longer sent.
    private boolean isKnown;
    private boolean isNew;
    private boolean isAdopting;

    /** Stops the node at once if an earlier process has refused the directory. */
    public StaleDiskDetector(NodeServices services, Supplier<BitSet> partitions) {
        this.services = services;
        this.recovery = services.recovery();
        this.purges = services.purges();
        this.partitions = partitions;
        this.isNew = services.meta().contains(MetaKey.NEW_DIRECTORY);
        if (services.meta().contains(MetaKey.REFUSED_SNAPSHOT)) {
            services.stopReason().set(REFUSAL);
        }
    }

    /** Lifts a stored refusal before the node starts, if {@code storage.accept-snapshot} is set. */
    public static CompletableFuture<Void> applySetting(NodeSettings settings, StorageEngine engine) {
        if (!settings.acceptsSnapshot()) {
            return CompletableFuture.completedFuture(null);
        }
        LOG.warn(
                "node {}: storage.accept-snapshot is set, so deleted keys may come back: remove it once all nodes are ready",
                settings.nodeId());
        return new MetaStore(engine).sync(MetaKey.REFUSED_SNAPSHOT.delete(new WriteBatch()));
    }

    /** Returns whether the node has stopped because its directory has forgotten a purge. Thread-safe. */
    public boolean hasRefused() {
        return services.stopReason().get().equals(REFUSAL);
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
                isLinked ? List.of() : purges.all());
    }

    /** Handles the report of a member that has seen a later state. */
    public void markRolledBack(String member, Verdict theirs) {
        if (isKnown) {
            return;
        }
        isKnown = true;
        LOG.warn(
                "node {}: data directory was restored from an old copy, as {} reports:"
                        + " {}. Writes are accepted; reads of a partition are served once it has"
                        + " been compared with its other replicas",
                services.id(),
                member,
                theirs.reason());
        WriteBatch batch = StartupCheckpoint.acknowledged(new WriteBatch());
        // A snapshot of a new directory may be of any age. A new directory that has only lost the end of its log stays
        // new.
        if (!recovery.wasRolledBack()) {
            markEstablished(batch);
        }
        recovery.markRolledBack(partitions.get());
        services.meta().sync(batch, () -> {}, this::logNotStored);
    }

    /** Records that the directory is no longer new: from now on, a purge that it lacks is one that it has forgotten. */
    public void markEstablished(WriteBatch batch) {
        if (isNew) {
            isNew = false;
            MetaKey.NEW_DIRECTORY.delete(batch);
        }
    }

    private void logNotStored(StorageException failure) {
        LOG.warn("node {}: could not store the state of its data directory: {}", services.id(), failure.getMessage());
    }

    /** Returns whether a heartbeat has its sender's purge progress, or does not need it. */
    public boolean hasProgress(PeerLink member, Handshake handshake) {
        return !handshake.state().isLinked() || member.isCompared(handshake.incarnationId());
    }

    /** Compares the purge numbers of a member with this node's, and decides whether the two may link. */
    public Verdict judge(PeerLink member, Handshake handshake) {
        if (!hasProgress(member, handshake)) {
            return Verdict.refused("waiting for its purge progress");
        }
        List<PurgeProgress> theirs = handshake.state().progress();
        theirs.forEach(one -> purges.noteCommit(one.partition(), one.committed()));
        // Votes are adopted too, because their rounds may still commit.
        boolean needsVotes = mayAdopt() && !member.isCompared(handshake.incarnationId());
        if (lacks(theirs, needsVotes ? PurgeProgress::voted : PurgeProgress::committed)) {
            return LACKS_PURGES;
        }
        // The member checks this too, but a round may have committed here since it did.
        if (!handshake.state().isLinked() && purges.hasCommitMissingFrom(theirs)) {
            return Verdict.refused(
                    "the data directory of node " + member + " is new, or a snapshot from before a purge");
        }
        member.compared(handshake.incarnationId());
        return Verdict.ACCEPTED;
    }

    private boolean mayAdopt() {
        return isNew || services.settings().acceptsSnapshot();
    }

    private boolean lacks(List<PurgeProgress> theirs, ToLongFunction<PurgeProgress> round) {
        return theirs.stream().anyMatch(one -> purges.of(one.partition()).voted() < round.applyAsLong(one));
    }

    /** Adopts the purge numbers of a member, or stops the node. The member's next answer retries an unfinished step. */
    public void adoptOrRefuse(PeerLink member, Handshake handshake) {
        boolean hasForgotten = !isNew && lacks(handshake.state().progress(), PurgeProgress::committed);
        if (hasForgotten && !mayAdopt()) {
            services.meta().sync(MetaKey.REFUSED_SNAPSHOT.put(new byte[0]), () -> {}, this::logNotStored);
            services.stopReason().set(REFUSAL);
        } else if (mayAdopt() && !isAdopting) {
            if (hasForgotten && !recovery.wasRolledBack()) {
                recovery.markRolledBack(partitions.get());
            }
            // The rollback is stored first: after a crash, the adopted numbers would hide it.
            if (recovery.isStored()) {
                adopt(handshake.state().progress(), () -> member.compared(handshake.incarnationId()));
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
