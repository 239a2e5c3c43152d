package io.dynamo.core.recovery;

import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.datadir.RecoveryState.State;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.MembershipProtocol.HandshakeResponse.Verdict;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out from the other members whether this node has lost its data: whether any of them knows an earlier data
 * directory of it.
 *
 * <p>Confined to the control lane, except {@link #notAcceptedBy} and {@link #isTaken}.
 */
public final class DataLossDetector {

    private static final Logger LOG = LoggerFactory.getLogger(DataLossDetector.class);

    private final NodeServices services;
    private final RecoveryState recovery;
    private final Collection<PeerLink> links;
    private final Supplier<ClusterState> state;

    public DataLossDetector(NodeServices services, Collection<PeerLink> links, Supplier<ClusterState> state) {
        this.services = services;
        this.recovery = services.recovery();
        this.links = links;
        this.state = state;
    }

    /** Returns the members that have not yet accepted this incarnation: they may know that it has lost data. */
    public List<String> notAcceptedBy() {
        return links.stream()
                .filter(link -> !link.isSelf() && !link.isRemoved() && !link.hasAcceptedUs())
                .map(PeerLink::id)
                .toList();
    }

    /** Returns whether it is still unknown if data was lost, although no member is left to wait for, as after a removal. */
    public boolean canDecide() {
        return recovery.state() == State.UNKNOWN && notAcceptedBy().isEmpty();
    }

    /**
     * Returns whether a member that accepts this node may be linked. If it reports a loss of data, that must be stored
     * first, as the member may send reads once it is linked.
     */
    public boolean mayLink(String member, Verdict theirs) {
        State state = recovery.state();
        if (!theirs.dataLost() || state == State.COMPLETE) {
            return true;
        }
        if (state == State.UNKNOWN || state == State.FIRST_START) {
            LOG.warn(
                    "node {}: data was lost: {} knows an earlier data directory of this"
                            + " node. Writes are accepted; reads of a partition are served once it has"
                            + " been compared with its other replicas",
                    services.id(),
                    member);
        }
        return recovery.markDataLost(ownPartitions());
    }

    /**
     * Handles a refusal, which may report a loss of data.
     *
     * @param isAlike whether both nodes have the same settings, so that the reason is that the node id is in use
     */
    public void refused(PeerLink member, Verdict theirs, boolean isAlike) {
        if (theirs.dataLost()) {
            if (isAlike) {
                member.taken();
            }
            mayLink(member.id(), theirs);
        }
    }

    /** Returns whether no member accepts this node and one reports that its id is in use. */
    public boolean isTaken() {
        return links.stream().noneMatch(link -> !link.isSelf() && link.isLinked())
                && links.stream().anyMatch(PeerLink::isTaken);
    }

    /** Returns the partitions that this node owns, for some store. */
    public BitSet ownPartitions() {
        return services.ownedIn(state.get());
    }

    /**
     * If some members do not answer in time, assumes that no data was lost, so that a new cluster can start without
     * them. A member may still report a loss later.
     */
    public void decideAlone() {
        WriteBatch batch = recovery.putFirstStart(new WriteBatch());
        if (!batch.isEmpty()) {
            LOG.warn(
                    "node {}: serves reads, assuming that no data was lost: {} did not answer within"
                            + " cluster.ready-timeout",
                    services.id(),
                    notAcceptedBy());
            services.meta().sync(batch, () -> {}, this::logNotStored);
        }
    }

    private void logNotStored(StorageException failure) {
        LOG.warn(
                "node {}: could not record that no data was lost; the check will run again at the next start: {}",
                services.id(),
                failure.getMessage());
    }
}
