package io.dynamo.core.link;

import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.datadir.StorageState;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.MembershipProtocol.HandshakeResponse;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.internal.operation.LatencyEstimate;
import io.dynamo.proto.MemberStatus;
import io.dynamo.proto.MemberStatus.State;
import io.dynamo.spi.Address;
import io.dynamo.spi.Transport;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The link to one member: its incarnation id, latency and state. Thread-safe. */
public final class PeerLink implements Peer {
    /** A link ends after three heartbeats without an answer, and one round of 200 ms. */
    public static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(3_200);

    /** The sender's part of every frame. */
    public interface Sender {
        String id();

        long placement();

        Transport transport();
    }

    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    private static final byte[] NONE = {};

    /**
     * The member's incarnation as of the latest handshake.
     *
     * @param id identifies the incarnation; 0 without a link
     * @param heard the highest number of its heartbeats received
     */
    private record Incarnation(long id, long heard) {
        static final Incarnation NONE = new Incarnation(0, 0);
    }

    private final Sender sender;
    private final String id;
    private volatile Address address;
    // The address in the cluster state. The member itself may have announced a later one.
    private volatile Address stated;
    private final boolean isSelf;
    private final AtomicReference<Incarnation> incarnation = new AtomicReference<>(Incarnation.NONE);
    private volatile LastHeartbeat last = LastHeartbeat.NONE;
    private volatile boolean hasAcceptedUs;
    // The member knows another data directory of this node, which may still be in use.
    private volatile boolean isTaken;
    // Its directory is stored, or being written.
    private volatile boolean isStored;
    private byte[] directory = NONE;
    private final AtomicInteger dataGeneration = new AtomicInteger();
    private boolean isRolledBack;
    // The incarnation id with which the purge progress was compared.
    private long comparedIncarnationId;
    private long answeredHeartbeat;
    // Another process that sends heartbeats with the member's id: since when, and whether that was logged.
    private long otherIncarnationId;
    private long otherSinceNanos;
    private boolean isDuplicateReported;
    private boolean isReplyPending;
    private volatile String problem = "no answer to the handshake yet";
    private volatile boolean isRemoved;
    private volatile boolean isInOtherZone;
    private volatile long placement;
    private final LatencyEstimate latency = new LatencyEstimate();
    private final RoundTrips roundTrips = new RoundTrips();
    private final AtomicInteger longestRefusedBytes = new AtomicInteger();
    private final ResponseTracker responses = new ResponseTracker();
    // Set by the failure detector, read by the lanes.
    private volatile DetectorState state = DetectorState.unknown(0);

    PeerLink(Sender sender, String id, Address address) {
        this.sender = sender;
        this.id = id;
        this.address = address;
        this.stated = address;
        this.isSelf = id.equals(sender.id());
    }

    /**
     * Returns whether the member has proved that it knows the secret. An admin can add any name, but it gets an address
     * only by joining.
     */
    boolean wasAdmitted() {
        return !stated.equals(ClusterState.NOWHERE);
    }

    /** Applies the member's entry in the cluster state. A node that has moved never calls the address in it. */
    void follow(ClusterState.Member member, String ownZone, boolean hasThisNodeMoved) {
        isInOtherZone = !member.zone().equals(ownZone);
        if (!stated.equals(member.address())) {
            stated = member.address();
            address = hasThisNodeMoved ? address : stated;
        }
        isRemoved = member.standing() == ClusterState.Standing.REMOVED;
    }

    /**
     * Follows a member to the address that it announces.
     *
     * @return false if a member with its id still has a link at the known address
     */
    public boolean follow(Handshake handshake) {
        Address announced = announcedAddress(handshake);
        if (!announced.equals(address) && isLinked() && incarnationId() != handshake.incarnationId()) {
            return false;
        }
        address = announced;
        return true;
    }

    /** Tries the address at which another member reaches this one, unless there is a link. */
    public void tryAt(Address other) {
        if (!isLinked()) {
            address = other;
        }
    }

    /** Returns whether the member is linked at another address than the cluster state has. */
    public boolean hasMoved() {
        return isLinked() && !address.equals(stated);
    }

    private Address announcedAddress(Handshake handshake) {
        Address announced = handshake.address();
        return announced == null ? address : announced;
    }

    /** Answers a handshake, even if this node does not follow it to its address. */
    public void answer(Handshake handshake, HandshakeResponse response) {
        sendTo(announcedAddress(handshake), Incarnation.NONE, 0, 0, response);
    }

    /** Returns the address at which the member is reached. */
    public Address address() {
        return address;
    }

    @Override
    public boolean isRemoved() {
        return isRemoved;
    }

    /** Returns the digest of the definitions of stores that the member knows, as of its latest heartbeat. */
    public long storesDigest() {
        return last.storesDigest();
    }

    public Handshake.Promise lowWatermark() {
        return last.lowWatermark();
    }

    public long clusterState() {
        return last.clusterState();
    }

    /** Returns the digest of the member's placement, as of its latest heartbeat. */
    public long placement() {
        return placement;
    }

    public void setPlacement(long digest) {
        placement = digest;
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public boolean isSelf() {
        return isSelf;
    }

    @Override
    public boolean isSuspected() {
        return state.isSuspected();
    }

    @Override
    public boolean isLinked() {
        return isSelf || incarnation().id() != 0;
    }

    private Incarnation incarnation() {
        return Objects.requireNonNull(incarnation.get());
    }

    @Override
    public boolean send(long id, long timeoutMicros, Message.Request request) {
        return sendLinked(id, timeoutMicros, request);
    }

    /** Sends a notice, if there is a link. */
    public void send(Message.Notice notice) {
        sendLinked(0, 0, notice);
    }

    @Override
    public void reply(long id, Message.Response response) {
        sendLinked(id, 0, response);
    }

    /** Sends a notice even without a link, such as a handshake. */
    public void sendUnlinked(Message.Notice notice) {
        sendTo(address, Incarnation.NONE, 0, 0, notice);
    }

    /** Sends a notice to whichever node has an address. */
    public void sendUnlinked(Address to, Message.Notice notice) {
        sendTo(to, Incarnation.NONE, 0, 0, notice);
    }

    /** Rejects a request of a member that needs a new handshake. */
    public void rejectUnlinked(long id, Rejection rejection) {
        sendTo(address, Incarnation.NONE, id, 0, rejection);
    }

    private boolean sendLinked(long request, long timeoutMicros, Message message) {
        Incarnation known = incarnation();
        return known.id() != 0 && sendTo(address, known, request, timeoutMicros, message);
    }

    private boolean sendTo(Address to, Incarnation receiver, long request, long timeoutMicros, Message message) {
        if (!wasAdmitted() || to.equals(ClusterState.NOWHERE)) {
            return false;
        }
        Envelope envelope = new Envelope(
                sender.id(), receiver.id(), sender.placement(), receiver.heard(), request, timeoutMicros, message);
        // A handshake goes to any node at the address, so that a wrong one can be reported.
        MessageFrame frame = new MessageFrame(envelope, receiver.id() == 0 ? "" : id);
        Transport transport = sender.transport();
        return fits(frame, transport.maxFrameBytes()) && transport.send(to, frame);
    }

    /** Warns of a frame that is too long, unless a longer one was reported. Without a limit, nothing is encoded. */
    private boolean fits(MessageFrame frame, int bytesMax) {
        if (bytesMax == Integer.MAX_VALUE || frame.encoded().size() <= bytesMax) {
            return true;
        }
        int bytes = frame.encoded().size();
        if (longestRefusedBytes.getAndAccumulate(bytes, Math::max) < bytes) {
            LOG.warn(
                    "node {}: cannot send {} bytes to {}, as a frame holds at most {}; probably merged siblings have"
                            + " outgrown limits.record: raise the transport's limit on all nodes (for grpc,"
                            + " transport.grpc.queue-bytes), then merge the siblings",
                    sender.id(),
                    bytes,
                    id,
                    bytesMax);
        }
        return false;
    }

    @Override
    public long overdueNanos() {
        return Math.max(latency.overdueNanos(), distanceNanos());
    }

    @Override
    public long distanceNanos() {
        return isInOtherZone ? roundTrips.shortestNanos : 0;
    }

    @Override
    public long longestTripNanos() {
        return roundTrips.longestNanos;
    }

    public void heartbeatAnswered(long roundTripNanos) {
        roundTrips.add(roundTripNanos);
    }

    @Override
    public void answered(long elapsedNanos) {
        latency.add(elapsedNanos);
    }

    @Override
    public void asked(long nowNanos) {
        if (incarnation().id() != 0) {
            responses.asked(nowNanos);
        }
    }

    @Override
    public void replied() {
        responses.answered();
    }

    @Override
    public void doubted() {
        if (incarnation().id() != 0) {
            responses.doubted();
        }
    }

    ResponseTracker responses() {
        return responses;
    }

    DetectorState state() {
        return state;
    }

    public void setState(DetectorState next) {
        state = next;
    }

    DetectorState.Observations observations(long nowNanos) {
        return new DetectorState.Observations(
                nowNanos,
                isLinked(),
                problem(),
                responses.nanos(nowNanos),
                responses.isDoubted(),
                responses.hasAnswered());
    }

    /**
     * Returns the status for applications. It follows the link at once, and the failure detector at its next round. The
     * numbers of waiting hints are added by the node.
     */
    public MemberStatus status(long nowNanos) {
        DetectorState now = state;
        boolean isLinked = isLinked();
        boolean isDecided = isLinked != (now.state() == State.UNREACHABLE);
        Duration since = isDecided ? Duration.ofNanos(nowNanos - now.sinceNanos()) : Duration.ZERO;
        State state = isSelf ? State.SELF : !isLinked ? State.UNREACHABLE : isDecided ? now.state() : State.UP;
        MemberStatus.Builder status = MemberStatus.newBuilder()
                .setId(id)
                .setState(state)
                .setSinceNanos(isSelf ? 0 : since.toNanos())
                .setWhy(isLinked && !now.isSuspected() ? "" : isLinked ? now.why() : problem())
                .setAnswersWithinNanos(overdueNanos());
        return (heardNanos() == 0 ? status : status.setLastHeardNanos(nowNanos - heardNanos())).build();
    }

    @Override
    public String problem() {
        if (isLinked()) {
            return "";
        }
        if (!wasAdmitted()) {
            return "it has not started yet";
        }
        // Without a connection, the transport knows more than the handshake.
        String noConnection = sender.transport().problem(address);
        if (noConnection.isEmpty() && address.equals(ClusterState.NOWHERE)) {
            return "this node has moved, and has not found it through cluster.seeds";
        }
        return noConnection.isEmpty() ? problem : noConnection;
    }

    @Override
    public long incarnationId() {
        return incarnation().id();
    }

    public void linked(Handshake handshake, long nowNanos) {
        long newIncarnationId = handshake.incarnationId();
        long heartbeat = handshake.number();
        last = LastHeartbeat.of(handshake, nowNanos);
        boolean isOther = directory.length > 0 && !Arrays.equals(directory, handshake.directory());
        boolean isOlder = handshake.state().rolledBack() && !(isRolledBack && incarnationId() == newIncarnationId);
        if (isOther || isOlder) {
            dataGeneration.incrementAndGet();
        }
        directory = handshake.directory();
        isRolledBack = handshake.state().rolledBack();
        hasAcceptedUs = true;
        isTaken = false;
        Incarnation before = incarnation();
        boolean isNew = before.id() != newIncarnationId;
        if (isNew) {
            // Unanswered requests of the earlier incarnation say nothing about this one.
            responses.answered();
        }
        incarnation.set(new Incarnation(newIncarnationId, isNew ? heartbeat : Math.max(before.heard(), heartbeat)));
    }

    /** Handles a heartbeat of the linked incarnation. */
    public void heard(Handshake handshake, long nowNanos) {
        long heartbeat = handshake.number();
        last = LastHeartbeat.of(handshake, nowNanos);
        Incarnation known = incarnation();
        // Ignore heartbeats that a later one has overtaken, and do not restore a link that was lost meanwhile.
        if (known.id() != 0 && heartbeat > known.heard()) {
            incarnation.compareAndSet(known, new Incarnation(known.id(), heartbeat));
        }
    }

    @Override
    public int dataGeneration() {
        return dataGeneration.get();
    }

    @Override
    public double backgroundShare() {
        return isLinked() ? last.backgroundShare() : 1;
    }

    @Override
    public boolean isCatchingUp() {
        return !isSelf && last.isCatchingUp();
    }

    @Override
    public StorageState storage() {
        return last.storage();
    }

    @Override
    public boolean isCheckingRedundancy() {
        return last.isCheckingRedundancy();
    }

    @Override
    public int copying() {
        return isLinked() ? last.copying() : 0;
    }

    @Override
    public long wallMillis(long nowNanos) {
        return last.wallMillisAt(nowNanos);
    }

    /**
     * Returns whether the purge progress was compared with this incarnation id; confined to the control lane, as are the
     * following methods.
     */
    public boolean isCompared(long incarnationId) {
        return comparedIncarnationId == incarnationId;
    }

    public void compared(long incarnationId) {
        comparedIncarnationId = incarnationId;
    }

    /** Returns whether the linked incarnation has started on an older state of its directory. */
    public boolean isRolledBack() {
        return isRolledBack;
    }

    public void stored(boolean isOrWillBeStored) {
        isStored = isOrWillBeStored;
    }

    public boolean isStored() {
        return isStored;
    }

    /** Returns whether the member is linked and runs on one of these directories. */
    public boolean isOn(Collection<DirectoryId> directories) {
        return !isSelf && isLinked() && directory.length > 0 && directories.contains(DirectoryId.of(directory));
    }

    /** Returns whether it has accepted this incarnation, even if the link is lost by now. */
    public boolean hasAcceptedUs() {
        return hasAcceptedUs;
    }

    public void taken() {
        isTaken = true;
    }

    /** Returns whether it has refused this incarnation because this node's id may be in use by another process. */
    public boolean isTaken() {
        return isTaken;
    }

    /**
     * Returns whether two processes use the member's id: a second process has sent heartbeats for longer than a link
     * outlives a dead process, and the linked one still sends them too. True once for each process.
     */
    public boolean isDuplicated(long incarnationId, long nowNanos) {
        if (!isLinked() || incarnationId == incarnationId()) {
            return false;
        }
        if (incarnationId != otherIncarnationId) {
            otherIncarnationId = incarnationId;
            otherSinceNanos = nowNanos;
            isDuplicateReported = false;
        }
        if (isDuplicateReported || heardNanos() - otherSinceNanos <= SILENCE_NANOS) {
            return false;
        }
        isDuplicateReported = true;
        return true;
    }

    /** Returns whether an answer is in order: not to an earlier heartbeat than one answered before. */
    public boolean isInOrder(long heartbeat) {
        if (heartbeat < answeredHeartbeat) {
            return false;
        }
        answeredHeartbeat = heartbeat;
        return true;
    }

    /**
     * Sets whether this node replied to its heartbeat with one that is not answered yet; returns the previous
     * value.
     */
    public boolean replyPending(boolean isOrWas) {
        boolean before = isReplyPending;
        isReplyPending = isOrWas;
        return before;
    }

    public long heardNanos() {
        return last.nanos();
    }

    /** Ends the link. Returns false if it had already ended for the same reason. */
    public boolean refused(String reason) {
        boolean isNew = isLinked() || !reason.equals(problem);
        problem = reason;
        incarnation.set(Incarnation.NONE);
        return isNew;
    }

    @Override
    public String toString() {
        return id;
    }
}
