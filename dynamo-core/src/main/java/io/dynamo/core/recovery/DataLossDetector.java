package io.dynamo.core.recovery;

import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.datadir.RecoveryState.State;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse.Verdict;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether this node has lost its data. An empty directory may mean a first start or a lost disk. Only the
 * other members can distinguish the two: the data is lost if any of them knows an earlier directory of this node.
 *
 * <p>Members report this in their answer ({@link Verdict}) to a heartbeat. Confined to the control {@link Lane}, except
 * {@link #notAcceptedBy}.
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

    /** Returns the members that have not accepted this node since it started: they may know that it has lost data. */
    public List<String> notAcceptedBy() {
        return links.stream()
                .filter(link -> !link.isSelf() && !link.isRemoved() && !link.hasAcceptedUs())
                .map(PeerLink::id)
                .toList();
    }

    /** Returns whether the question is still open although no member is left to ask, for example after a removal. */
    public boolean canDecide() {
        return recovery.state() == State.UNKNOWN && notAcceptedBy().isEmpty();
    }

    /**
     * Starts recovery if a member's verdict reports that this node has lost its data. Returns whether the member may be
     * linked, which is false until the loss is stored, because a {@linkplain PeerLink linked} member may send reads.
     */
    public boolean storeReportedLoss(String member, Verdict theirs) {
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

    /** Returns the partitions for which this node is a primary replica in at least one store. */
    public BitSet ownPartitions() {
        return services.ownedIn(state.get());
    }

    /**
     * If some members do not answer in time, assumes that no data was lost, so that a new cluster can start without
     * them. A member may still report a loss later.
     */
    public void assumeFirstStart() {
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
