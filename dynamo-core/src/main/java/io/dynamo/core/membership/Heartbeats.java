package io.dynamo.core.membership;

import io.dynamo.core.change.ClusterStates;
import io.dynamo.core.config.StoreDefinition;
import io.dynamo.core.link.HeartbeatTimes;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.recovery.StaleDiskDetector;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.MembershipProtocol.HandshakeResponse;
import io.dynamo.core.wire.MembershipProtocol.HandshakeResponse.Verdict;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;

/** Creates this node's heartbeats: numbered {@link Handshake} messages. Thread-safe. */
final class Heartbeats {

    private final NodeServices services;
    private final long incarnationId;
    private final List<Handshake.Setting> agreed;
    private final StaleDiskDetector staleDiskDetector;
    private final ClusterStates states;
    private final AtomicLong numbers = new AtomicLong();
    private final HeartbeatTimes times;
    // When the latest heartbeats were created, by their number.
    private final AtomicLongArray sentNanos = new AtomicLongArray(1_024);
    private volatile DoubleSupplier backgroundShare = () -> 1;
    private volatile BooleanSupplier isCatchingUp = () -> true;
    private volatile boolean canReadAll;

    Heartbeats(
            NodeServices services,
            long incarnationId,
            List<Handshake.Setting> agreed,
            StaleDiskDetector staleDiskDetector,
            ClusterStates states) {
        this.states = states;
        this.services = services;
        this.incarnationId = incarnationId;
        this.agreed = agreed;
        this.staleDiskDetector = staleDiskDetector;
        this.times = new HeartbeatTimes(
                services.settings().requests().messageLifetime().toNanos());
        round();
    }

    /** Sets the sources of this node's background load, and of whether it is catching up. */
    void setBackground(DoubleSupplier load, BooleanSupplier catchingUp) {
        backgroundShare = load;
        isCatchingUp = catchingUp;
    }

    /** Begins a round: a frame that names the next heartbeat was sent after this time. */
    void round() {
        times.note(numbers.get() + 1, services.runtime().nanoTime());
    }

    /** Passes the members' reports to the low watermark. Thread: the control lane. */
    void advanceLowWatermark(RoutingTable routing, Collection<PeerLink> links) {
        canReadAll = routing.obstacle().isEmpty() && services.recovery().count(services.partitions()) == 0;
        boolean mayRise = canReadAll;
        long lowestMillis = services.lowWatermark().storedMillis();
        for (PeerLink link : links) {
            if (!link.isSelf() && !link.isRemoved()) {
                lowestMillis = Math.min(lowestMillis, link.lowWatermark().millis());
                mayRise &= link.lowWatermark().mayRise();
            }
        }
        services.lowWatermark()
                .round(lowestMillis, routing.slowestMillis(services.runtime()), mayRise, routing.members().length == 1);
    }

    /** Measures the round trip of a heartbeat and reads the clocks in its answer, unless the heartbeat's time is forgotten. */
    void answered(PeerLink link, HandshakeResponse response) {
        long number = response.number();
        if (number > Math.max(0, numbers.get() - sentNanos.length()) && number <= numbers.get()) {
            long tripNanos = services.runtime().nanoTime() - sentNanos.get(Math.floorMod(number, sentNanos.length()));
            link.heartbeatAnswered(tripNanos);
            response.clocks().forEach((member, millis) -> services.clock().heardOf(member, millis, tripNanos));
            services.clock().heard(link.id(), response.handshake().wallMillis(), tripNanos);
        }
    }

    /** Returns whether a frame may be older than {@code message.lifetime}. */
    boolean isTooOld(Envelope envelope) {
        return times.isTooOld(envelope.heard(), services.runtime().nanoTime());
    }

    /**
     * Creates the next heartbeat.
     *
     * @param isLinked whether the two are linked: then the receiver has the settings, the stores and the purge progress
     */
    Handshake next(PeerLink to, boolean isLinked) {
        return next(
                isLinked, isLinked ? Collections.emptyMap() : services.stores().all());
    }

    /**
     * Creates the answer to a heartbeat. A member that is not linked yet also receives the clocks that this node knows,
     * as it may have restarted and be unable to reach the others. Call it on the control lane.
     */
    HandshakeResponse answer(PeerLink to, Handshake asked, Verdict verdict, boolean isLinked) {
        Map<String, Long> clocks =
                isLinked ? Collections.emptyMap() : services.clock().readings();
        return new HandshakeResponse(verdict, next(to, isLinked), asked.incarnationId(), asked.number(), clocks);
    }

    /** Answers another cluster that lists this node. Heartbeats of non-members are dropped, which looks like a network fault. */
    void refuseForeignMembers(Map<String, PeerLink> links) {
        PeerLink self = Objects.requireNonNull(links.get(services.id()));
        for (ClusterState.Member member : states.foreignMembers()) {
            if (!links.containsKey(member.id()) && member.standing() != ClusterState.Standing.REMOVED) {
                Verdict verdict = Verdict.refused("it belongs to another cluster");
                self.sendUnlinked(
                        member.address(),
                        new HandshakeResponse(verdict, next(self, true), 0, 0, Collections.emptyMap()));
            }
        }
    }

    /** Creates the heartbeat of a round. It repeats the definitions of stores as long as the receiver has other ones. */
    Handshake regular(PeerLink to) {
        boolean isLinked = to.isLinked();
        return to.storesDigest() == services.stores().digest()
                ? next(to, isLinked)
                : next(isLinked, services.stores().all());
    }

    /** Sends a new definition to all linked members, ahead of the first request to its store. */
    void announce(Collection<PeerLink> links, String store, StoreDefinition definition) {
        sendToLinked(links, Collections.singletonMap(store, definition));
    }

    private void sendToLinked(Collection<PeerLink> links, Map<String, StoreDefinition> news) {
        links.stream()
                .filter(link -> !link.isSelf() && !link.isRemoved() && link.isLinked())
                .forEach(link -> link.sendUnlinked(next(true, news)));
    }

    private Handshake next(boolean isLinked, Map<String, StoreDefinition> news) {
        // Read first: this node's progress in an earlier state must not count for this one.
        long stateNumber = states.number();
        long number = numbers.incrementAndGet();
        sentNanos.set(
                Math.floorMod(number, sentNanos.length()), services.runtime().nanoTime());
        return new Handshake(
                states.cluster(),
                Handshake.PROTOCOL,
                services.incarnations().directory(),
                incarnationId,
                isLinked ? List.of() : agreed,
                number,
                staleDiskDetector.state(isLinked),
                backgroundShare.getAsDouble(),
                !isLinked || isCatchingUp.getAsBoolean(),
                services.recovery().uncheckedLosses() > 0,
                services.storage().state(),
                stateNumber,
                services.recovery().count(services.partitions()),
                services.runtime().wallMillis(),
                states.ownAddress(),
                new Handshake.Definitions(services.stores().digest(), news),
                new Handshake.Promise(services.lowWatermark().storedMillis(), canReadAll));
    }

    /**
     * Sends a heartbeat as soon as all links are up, so that a new cluster is ready without waiting for a heartbeat.
     */
    void sendIfAllAreLinked(Collection<PeerLink> links) {
        if (links.stream().allMatch(link -> link.isLinked() || link.isRemoved())) {
            sendToLinked(links, Collections.emptyMap());
        }
    }

    /**
     * Replies to a heartbeat from an unknown directory with a heartbeat of our own: the received one may be outdated,
     * but the answer to ours is not. If both nodes do this, one of them has to answer.
     */
    void askBack(PeerLink link, Handshake handshake) {
        if (link.replyPending(true)) {
            String why = "its data directory is new to node " + services.id() + ", which is checking it";
            link.sendUnlinked(answer(link, handshake, Verdict.refused(why), false));
        } else {
            link.sendUnlinked(next(link, false));
        }
    }
}
