package io.dynamo.core.change;

import io.dynamo.api.UnavailableException;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.link.SharedSettings;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.NodeRuntime;
import io.dynamo.spi.Transport;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Asks the configured seeds in turn to admit this node, until one answers. Thread: any. */
public final class Joining implements Transport.Receiver {

    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    // Two seeds that ask the members for their votes at the same time would disturb each other.
    private static final int ASKED_IN_A_ROW = 4;

    private final NodeRuntime runtime;
    private final NodeSettings settings;
    private final Transport transport;
    private final MessageFrame request;
    private final CompletableFuture<ClusterState> joined = new CompletableFuture<>();

    /**
     * @param settings the settings, with at least one seed
     * @param transport the transport, which must pass frames to this object
     * @param address the address at which others reach this node
     */
    public Joining(NodeRuntime runtime, NodeSettings settings, Transport transport, Address address, byte[] directory) {
        this.runtime = runtime;
        this.settings = settings;
        this.transport = transport;
        NodeSettings.Member self = settings.cluster().members().get(0);
        JoinRequest message = new JoinRequest(
                settings.cluster().name(),
                address,
                self.weight(),
                self.zone(),
                SharedSettings.of(settings),
                Incarnation.tagOf(directory),
                JoinProof.of(settings.cluster(), settings.nodeId()));
        this.request = new MessageFrame(new Envelope(settings.nodeId(), message));
    }

    /**
     * Starts asking.
     *
     * @return the state in which this node is a member; fails with an {@link UnavailableException} if it is refused
     */
    public CompletableFuture<ClusterState> start() {
        ask(0);
        return joined;
    }

    private void ask(int attempt) {
        List<Address> seeds = settings.cluster().seeds();
        if (seeds.stream().allMatch(transport::isRefusedBy)) {
            refused(transport.problem(seeds.get(0)));
        } else if (!joined.isDone()) {
            transport.send(seeds.get(attempt / ASKED_IN_A_ROW % seeds.size()), request);
            runtime.schedule(AGAIN_NANOS, () -> ask(attempt + 1));
        }
    }

    @Override
    public void receive(Frame frame) {
        ClusterStateMessage answer = open(frame);
        if (answer == null) {
            return;
        }
        if (answer.state().length == 0) {
            refused(answer.refusal());
            return;
        }
        if (JoinProof.isSigned(settings.cluster(), answer)) {
            ClusterState state = ClusterStateCodec.decode(answer.state());
            if (state.currentIds().contains(settings.nodeId())) {
                joined.complete(state);
            }
        }
    }

    private void refused(String why) {
        joined.completeExceptionally(new UnavailableException("node " + settings.nodeId() + " was refused: " + why));
    }

    private static @Nullable ClusterStateMessage open(Frame frame) {
        try {
            return MessageFrame.open(frame).message() instanceof ClusterStateMessage answer ? answer : null;
        } catch (IllegalArgumentException e) {
            // The sender is not trusted.
            return null;
        }
    }
}
