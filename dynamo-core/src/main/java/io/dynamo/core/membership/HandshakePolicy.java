package io.dynamo.core.membership;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.link.SharedSettings;
import io.dynamo.core.recovery.DataDirectoryRegistry;
import io.dynamo.core.recovery.DataDirectoryRegistry.Judgement;
import io.dynamo.core.recovery.DirectoryHighWaterMarks;
import io.dynamo.core.recovery.StaleDiskDetector;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.MembershipProtocol.HandshakeResponse.Verdict;
import io.dynamo.spi.StorageException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a member is accepted: by its settings, its data directory, and the state of that directory.
 *
 * <p>Confined to the control lane.
 */
final class HandshakePolicy {

    private static final Logger LOG = LoggerFactory.getLogger(HandshakePolicy.class);

    private final NodeSettings settings;
    private final List<Handshake.Setting> agreed;
    private final DataDirectoryRegistry directories;
    private final DirectoryHighWaterMarks directoryHighWaterMarks;
    private final StaleDiskDetector staleDiskDetector;
    private final Supplier<ClusterState> clusterState;

    HandshakePolicy(
            NodeSettings settings,
            List<Handshake.Setting> agreed,
            DataDirectoryRegistry directories,
            DirectoryHighWaterMarks directoryHighWaterMarks,
            StaleDiskDetector staleDiskDetector,
            Supplier<ClusterState> clusterState) {
        this.clusterState = clusterState;
        this.settings = settings;
        this.agreed = agreed;
        this.directories = directories;
        this.directoryHighWaterMarks = directoryHighWaterMarks;
        this.staleDiskDetector = staleDiskDetector;
    }

    /**
     * Decides about a handshake.
     *
     * @param mayHaveMissedHeartbeats whether this node may have missed heartbeats lately
     */
    Judgement judge(PeerLink link, Handshake handshake, long nowNanos, BooleanSupplier mayHaveMissedHeartbeats) {
        if (link.isDuplicated(handshake.incarnationId(), nowNanos)) {
            LOG.warn(
                    "node {}: two processes run as node {}: stop one, and never start a copy of a data directory",
                    settings.nodeId(),
                    link);
        }
        if (handshake.directory().length != DirectoryId.BYTES) {
            return Judgement.of(Verdict.refused(
                    "its directory id has " + handshake.directory().length + " bytes instead of " + DirectoryId.BYTES));
        }
        DirectoryId directory = DirectoryId.of(handshake.directory());
        if (link.isRemoved()) {
            boolean mayHaveJoinedAgain =
                    handshake.clusterState() > clusterState.get().number();
            return Judgement.of(
                    mayHaveJoinedAgain
                            ? Verdict.refused("node " + settings.nodeId() + " has an older cluster state: retrying")
                            : Verdict.removed(link.id()));
        }
        String difference = SharedSettings.difference(agreed, handshake, clusterState.get());
        try {
            if (!difference.isEmpty()) {
                boolean isRecovering = directories.knowsAnother(link.id(), directory);
                return Judgement.of(isRecovering ? Verdict.refusedAfterLoss(difference) : Verdict.refused(difference));
            }
            if (!link.follow(handshake)) {
                return Judgement.of(Verdict.refused("node " + link.id() + " is also running at " + link.address()
                        + ", or was a moment ago: never start a copy of its data directory"));
            }
            Judgement judgement = directories.judge(link.id(), directory, nowNanos, mayHaveMissedHeartbeats);
            if (!judgement.isOfKnownDirectory()) {
                return judgement;
            }
            Verdict ofCopies = judgeCopies(link, handshake);
            return ofCopies.accepted() ? judgement : Judgement.of(ofCopies);
        } catch (StorageException e) {
            return Judgement.of(
                    Verdict.refused("the storage of node " + settings.nodeId() + " cannot be read: " + e.getMessage()));
        }
    }

    /** Both nodes run on known directories: checks that neither is an old copy. */
    private Verdict judgeCopies(PeerLink link, Handshake handshake) {
        if (directoryHighWaterMarks.isRolledBack(link.id(), handshake)) {
            return Verdict.rolledBack(
                    "node " + settings.nodeId() + " has seen a later state of the data directory of node " + link.id());
        }
        return staleDiskDetector.judge(link, handshake);
    }
}
