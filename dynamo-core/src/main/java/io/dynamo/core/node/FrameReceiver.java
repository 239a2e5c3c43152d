package io.dynamo.core.node;

import io.dynamo.core.codec.ChunkAssembler;
import io.dynamo.core.codec.ForeignText;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.wire.Chunk;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.spi.Frame;
import io.dynamo.spi.NodeRuntime;
import io.dynamo.spi.Transport;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes incoming frames and passes their messages on. Messages that were sent in chunks are reassembled first.
 *
 * <p>Thread: any. A message is passed on by the thread that received its frame, or handled its last chunk.
 */
final class FrameReceiver implements Transport.Receiver {

    private static final Logger LOG = LoggerFactory.getLogger(FrameReceiver.class);

    private final NodeRuntime runtime;
    private final String id;
    private final NodeSettings.Chunks limits;
    private final Predicate<String> isPeer;
    private final Consumer<Envelope> next;
    private final Lane lane;
    private final ChunkAssembler chunkAssembler;
    private final LongAdder crowdedOut = new LongAdder();
    // The bytes of the chunks that wait for the lane, as the queue of this lane is not bounded.
    private final AtomicLong waitingBytes = new AtomicLong();
    private boolean isArmed;
    // The node that asked to join last. It may connect, and be told why it cannot join.
    private volatile String joining = "";

    /**
     * Creates the receiver of a node.
     *
     * @param runtime the runtime of the node
     * @param settings the settings of the node
     * @param isPeer returns whether a node id is that of another member; only their messages are accepted
     * @param next receives every message
     * @param broken receives an unexpected failure of the lane
     */
    FrameReceiver(
            NodeRuntime runtime,
            NodeSettings settings,
            Predicate<String> isPeer,
            Consumer<Envelope> next,
            Consumer<Throwable> broken) {
        this.runtime = runtime;
        this.id = settings.nodeId();
        this.limits = settings.limits().chunks();
        this.isPeer = isPeer;
        this.next = next;
        this.lane = new Lane(runtime, () -> {}, broken);
        this.chunkAssembler = new ChunkAssembler(new ChunkAssembler.Limits(
                limits.bytesMax(), limits.messagesMax(), limits.ageMax().toNanos()));
    }

    @Override
    public String refusal(String node) {
        if (isPeer.test(node) || node.equals(joining)) {
            return "";
        }
        return node.equals(id)
                ? "it uses the id of this node: give each node its own node.id"
                : "it is not a member of this cluster: let it join with cluster.seeds, or correct its node.id";
    }

    @Override
    public Transport.Receiver from(String node) {
        return frame -> {
            Envelope envelope = open(frame);
            if (envelope == null) {
                return;
            }
            if (envelope.from().equals(node)) {
                receive(envelope);
            } else {
                LOG.debug("node {}: dropped a frame of node {} that names another sender", id, node);
            }
        };
    }

    @Override
    public void receive(Frame frame) {
        Envelope envelope = open(frame);
        if (envelope != null) {
            receive(envelope);
        }
    }

    private @Nullable Envelope open(Frame frame) {
        try {
            return MessageFrame.open(frame);
        } catch (IllegalArgumentException e) {
            LOG.debug("node {}: dropped a malformed frame: {}", id, ForeignText.shown(String.valueOf(e.getMessage())));
            return null;
        }
    }

    private void receive(Envelope envelope) {
        if (envelope.message() instanceof JoinRequest) {
            joining = envelope.from();
            next.accept(envelope);
        } else if (envelope.message() instanceof ClusterStateMessage) {
            // Signed, if it matters: a node without its disk does not know the members of its cluster.
            next.accept(envelope);
        } else if (!isPeer.test(envelope.from())) {
            LOG.debug("node {}: dropped a frame of '{}': no member", id, ForeignText.shown(envelope.from()));
        } else if (envelope.message() instanceof Chunk chunk) {
            receive(envelope, chunk);
        } else {
            next.accept(envelope);
        }
    }

    private void receive(Envelope envelope, Chunk chunk) {
        long bytes = ChunkAssembler.cost(chunk);
        if (waitingBytes.addAndGet(bytes) > limits.bytesMax()) {
            waitingBytes.addAndGet(-bytes);
            crowdedOut.increment();
            return;
        }
        lane.execute(() -> {
            waitingBytes.addAndGet(-bytes);
            Envelope whole = chunkAssembler.take(envelope, chunk, runtime.nanoTime());
            expireLater();
            if (whole != null) {
                next.accept(whole);
            }
        });
    }

    /** Drops incomplete messages after their maximum age, even if no more chunks arrive. */
    private void expireLater() {
        if (isArmed || chunkAssembler.isEmpty()) {
            return;
        }
        isArmed = true;
        runtime.schedule(
                limits.ageMax().toNanos(),
                () -> lane.execute(() -> {
                    isArmed = false;
                    chunkAssembler.expire(runtime.nanoTime());
                    expireLater();
                }));
    }

    /** Returns how many incomplete messages were dropped, by reason. */
    ChunkAssembler.Dropped dropped() {
        ChunkAssembler.Dropped dropped = chunkAssembler.dropped();
        return new ChunkAssembler.Dropped(dropped.overLimit() + crowdedOut.sum(), dropped.expired(), dropped.damaged());
    }
}
