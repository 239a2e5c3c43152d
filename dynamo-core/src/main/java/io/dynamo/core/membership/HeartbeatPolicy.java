package io.dynamo.core.membership;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.link.SharedSettings;
import io.dynamo.core.recovery.DataDirectoryRegistry;
import io.dynamo.core.recovery.DataDirectoryRegistry.Decision;
import io.dynamo.core.recovery.DirectoryHighWaterMarks;
import io.dynamo.core.recovery.StaleDiskDetector;
import io.dynamo.core.recovery.StaleDiskDetector.Comparison;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse.Verdict;
import io.dynamo.spi.StorageException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Decides whether this node accepts the heartbeat of a member. The member must not have been removed, must have the
 * same settings, and must not run twice. Its data directory must not have been replaced, and neither node may run on an
 * old copy of its directory. Confined to the control {@link Lane}.
 */
final class HeartbeatPolicy {

    private final NodeSettings settings;
    private final List<Heartbeat.Setting> sharedSettings;
    private final DataDirectoryRegistry directories;
    private final DirectoryHighWaterMarks directoryHighWaterMarks;
    private final StaleDiskDetector staleDiskDetector;
    private final Supplier<ClusterState> clusterState;
    private final BooleanSupplier mayHaveMissedHeartbeats;

    HeartbeatPolicy(
            NodeSettings settings,
            List<Heartbeat.Setting> sharedSettings,
            DataDirectoryRegistry directories,
            DirectoryHighWaterMarks directoryHighWaterMarks,
            StaleDiskDetector staleDiskDetector,
            Supplier<ClusterState> clusterState,
            BooleanSupplier mayHaveMissedHeartbeats) {
        this.mayHaveMissedHeartbeats = mayHaveMissedHeartbeats;
        this.clusterState = clusterState;
        this.settings = settings;
        this.sharedSettings = sharedSettings;
        this.directories = directories;
        this.directoryHighWaterMarks = directoryHighWaterMarks;
        this.staleDiskDetector = staleDiskDetector;
    }

    /**
     * Decides whether the sender of a heartbeat is accepted. May also switch its link to a new address.
     *
     * @param isCompared whether the purge numbers of the sender's incarnation have been compared with this node's
     */
    Decision judge(PeerLink link, Heartbeat heartbeat, boolean isCompared, long nowNanos) {
        if (heartbeat.directory().length != DirectoryId.BYTES) {
            return Decision.of(Verdict.refused(
                    "its directory id has " + heartbeat.directory().length + " bytes instead of " + DirectoryId.BYTES));
        }
        DirectoryId directory = DirectoryId.of(heartbeat.directory());
        if (link.isRemoved()) {
            boolean mayHaveJoinedAgain =
                    heartbeat.clusterState() > clusterState.get().number();
            return Decision.of(
                    mayHaveJoinedAgain
                            ? Verdict.refused("node " + settings.nodeId() + " has an older cluster state: retrying")
                            : Verdict.removed(link.id()));
        }
        String difference = SharedSettings.mismatch(sharedSettings, heartbeat, clusterState.get());
        try {
            if (!difference.isEmpty()) {
                boolean isRecovering = directories.knowsOtherDirectory(link.id(), directory);
                return Decision.of(isRecovering ? Verdict.refusedAfterLoss(difference) : Verdict.refused(difference));
            }
            if (!link.updateFrom(heartbeat)) {
                return Decision.of(Verdict.refused("node " + link.id() + " is also running at " + link.address()
                        + ", or was a moment ago: never start a copy of its data directory"));
            }
            Decision decision = directories.decide(link.id(), directory, nowNanos, mayHaveMissedHeartbeats);
            return decision.isOfKnownDirectory()
                    ? checkNeitherIsStale(link, heartbeat, isCompared, decision)
                    : decision;
        } catch (StorageException e) {
            return Decision.of(
                    Verdict.refused("the storage of node " + settings.nodeId() + " cannot be read: " + e.getMessage()));
        }
    }

    /** Checks that neither node runs on an old copy of its directory, which would lack writes or tombstone purges. */
    private Decision checkNeitherIsStale(PeerLink link, Heartbeat heartbeat, boolean isCompared, Decision accepted) {
        if (directoryHighWaterMarks.isRolledBack(link.id(), heartbeat)) {
            return Decision.of(Verdict.rolledBack("node " + settings.nodeId()
                    + " has seen a later state of the data directory of node " + link.id()));
        }
        Comparison purges = staleDiskDetector.comparePurgeNumbers(heartbeat, isCompared);
        Verdict verdict = purges.verdict(link.id());
        return new Decision(verdict.accepted() ? accepted.verdict() : verdict, accepted.replaces(), purges);
    }
}
