package io.dynamo.core.membership;

import io.dynamo.core.change.ClusterStateService;
import io.dynamo.core.config.StoreDefinition;
import io.dynamo.core.datadir.LowWatermark;
import io.dynamo.core.link.HeartbeatTimes;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.recovery.StaleDiskDetector;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse.Verdict;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;

/**
 * Creates and sends this node's numbered heartbeats and its answers, and measures round trips. Heartbeats are shorter
 * once a member is {@linkplain PeerLink linked}. Thread-safe.
 */
final class HeartbeatSender {

    private final NodeServices services;
    private final PeerLink self;
    private final long incarnationId;
    private final List<Heartbeat.Setting> sharedSettings;
    private final StaleDiskDetector staleDiskDetector;
    private final ClusterStateService states;
    private final AtomicLong lastNumber = new AtomicLong();
    private final HeartbeatTimes times;
    // A ring buffer of the creation times of the latest heartbeats, indexed by their number.
    private final AtomicLongArray sentNanos = new AtomicLongArray(1_024);
    private volatile DoubleSupplier backgroundShare = () -> 1;
    private volatile BooleanSupplier isCatchingUp = () -> true;
    // Whether a read from every member could succeed now. Heartbeats report it for the low watermark.
    private volatile boolean canReadAll;

    HeartbeatSender(
            NodeServices services,
            PeerLink self,
            long incarnationId,
            List<Heartbeat.Setting> sharedSettings,
            StaleDiskDetector staleDiskDetector,
            ClusterStateService states) {
        this.states = states;
        this.self = self;
        this.services = services;
        this.incarnationId = incarnationId;
        this.sharedSettings = sharedSettings;
        this.staleDiskDetector = staleDiskDetector;
        this.times = new HeartbeatTimes(
                services.settings().requests().messageLifetime().toNanos());
        beginRound();
    }

    /** Sets the sources of two heartbeat fields: the allowed share of background work, and whether this node lags. */
    void setBackground(DoubleSupplier load, BooleanSupplier catchingUp) {
        backgroundShare = load;
        isCatchingUp = catchingUp;
    }

    /** Returns whether a member, which may be this node, reports that it has data to recover or hand off. */
    boolean reportsCatchingUp(PeerLink link) {
        return link.isSelf() ? isCatchingUp.getAsBoolean() : link.isLinked() && link.isCatchingUp();
    }

    long lastNumber() {
        return lastNumber.get();
    }

    /** Records the time for the next heartbeat number, from which {@link #isTooOld} bounds the age of frames. */
    void beginRound() {
        times.recordSample(lastNumber.get() + 1, services.runtime().nanoTime());
    }

    /**
     * Advances the {@linkplain LowWatermark low watermark} from the members' latest heartbeats. It may rise only while
     * every member can read from all others. Call it on the node's control lane.
     */
    void advanceLowWatermark(RoutingTable routing, Collection<PeerLink> links) {
        canReadAll = routing.completeReadObstacle().isEmpty()
                && services.recovery().incompleteCount(services.partitions()) == 0;
        boolean mayRise = canReadAll;
        long lowestMillis = services.lowWatermark().storedMillis();
        for (PeerLink link : links) {
            if (!link.isSelf() && !link.isRemoved()) {
                lowestMillis = Math.min(lowestMillis, link.lowWatermark().millis());
                mayRise &= link.lowWatermark().mayRise();
            }
        }
        services.lowWatermark()
                .advance(
                        lowestMillis,
                        routing.slowestClockMillis(services.runtime()),
                        mayRise,
                        routing.members().length == 1);
    }

    /** Records an answer's round-trip time and clock readings, unless its send time has left the ring buffer. */
    void recordAnswer(PeerLink link, HeartbeatResponse response) {
        long number = response.number();
        if (number > Math.max(0, lastNumber.get() - sentNanos.length()) && number <= lastNumber.get()) {
            long tripNanos = services.runtime().nanoTime() - sentNanos.get(Math.floorMod(number, sentNanos.length()));
            link.recordRoundTrip(tripNanos);
            link.promptness()
                    .recordHeartbeat(
                            tripNanos - link.distanceNanos(), services.runtime().nanoTime());
            response.clocks()
                    .forEach((member, millis) -> services.clock().recordIndirectReading(member, millis, tripNanos));
            services.clock().recordReading(link.id(), response.heartbeat().wallMillis(), tripNanos);
        }
    }

    /** Returns whether a frame may be older than {@code message.lifetime}. */
    boolean isTooOld(Envelope envelope) {
        return times.isTooOld(envelope.heard(), services.runtime().nanoTime());
    }

    /** Creates a heartbeat. Only an unlinked node gets the settings, store definitions and tombstone purge progress. */
    Heartbeat create(PeerLink to, boolean isLinked) {
        return create(
                isLinked, isLinked ? Collections.emptyMap() : services.stores().all());
    }

    /**
     * Creates the answer to a heartbeat. An unlinked member also receives this node's readings of the other members'
     * clocks, as it may have restarted and be unable to reach them. Call it on the node's control lane.
     */
    HeartbeatResponse createAnswer(PeerLink to, Heartbeat asked, Verdict verdict, boolean isLinked) {
        Map<String, Long> clocks =
                isLinked ? Collections.emptyMap() : services.clock().readings();
        return new HeartbeatResponse(verdict, create(to, isLinked), asked.incarnationId(), asked.number(), clocks);
    }

    /**
     * Sends a refusal to the members of another cluster that lists this node. This node drops their heartbeats, so
     * without the refusal they would suspect a network fault.
     */
    void refuseForeignMembers(Map<String, PeerLink> links) {

        for (ClusterState.Member member : states.foreignMembers()) {
            if (!links.containsKey(member.id()) && member.standing() != ClusterState.Standing.REMOVED) {
                Verdict verdict = Verdict.refused("it belongs to another cluster");
                self.sendUnlinked(
                        member.address(),
                        new HeartbeatResponse(verdict, create(self, true), 0, 0, Collections.emptyMap()));
            }
        }
    }

    /** Creates a periodic heartbeat. It includes all store definitions while the receiver's differ from ours. */
    Heartbeat createPeriodic(PeerLink to) {
        boolean isLinked = to.isLinked();
        return to.storesDigest() == services.stores().digest()
                ? create(to, isLinked)
                : create(isLinked, services.stores().all());
    }

    /** Sends a new definition to all linked members, ahead of the first request to its store. */
    void announce(Collection<PeerLink> links, String store, StoreDefinition definition) {
        sendToLinked(links, Collections.singletonMap(store, definition));
    }

    private void sendToLinked(Collection<PeerLink> links, Map<String, StoreDefinition> definitions) {
        links.stream()
                .filter(link -> !link.isSelf() && !link.isRemoved() && link.isLinked())
                .forEach(link -> link.sendUnlinked(create(/* isLinked= */ true, definitions)));
    }

    private Heartbeat create(boolean isLinked, Map<String, StoreDefinition> definitions) {
        // Read the state number first, so that progress made under an older state is never reported for a newer one.
        long stateNumber = states.number();
        long number = lastNumber.incrementAndGet();
        sentNanos.set(
                Math.floorMod(number, sentNanos.length()), services.runtime().nanoTime());
        return new Heartbeat(
                states.clusterFullName(),
                Heartbeat.PROTOCOL,
                services.incarnations().directory(),
                incarnationId,
                isLinked ? List.of() : sharedSettings,
                number,
                staleDiskDetector.state(isLinked),
                backgroundShare.getAsDouble(),
                !isLinked || isCatchingUp.getAsBoolean(),
                services.recovery().uncheckedLosses() > 0,
                services.storage().state(),
                stateNumber,
                services.recovery().incompleteCount(services.partitions()),
                services.runtime().wallMillis(),
                states.ownAddress(),
                new Heartbeat.Definitions(services.stores().digest(), definitions),
                new Heartbeat.Watermark(services.lowWatermark().storedMillis(), canReadAll),
                self.handoffTargets(),
                /* servesBatches= */ true);
    }

    /** Sends an extra heartbeat once all links are up, so that a new cluster is ready before the next periodic one. */
    void sendIfAllAreLinked(Collection<PeerLink> links) {
        if (links.stream().allMatch(link -> link.isLinked() || link.isRemoved())) {
            sendToLinked(links, Collections.emptyMap());
        }
    }
}
