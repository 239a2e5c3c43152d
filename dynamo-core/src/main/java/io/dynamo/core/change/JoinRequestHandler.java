package io.dynamo.core.change;

import io.dynamo.core.codec.ForeignText;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.link.Links;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.link.SharedSettings;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.spi.Address;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits nodes to the cluster. The request may be repeated: a node that is already a member gets the cluster state.
 * Confined to the control lane.
 */
final class JoinRequestHandler {

    private static final Logger LOG = LoggerFactory.getLogger(JoinRequestHandler.class);

    /** Unknown senders choose the reply address, and could fill the log or open connections without limit. */
    private static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final NodeServices services;
    private final List<Handshake.Setting> agreed;
    private final Links links;
    private final ClusterStates states;
    private long refusedNanos;

    JoinRequestHandler(NodeServices services, Links links, ClusterStates states) {
        this.services = services;
        this.agreed = SharedSettings.of(services.settings());
        this.links = links;
        this.states = states;
        this.refusedNanos = services.runtime().nanoTime() - REFUSAL_NANOS;
    }

    void answer(String from, JoinRequest request) {
        NodeSettings.Cluster cluster = services.settings().cluster();
        List<String> differences = SharedSettings.differences(agreed, request.settings(), states.current());
        Member known = states.current().member(from);
        boolean isMember = known != null && isIn(states.current(), from);
        if (!request.cluster().equals(cluster.name())) {
            refuse(request.address(), "cluster.name = " + cluster.name() + " here, " + request.cluster() + " there");
        } else if (!isMember && links.transport().isAuthenticated() && !cluster.hasOwnSecret()) {
            refuse(
                    request.address(),
                    "the certificate of a client is not enough: with TLS, set the same cluster.secret on all nodes"
                            + " first");
        } else if (!isMember && !JoinProof.isOf(cluster, from, request.proof())) {
            refuse(request.address(), "it has another cluster.secret");
        } else if (!differences.isEmpty()) {
            refuse(request.address(), "different configuration: " + String.join("; ", differences));
        } else if (!reachesEachOther(request.address())) {
            refuse(
                    request.address(),
                    "node " + services.id() + " is known as " + own() + ", and this one as " + request.address()
                            + ": a loopback address works only if all nodes have one");
        } else if (known != null && isMember && known.address().equals(request.address())) {
            sendState(request.address(), states.current());
        } else if (isMember) {
            moved(from, request.address());
        } else {
            Member member = new Member(
                    from, request.address(), request.weight(), request.zone(), Standing.JOINED, request.directory());
            refuseIfFailed(
                    request.address(),
                    states.proposer().changeAtOnce(state -> isIn(state, from) ? state : state.join(member)));
        }
    }

    private boolean reachesEachOther(Address other) {
        return other.isLoopback() == own().isLoopback();
    }

    private Address own() {
        Member self = states.current().member(services.id());
        return self == null ? new Address("unknown", 0) : self.address();
    }

    private static boolean isIn(ClusterState state, String id) {
        Member member = state.member(id);
        return member != null && member.standing() != Standing.REMOVED && !member.isExpected();
    }

    /** Records a new address for a member that has lost its disk, unless a node with its id runs at the known one. */
    private void moved(String member, Address address) {
        PeerLink link = links.byId().get(member);
        if (link == null || !link.isLinked()) {
            refuseIfFailed(address, states.proposer().changeAtOnce(state -> state.moved(member, address)));
        } else if (link.isSelf()) {
            refuse(address, taken(member));
        } else {
            // The node at the known address may have died a moment ago. Then the new one asks again, and finds no link.
            long heardNanos = link.heardNanos();
            services.runtime().schedule(PeerLink.SILENCE_NANOS, () -> {
                if (link.heardNanos() != heardNanos) {
                    refuse(address, taken(member));
                }
            });
        }
    }

    private static String taken(String member) {
        return "node " + member + " is a member and runs at another address: give each node its own node.id";
    }

    private void refuseIfFailed(Address to, CompletableFuture<ClusterState> change) {
        var unused = change.whenComplete((state, failure) -> {
            if (failure == null) {
                // At once: writes wait for it from now on.
                sendState(to, state);
            } else if (failure instanceof IllegalArgumentException) {
                refuse(to, String.valueOf(failure.getMessage()));
            }
            // Otherwise the joining node asks again, here or at another seed.
        });
    }

    private void sendState(Address to, ClusterState state) {
        send(to, JoinProof.signed(services.settings().cluster(), ClusterStateCodec.encode(state)));
    }

    private void refuse(Address to, String why) {
        long now = services.runtime().nanoTime();
        if (now - refusedNanos >= REFUSAL_NANOS) {
            refusedNanos = now;
            String shown = ForeignText.shown("the node at " + to + " cannot join: " + why);
            LOG.warn("node {}: {}", services.id(), shown);
            String cluster = services.settings().cluster().name();
            send(to, new ClusterStateMessage(cluster, new byte[0], why, new byte[0]));
        }
    }

    private void send(Address to, ClusterStateMessage message) {
        links.transport().send(to, new MessageFrame(new Envelope(services.id(), message)));
    }
}
