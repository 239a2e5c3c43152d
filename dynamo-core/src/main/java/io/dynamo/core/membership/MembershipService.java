package io.dynamo.core.membership;

import io.dynamo.core.change.ClusterStates;
import io.dynamo.core.change.NoticeFilter;
import io.dynamo.core.codec.ForeignText;
import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.datadir.StartupCheckpoint;
import io.dynamo.core.link.DetectorState;
import io.dynamo.core.link.FailureDetector;
import io.dynamo.core.link.Lanes;
import io.dynamo.core.link.Links;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.link.SharedSettings;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.recovery.DataDirectoryRegistry;
import io.dynamo.core.recovery.DataLossDetector;
import io.dynamo.core.recovery.DirectoryHighWaterMarks;
import io.dynamo.core.recovery.StaleDiskDetector;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.MembershipProtocol.HandshakeResponse;
import io.dynamo.core.wire.MembershipProtocol.HandshakeResponse.Verdict;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.proto.MemberStatus;
import io.dynamo.spi.Address;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a link to each member (Dynamo §4.8): sends heartbeats, answers those of others and decides which nodes are
 * accepted. Requests go only to linked members, and only to the incarnation that answered.
 *
 * <p>Thread-safe; handshakes are confined to the control lane.
 */
public final class MembershipService {

    private static final Logger LOG = LoggerFactory.getLogger(MembershipService.class);
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    // A linked member gets a heartbeat every fifth round; three without an answer end the link.
    private static final int ROUNDS_PER_HEARTBEAT = 5;
    // A round this late means that this node was paused, and says nothing about others.
    private static final long OVERSLEPT_NANOS = 2 * ROUND_NANOS;
    // Takes the place of the lane in a request id: answers to probes concern only the failure detector.
    private static final long NO_LANE = 0xff;

    private final NodeServices services;
    private final long incarnationId;
    private final Links all;
    private final Map<String, PeerLink> links;
    private final ClusterStates states;
    private final FailureDetector detector;
    private final DataDirectoryRegistry directories;
    private final NoticeFilter notices;
    private final Gossip gossip;
    private final DataLossDetector dataLoss;
    private final DirectoryHighWaterMarks directoryHighWaterMarks;
    private final StaleDiskDetector staleDisk;
    private final HandshakePolicy handshakePolicy;
    // Since when this node has received heartbeats without a pause.
    private volatile long listeningNanos;
    private volatile boolean isClosed;
    private final Heartbeats heartbeats;
    private long round;
    private long probes;
    private volatile long roundDueNanos;
    private volatile Consumer<PeerLink> onLinked = peer -> {};

    /** Starts with the stored cluster state, and without a link to any of its members. */
    public MembershipService(NodeServices services, Links all, Lanes lanes, ClusterState state) {
        this.services = services;
        // Not derived from the incarnation, which every context token shows to clients: the incarnation id is known to
        // members only. Never 0, which stands for "no handshake yet".
        this.incarnationId = services.runtime().random("session").nextLong() | 1L;
        this.all = all;
        this.links = all.byId();
        this.detector = new FailureDetector(
                new DetectorState.DetectorLimits(
                        services.settings().detector().suspectAfter().toNanos(),
                        services.settings().detector().probeBackoffMax().toNanos()),
                services.events(),
                this::probe);
        List<Handshake.Setting> agreed = SharedSettings.of(services.settings());
        this.directories = new DataDirectoryRegistry(services, links.keySet());
        this.states = new ClusterStates(services, all, lanes, state, directories::admit);
        this.notices = new NoticeFilter(services, all, states, incarnationId);
        this.gossip = new Gossip(services, links, directories, states, this::refuseRetired);
        this.dataLoss = new DataLossDetector(services, links.values(), states::current);
        this.directoryHighWaterMarks = new DirectoryHighWaterMarks(services.meta(), services.storage());
        this.staleDisk = new StaleDiskDetector(services, dataLoss::ownPartitions);
        this.heartbeats = new Heartbeats(services, incarnationId, agreed, staleDisk, states);
        this.handshakePolicy = new HandshakePolicy(
                services.settings(), agreed, directories, directoryHighWaterMarks, staleDisk, states::current);
    }

    /**
     * Starts sending heartbeats.
     *
     * @param whenLinked called for each new link, also to a new incarnation of a member
     * @param load returns this node's background load, which heartbeats carry
     * @param catchingUp returns whether this node has data to recover or missed writes to hand off, which they carry too
     */
    public void start(Consumer<PeerLink> whenLinked, DoubleSupplier load, BooleanSupplier catchingUp) {
        onLinked = whenLinked;
        heartbeats.setBackground(load, catchingUp);
        if (state().currentIds().size() == 1) {
            services.stores().learn(Collections.emptyMap());
        }
        services.stores().onDefined((store, definition) -> heartbeats.announce(links.values(), store, definition));
        services.control().execute(() -> states.start(catchingUp));
        roundDueNanos = services.runtime().nanoTime();
        listeningNanos = roundDueNanos;
        services.control().schedule(services.settings().cluster().readyTimeout().toNanos(), this::decideAlone);
        links.values().forEach(link -> link.setState(DetectorState.unknown(roundDueNanos)));
        sendHeartbeats();
    }

    /** Returns the cluster state that this node uses. */
    public ClusterState state() {
        return states.current();
    }

    /**
     * Returns whether no partition moves, after the change with the given number, and all members that are up know it.
     */
    public boolean isStableSince(long number) {
        return states.isStableSince(number);
    }

    /** Returns whether all members that are up use the state with the given number, or a later one. */
    public boolean isInUse(long number) {
        return states.isInUse(number);
    }

    /**
     * Changes the members.
     *
     * @param how computes the next state
     * @return the next state, once a majority has chosen it
     */
    public CompletableFuture<ClusterState> change(UnaryOperator<ClusterState> how) {
        return states.proposer().change(how);
    }

    /** Like {@link #change}, but the other members learn the next state by gossip alone. */
    public CompletableFuture<ClusterState> changeByGossip(UnaryOperator<ClusterState> how) {
        return states.proposer().changeByGossip(how);
    }

    /** Like {@link #change}, but without a vote: a majority is gone for good. */
    public CompletableFuture<ClusterState> overrule(UnaryOperator<ClusterState> how) {
        return states.proposer().overrule(how);
    }

    private void decideAlone() {
        if (!isClosed) {
            dataLoss.decideAlone();
        }
    }

    /** Stops sending heartbeats. */
    public void close() {
        isClosed = true;
    }

    private void sendHeartbeats() {
        if (isClosed || staleDisk.hasRefused()) {
            return;
        }
        heartbeats.round();
        services.control().execute(states::round);
        boolean sendsToAll = round++ % ROUNDS_PER_HEARTBEAT == 0;
        if (sendsToAll) {
            services.control().execute(gossip::round);
            services.control().execute(this::forgetClocks);
            advanceLowWatermark();
            callSeeds();
            heartbeats.refuseForeignMembers(links);
        }
        long now = services.runtime().nanoTime();
        if (now - roundDueNanos > OVERSLEPT_NANOS) {
            listeningNanos = now;
            detector.overslept(links.values(), now);
        } else {
            detector.judge(links.values(), now);
        }
        for (PeerLink link : links.values()) {
            if (!link.isSelf() && link.isLinked() && now - link.heardNanos() > PeerLink.SILENCE_NANOS) {
                String reason = "no answer for " + TimeUnit.NANOSECONDS.toMillis(now - link.heardNanos()) + " ms";
                if (link.isRemoved()) {
                    link.refused(reason);
                } else {
                    refuse(link, reason);
                }
            }
            boolean isAwaited = !link.isLinked() || link.isCatchingUp() || link.isCheckingRedundancy();
            if (!link.isSelf() && !link.isRemoved() && (sendsToAll || isAwaited)) {
                link.sendUnlinked(heartbeats.regular(link));
            }
        }
        roundDueNanos = now + ROUND_NANOS;
        services.runtime().schedule(ROUND_NANOS, this::sendHeartbeats);
    }

    private void forgetClocks() {
        services.clock()
                .retain(
                        state().currentIds(),
                        id -> Objects.requireNonNull(peer(id)).isLinked());
    }

    /** Raises the low watermark if that is due. */
    public void advanceLowWatermark() {
        services.control().execute(() -> heartbeats.advanceLowWatermark(routing(), links.values()));
    }

    private void probe(PeerLink link) {
        link.asked(services.runtime().nanoTime());
        long number = ++probes;
        link.send(
                number << Byte.SIZE | NO_LANE,
                TimeUnit.NANOSECONDS.toMicros(
                        services.settings().detector().suspectAfter().toNanos()),
                new ProbeRequest((int) (number % services.settings().cluster().partitions())));
    }

    /** Returns how this node sees the members. */
    public List<MemberStatus> status() {
        long now = services.runtime().nanoTime();
        return links.values().stream()
                .filter(link -> !link.isRemoved())
                .map(link -> link.status(now))
                .toList();
    }

    /**
     * Returns the members that have not yet accepted this incarnation: they may know that it has lost data.
     *
     * @return node ids, sorted
     */
    public List<String> notAcceptedBy() {
        return dataLoss.notAcceptedBy();
    }

    /** Returns whether no member accepts this node and one reports that its id is in use by another process. */
    public boolean isTaken() {
        return dataLoss.isTaken();
    }

    /** Describes another cluster that recently listed this node as a member; empty if none has. */
    public String calledByForeignCluster() {
        return states.calledByForeignCluster();
    }

    /** Returns the routing table. */
    public RoutingTable routing() {
        return all.routing();
    }

    /**
     * Returns a member.
     *
     * @return the member; null if there is none with that id
     */
    public @Nullable Peer peer(String id) {
        return links.get(id);
    }

    /** Returns a member's address for clients. A node that has moved gives them only addresses that it calls itself. */
    public Address addressForClients(ClusterState.Member member) {
        if (!all.addresses().hasMoved()) {
            return member.address();
        }
        PeerLink link = Objects.requireNonNull(links.get(member.id()));
        return link.isSelf() ? states.ownAddress() : link.address();
    }

    /** Identifies the ring for clients. The number of the state covers its addresses, so only other ones are hashed. */
    public long ringDigest() {
        long digest = routing().digest() + state().number();
        for (ClusterState.Member member : state().members()) {
            Address address = addressForClients(member);
            if (!address.equals(member.address()) && member.standing() != ClusterState.Standing.REMOVED) {
                digest = 31 * digest + (member.id() + " " + address).hashCode();
            }
        }
        return digest;
    }

    /** Returns the member with a tag ({@code Incarnation.tagOf}); empty if it is unknown. */
    public String memberOf(int tag) {
        return directories.table().memberOf(tag);
    }

    /**
     * Returns whether an id belongs to another member.
     *
     * @return false for this node, for unknown ids, and for nodes that are only expected
     */
    public boolean isOther(String id) {
        PeerLink link = all.admitted(id);
        return link != null && !link.isSelf();
    }

    /**
     * Returns all members that were not removed.
     *
     * @return the members, sorted by id
     */
    public List<Peer> peers() {
        return List.of(all.routing().members());
    }

    /** Returns the incarnation id, which identifies this incarnation to other nodes. */
    public long incarnationId() {
        return incarnationId;
    }

    /**
     * Returns the digest of the table of data directories.
     *
     * @return equal on nodes with equal tables
     */
    public long table() {
        return directories.table().digest();
    }

    /**
     * Returns whether a frame may be older than {@code message.lifetime}.
     *
     * @param envelope a frame for this incarnation
     * @return true if it must be dropped
     */
    public boolean isTooOld(Envelope envelope) {
        return heartbeats.isTooOld(envelope);
    }

    /** Learns the stores in a linked member's heartbeat as it arrives: the next frame may be a write to one of them. */
    public void learnStores(String from, Handshake heartbeat) {
        PeerLink link = links.get(from);
        if (link != null
                && !link.isRemoved()
                && heartbeat.incarnationId() != 0
                && heartbeat.incarnationId() == link.incarnationId()) {
            services.stores().learn(heartbeat.stores().news());
        }
    }

    /** Handles a heartbeat, an answer to one, or a gossip message. */
    public void onMessage(Envelope envelope) {
        if (staleDisk.hasRefused() || !notices.admits(envelope)) {
            return;
        }
        Message message = envelope.message();
        PeerLink link = all.admitted(envelope.from());
        if (states.handle(envelope.from(), message) || link == null) {
            return;
        }
        if (isOfAnotherCluster(link, message)) {
            return;
        }
        link.setPlacement(envelope.placement());
        if (message instanceof Handshake handshake) {
            onHandshake(link, handshake);
        } else if (message instanceof HandshakeResponse response) {
            onHandshakeResponse(link, response);
        } else {
            gossip.onMessage(link, message);
        }
    }

    /** Refuses a node that has the id of a member, but belongs to another cluster. Nothing else that it says counts. */
    private boolean isOfAnotherCluster(PeerLink link, Message message) {
        Message sent = message instanceof HandshakeResponse response ? response.handshake() : message;
        if (!(sent instanceof Handshake theirs) || theirs.cluster().equals(states.cluster())) {
            return false;
        }
        String why = "node " + link + " of cluster " + ForeignText.sanitize(theirs.cluster())
                + " has answered, but this is " + states.cluster();
        if (message instanceof Handshake) {
            link.answer(theirs, heartbeats.answer(link, theirs, Verdict.refused(why), true));
        } else if (!link.isLinked()) {
            refuse(link, why + ": if that node has lost its data, follow the advice in its log");
        }
        return true;
    }

    /** Looks for missing members at the seeds, as they may have other addresses now. */
    private void callSeeds() {
        PeerLink self = Objects.requireNonNull(links.get(services.id()));
        List<PeerLink> members =
                links.values().stream().filter(link -> !link.isRemoved()).toList();
        if (members.stream().allMatch(PeerLink::isLinked)) {
            return;
        }
        for (Address seed : services.settings().cluster().seeds(all.transport())) {
            if (members.stream().noneMatch(link -> seed.equals(link.isSelf() ? states.ownAddress() : link.address()))) {
                self.sendUnlinked(seed, heartbeats.next(self, false));
            }
        }
    }

    /**
     * Sends the cluster state to an unlinked or removed node that knows an earlier one. A node whose request was rejected asks for
     * it this way too.
     */
    private void sendStateIfBehind(PeerLink link, Handshake handshake) {
        if ((link.isRemoved() || !handshake.state().isLinked()) && handshake.clusterState() < states.number()) {
            states.sendTo(link);
        }
    }

    private void onHandshake(PeerLink link, Handshake handshake) {
        sendStateIfBehind(link, handshake);
        if (!staleDisk.hasProgress(link, handshake)) {
            link.sendUnlinked(heartbeats.next(link, false));
            return;
        }
        DataDirectoryRegistry.Judgement judgement = judge(link, handshake);
        if (!judgement.replaces().isEmpty()) {
            heartbeats.askBack(link, handshake);
            return;
        }
        Verdict verdict = judgement.verdict();
        boolean isLinked = handshake.state().isLinked() && handshake.incarnationId() == link.incarnationId();
        link.answer(handshake, heartbeats.answer(link, handshake, verdict, isLinked));
        if (verdict.accepted()) {
            if (handshake.incarnationId() == link.incarnationId()) {
                link.heard(handshake, services.runtime().nanoTime());
            } else {
                // It may be a late heartbeat of an earlier incarnation: the answer to ours will show that.
                link.sendUnlinked(heartbeats.next(link, false));
            }
        } else if (!link.isLinked()) {
            refuse(link, verdict.reason());
        }
    }

    /**
     * Handles the answer to a heartbeat. Only an answer makes a link: a heartbeat may be a late one from an earlier
     * incarnation. Answers to earlier incarnations of this node are ignored, as its disk may have been replaced since.
     */
    private void onHandshakeResponse(PeerLink link, HandshakeResponse response) {
        if (response.answered() != incarnationId() || !link.isInOrder(response.number())) {
            LOG.debug("node {}: ignored an answer of {} to an outdated heartbeat", services.id(), link);
            return;
        }
        link.replyPending(false);
        heartbeats.answered(link, response);
        sendStateIfBehind(link, response.handshake());
        DataDirectoryRegistry.Judgement judgement = judge(link, response.handshake());
        if (!judgement.replaces().isEmpty()) {
            DirectoryId directory = DirectoryId.of(response.handshake().directory());
            directories.replace(link.id(), judgement.replaces(), directory, () -> refuseRetired(link));
            return;
        }
        Verdict verdict = judgement.verdict();
        Verdict theirs = response.verdict();
        if (theirs.accepted() && verdict.accepted()) {
            if (dataLoss.mayLink(link.id(), theirs)) {
                accept(link, response.handshake());
            }
            return;
        }
        refuse(link, theirs.accepted() ? verdict.reason() : "refused by " + link + ": " + theirs.reason());
        if (theirs.rolledBack()) {
            staleDisk.markRolledBack(link.id(), theirs);
        }
        dataLoss.refused(link, theirs, verdict.accepted());
        if (theirs.removed()) {
            services.stopReason().removed();
        } else if (theirs.fatal()) {
            services.stopReason().set(theirs.reason());
        } else if (verdict.equals(StaleDiskDetector.LACKS_PURGES)) {
            // Checked last: a removed member and a replaced directory lack purges too.
            staleDisk.adoptOrRefuse(link, response.handshake());
            if (staleDisk.hasRefused()) {
                links.values().forEach(each -> each.refused(verdict.reason()));
            }
        }
    }

    private void refuseRetired(PeerLink link) {
        if (link.isLinked()) {
            refuse(link, "its data directory has been replaced");
        }
    }

    /** Rejects a request because its sender needs a new handshake. */
    public void reject(Caller caller, Rejection.Reason reason) {
        PeerLink link = links.get(caller.peer().id());
        if (link != null && caller.request() != 0) {
            link.rejectUnlinked(caller.request(), new Rejection(reason, services.id()));
            link.sendUnlinked(heartbeats.next(link, false));
        }
    }

    private DataDirectoryRegistry.Judgement judge(PeerLink link, Handshake handshake) {
        long now = services.runtime().nanoTime();
        return handshakePolicy.judge(link, handshake, now, () -> mayHaveMissedHeartbeats(now));
    }

    /** Returns whether this node may have missed heartbeats: it started recently, or was paused. */
    private boolean mayHaveMissedHeartbeats(long nowNanos) {
        return nowNanos - roundDueNanos > OVERSLEPT_NANOS || nowNanos - listeningNanos < PeerLink.SILENCE_NANOS;
    }

    private void accept(PeerLink link, Handshake handshake) {
        boolean isNew = link.incarnationId() != handshake.incarnationId();
        long now = services.runtime().nanoTime();
        services.stores().learn(handshake.stores().news());
        services.lowWatermark().raise(handshake.lowWatermark().millis());
        link.linked(handshake, now);
        services.incarnations()
                .runs()
                .heard(link.id(), handshake.directory(), handshake.state().startedMillis());
        directoryHighWaterMarks.update(link.id(), handshake, now);
        if (!isNew && link.isStored() && !dataLoss.canDecide()) {
            return;
        }
        // HandshakePolicy has accepted this directory: it is the known one, or the first.
        WriteBatch batch = directories.remember(new WriteBatch(), link.id(), DirectoryId.of(handshake.directory()));
        directoryHighWaterMarks.store(batch, link.id(), now);
        all.addresses().remember(batch, link);
        if (dataLoss.notAcceptedBy().isEmpty()) {
            // No member knows an earlier directory, a later state or a later purge than this node does by now.
            StartupCheckpoint.acknowledged(services.recovery().putFirstStart(batch));
            staleDisk.markEstablished(batch);
        }
        if (isNew) {
            onLinked.accept(link);
            if (link.hasMoved()) {
                // It knows only its seeds, and would otherwise wait for a random round.
                gossip.sendTo(link);
            }
            heartbeats.sendIfAllAreLinked(links.values());
            LOG.debug("node {}: connected to {}", services.id(), link.id());
        }
        link.stored(true);
        services.meta().sync(batch, () -> {}, failure -> notStored(link, failure));
    }

    /** Retries a failed write with the answer to the next heartbeat. */
    private void notStored(PeerLink link, StorageException failure) {
        link.stored(false);
        directories.notRemembered();
        LOG.warn(
                "node {}: could not store the data directory of {}, will try again: {}",
                services.id(),
                link,
                failure.getMessage());
    }

    private void refuse(PeerLink link, String reason) {
        if (link.refused(reason)) {
            LOG.warn("node {}: not connected to {}: {}", services.id(), link.id(), reason);
        }
    }

    /** Returns the digest of the routing table, which every request carries. */
    public long placement() {
        return all.placement();
    }
}
