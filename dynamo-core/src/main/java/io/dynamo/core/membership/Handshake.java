package io.dynamo.core.membership;

import io.dynamo.core.change.ClusterStateService;
import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.datadir.StartupCheckpoint;
import io.dynamo.core.link.DuplicateDetector;
import io.dynamo.core.link.Links;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.peer.HeartbeatTiming;
import io.dynamo.core.recovery.DataDirectoryRegistry;
import io.dynamo.core.recovery.DataDirectoryRegistry.Decision;
import io.dynamo.core.recovery.DataLossDetector;
import io.dynamo.core.recovery.DirectoryHighWaterMarks;
import io.dynamo.core.recovery.StaleDiskDetector;
import io.dynamo.core.recovery.StaleDiskDetector.Comparison;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.runtime.StopReason;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse.Verdict;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the {@linkplain PeerLink link} to one member, in three steps:
 *
 * <ol>
 *   <li>This node sends a heartbeat, in one of the rounds of {@link MembershipService}.
 *   <li>The member checks it with its {@link HeartbeatPolicy}, and answers with a verdict and its own heartbeat.
 *   <li>This node checks that heartbeat too. If both sides accept, it links the incarnation that answered.
 * </ol>
 *
 * <p>The checks also reveal a node whose data directory was lost or restored from an old copy. Confined to the control
 * {@link Lane}, except {@link #isOwnIdInUse} and {@link #unlinkAndWarn}.
 */
final class Handshake {

    private static final Logger LOG = LoggerFactory.getLogger(Handshake.class);

    /** The parts of this node that the handshakes with all members share. */
    record Node(
            NodeServices services,
            long incarnationId,
            Links links,
            ClusterStateService states,
            HeartbeatSender heartbeats,
            HeartbeatPolicy policy,
            HandoffReports reports,
            Gossip gossip,
            DataDirectoryRegistry directories,
            DirectoryHighWaterMarks highWaterMarks,
            DataLossDetector dataLoss,
            StaleDiskDetector staleDisk,
            Consumer<PeerLink> onLinked) {}

    private final Node node;
    private final NodeServices services;
    private final PeerLink link;
    private final DuplicateDetector duplicates = new DuplicateDetector();
    // The incarnation whose purge progress (how far it has removed tombstones) was compared with ours; 0 if none.
    private long comparedIncarnationId;
    // Whether the id of the member's data directory is stored on this node, or is being written.
    private boolean isDirectoryStored;
    // Whether this node awaits the answer to a heartbeat that it sent to verify the member's data directory.
    private boolean isReplyPending;
    // The incarnation that has refused this node since the last link; 0 if none.
    private long refusingIncarnationId;
    private long refusedSinceNanos;
    private boolean isRefusalLogged;
    private volatile boolean isOwnIdInUse;

    Handshake(Node node, PeerLink link) {
        this.node = node;
        this.services = node.services();
        this.link = link;
    }

    /** Returns whether the member has refused this node because another process may be using this node's id. */
    boolean isOwnIdInUse() {
        return isOwnIdInUse;
    }

    /** Sends the cluster state to an unlinked or removed node that has an older one, as gossip does not reach it. */
    private void sendStateIfBehind(Heartbeat heartbeat) {
        if ((link.isRemoved() || !heartbeat.state().isLinked())
                && heartbeat.clusterState() < node.states().number()) {
            node.states().sendTo(link);
        }
    }

    void onHeartbeat(Heartbeat heartbeat) {
        sendStateIfBehind(heartbeat);
        // The sender thinks it is linked and omitted its tombstone purge progress. Its answer will include that.
        if (heartbeat.state().isLinked() && !isCompared(heartbeat)) {
            link.sendUnlinked(node.heartbeats().create(link, /* isLinked= */ false));
            return;
        }
        Decision decision = judge(heartbeat);
        if (!decision.replaces().isEmpty()) {
            // The member has a new data directory. Verify that before its old directories are retired for good.
            verifyDirectory(heartbeat);
            return;
        }
        Verdict verdict = decision.verdict();
        boolean isLinked = heartbeat.state().isLinked() && heartbeat.incarnationId() == link.incarnationId();
        link.answer(heartbeat, node.heartbeats().createAnswer(link, heartbeat, verdict, isLinked));
        if (verdict.accepted()) {
            if (heartbeat.incarnationId() == link.incarnationId()) {
                link.recordHeartbeat(heartbeat, services.runtime().nanoTime());
            } else {
                // It may be a late heartbeat of an earlier incarnation: the answer to ours will show that.
                link.sendUnlinked(node.heartbeats().create(link, /* isLinked= */ false));
            }
        } else if (!link.isLinked()) {
            refuse(decision);
        }
    }

    /**
     * Verifies a member's unknown data directory by replying with a heartbeat: the received heartbeat may be outdated,
     * but the answer to ours cannot be. If such a reply is already pending, sends a refusal instead, so that two nodes
     * do not exchange heartbeats forever.
     */
    private void verifyDirectory(Heartbeat heartbeat) {
        if (isReplyPending) {
            String reason = "its data directory is new to node " + services.id() + ", which is checking it";
            link.sendUnlinked(
                    node.heartbeats().createAnswer(link, heartbeat, Verdict.refused(reason), /* isLinked= */ false));
        } else {
            isReplyPending = true;
            link.sendUnlinked(node.heartbeats().create(link, /* isLinked= */ false));
        }
    }

    /**
     * Handles the answer to a heartbeat. Only an answer makes a link: a heartbeat may be a late one from an earlier
     * incarnation. Answers to earlier incarnations of this node are ignored, as its disk may have been replaced since.
     */
    void onHeartbeatResponse(HeartbeatResponse response) {
        if (response.answered() != node.incarnationId() || !link.recordAnswerIfInOrder(response.number())) {
            LOG.debug("node {}: ignored an answer of {} to an outdated heartbeat", services.id(), link);
            return;
        }
        isReplyPending = false;
        node.heartbeats().recordAnswer(link, response);
        sendStateIfBehind(response.heartbeat());
        Decision decision = judge(response.heartbeat());
        if (!decision.replaces().isEmpty()) {
            // The answer confirms the member's new data directory. Retire the old ones; a later answer makes the link.
            DirectoryId directory = DirectoryId.of(response.heartbeat().directory());
            node.directories().replace(link.id(), decision.replaces(), directory, this::refuseRetired);
            return;
        }
        Verdict verdict = decision.verdict();
        Verdict theirs = response.verdict();
        if (theirs.accepted() && verdict.accepted()) {
            if (node.dataLoss().storeReportedLoss(link.id(), theirs)) {
                completeLink(response.heartbeat());
            }
            return;
        }
        if (theirs.accepted()) {
            refuse(decision);
        } else {
            onRefused(theirs, response.heartbeat().incarnationId());
        }
        if (theirs.rolledBack()) {
            node.staleDisk().markRolledBack(link.id(), theirs);
        }
        if (theirs.dataLost()) {
            // If this node accepts the member, their settings agree. Only another process with this id explains it
            // then.
            isOwnIdInUse |= verdict.accepted();
            node.dataLoss().storeReportedLoss(link.id(), theirs);
        }
        if (theirs.removed()) {
            services.stopReason().markRemoved();
        } else if (theirs.fatal()) {
            services.stopReason().set(StopReason.Kind.REFUSED, theirs.reason());
        } else if (decision.purges() == Comparison.THIS_NODE_LACKS) {
            // This node has missed tombstone purges. That is also true if it was removed or replaced, so it comes last.
            node.staleDisk()
                    .adoptOrRefuse(
                            response.heartbeat(),
                            () -> comparedIncarnationId = response.heartbeat().incarnationId());
            if (node.staleDisk().hasRefused()) {
                node.links().byId().values().forEach(each -> each.unlink(verdict.reason()));
            }
        }
    }

    void refuseRetired() {
        if (link.isLinked()) {
            unlinkAndWarn("its data directory has been replaced");
        }
    }

    private Decision judge(Heartbeat heartbeat) {
        long now = services.runtime().nanoTime();
        if (duplicates.detect(link, heartbeat.incarnationId(), now)) {
            LOG.warn(
                    "node {}: two processes run as node {}: stop one, and never start a copy of a data directory",
                    services.id(),
                    link);
        }
        Decision decision = node.policy().judge(link, heartbeat, isCompared(heartbeat), now);
        if (decision.purges() == Comparison.COMPLETE) {
            comparedIncarnationId = heartbeat.incarnationId();
        }
        return decision;
    }

    private boolean isCompared(Heartbeat heartbeat) {
        return comparedIncarnationId == heartbeat.incarnationId();
    }

    /** Links a member that both sides have accepted. On a new link, stores the member's data directory and address. */
    private void completeLink(Heartbeat heartbeat) {
        boolean isNew = link.incarnationId() != heartbeat.incarnationId();
        long now = services.runtime().nanoTime();
        services.stores().learn(heartbeat.stores().news());
        services.lowWatermark().raise(heartbeat.lowWatermark().millis());
        link.link(heartbeat, now);
        isOwnIdInUse = false;
        refusingIncarnationId = 0;
        node.reports().onReport(link, now);
        services.incarnations()
                .knownIncarnations()
                .recordRunning(
                        link.id(), heartbeat.directory(), heartbeat.state().startedMillis());
        node.highWaterMarks().update(link.id(), heartbeat, now);
        if (!isNew && isDirectoryStored && !node.dataLoss().canDecide()) {
            return;
        }
        // HeartbeatPolicy has accepted this directory: it is the known one, or the first.
        WriteBatch batch =
                node.directories().recordLinked(new WriteBatch(), link.id(), DirectoryId.of(heartbeat.directory()));
        node.highWaterMarks().addToBatch(batch, link.id(), now);
        node.links().addresses().remember(batch, link);
        if (node.dataLoss().notAcceptedBy().isEmpty()) {
            // All members have accepted this node, so the startup checks for a lost or restored disk are finished.
            StartupCheckpoint.deleteStored(services.recovery().putFirstStart(batch));
            node.staleDisk().markEstablished(batch);
        }
        if (isNew) {
            node.onLinked().accept(link);
            if (link.hasMoved()) {
                // A member whose address has changed knows only its seeds. Send it the other addresses right away.
                node.gossip().sendTo(link);
            }
            node.heartbeats().sendIfAllAreLinked(node.links().byId().values());
            LOG.debug("node {}: connected to {}", services.id(), link.id());
        }
        isDirectoryStored = true;
        services.meta().sync(batch, () -> {}, this::onStoreFailed);
    }

    /** Handles a failed write. The answer to the next heartbeat triggers a retry. */
    private void onStoreFailed(StorageException failure) {
        isDirectoryStored = false;
        node.directories().onWriteFailed();
        LOG.warn(
                "node {}: could not store the data directory of {}, will try again: {}",
                services.id(),
                link,
                failure.getMessage());
    }

    /** Ends the link after this node's refusal. A lack of purge numbers is part of an ordinary join, and not logged. */
    private void refuse(Decision decision) {
        if (decision.purges() == Comparison.THIS_NODE_LACKS || decision.purges() == Comparison.MEMBER_LACKS) {
            link.unlink(decision.verdict().reason());
        } else {
            unlinkAndWarn(decision.verdict().reason());
        }
    }

    /** Ends the link after the member's refusal. A temporary one may be part of a join, so it is logged only if it lasts. */
    private void onRefused(Verdict theirs, long incarnationId) {
        long now = services.runtime().nanoTime();
        if (incarnationId != refusingIncarnationId) {
            refusingIncarnationId = incarnationId;
            refusedSinceNanos = now;
            isRefusalLogged = false;
        }
        String reason = "refused by " + link + ": " + theirs.reason();
        boolean isNew = link.unlink(reason);
        boolean isSerious = theirs.fatal() || theirs.dataLost() || theirs.rolledBack();
        if ((isNew || !isRefusalLogged) && (isSerious || now - refusedSinceNanos > HeartbeatTiming.TIMEOUT_NANOS)) {
            isRefusalLogged = true;
            warn(reason);
        }
    }

    /** Ends the link, and logs the reason unless it is the same as before. Thread-safe. */
    void unlinkAndWarn(String reason) {
        if (link.unlink(reason)) {
            warn(reason);
        }
    }

    private void warn(String reason) {
        LOG.warn("node {}: not connected to {}: {}", services.id(), link, reason);
    }
}
