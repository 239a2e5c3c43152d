package io.dynamo.core.change;

import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.link.Links;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.link.SharedSettings;
import io.dynamo.core.peer.HeartbeatTiming;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.storage.CloseShieldStorageEngine;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.Greeting;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.internal.ForeignText;
import io.dynamo.spi.Address;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits nodes to the cluster. The joining node repeats its request until it is refused or receives the cluster state.
 *
 * <p>The handler first checks the node's secret and settings. Then it asks every linked (connected) member to send the
 * node a {@link Greeting}, which proves that the member can reach it; otherwise writes would wait for an unreachable
 * node. The node lists the senders in its next request. Once all linked members are listed, the handler proposes the
 * join. Confined to the control {@link Lane}.
 */
final class JoinRequestHandler {

    private static final Logger LOG = LoggerFactory.getLogger(JoinRequestHandler.class);

    /**
     * The minimum interval between logged refusals, and between replies to senders that lack the secret. Such senders
     * choose the reply address, and could otherwise open connections without limit.
     */
    private static final long REFUSAL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Marks a message as a reply to a join request. Members also send their state unasked, with request id 0. */
    static final long REPLY_REQUEST_ID = 1;

    static final String NEEDS_SECRET = "a trusted certificate alone does not allow a node to join: with TLS,"
            + " set the same cluster.secret on all nodes first";

    private final NodeServices services;
    private final List<Heartbeat.Setting> sharedSettings;
    private final Links links;
    private final ClusterStateService states;
    private long lastRefusalNanos;

    JoinRequestHandler(NodeServices services, Links links, ClusterStateService states) {
        this.services = services;
        this.sharedSettings = SharedSettings.of(services.settings());
        this.links = links;
        this.states = states;
        this.lastRefusalNanos = services.runtime().nanoTime() - REFUSAL_INTERVAL_NANOS;
    }

    /** Creates the member entry for a node that asks to join. */
    static Member member(String id, JoinRequest request) {
        return new Member(
                id, request.address(), request.weight(), request.zone(), Standing.JOINED, request.directory());
    }

    void onJoinRequest(String from, JoinRequest request) {
        ClusterState current = states.current();
        if (request.cluster().equals(states.clusterFullName())) {
            // Only a node that believes it is the sole member names its cluster with the id. So the sender runs on an
            // old copy of a member's data directory. It needs no join, and learns the current state as any member does.
            return;
        }
        String obstacle = refusalReason(from, request);
        if (!obstacle.isEmpty()) {
            refuse(from, request, obstacle);
        } else if (hasJoined(current, from)) {
            readmit(from, request);
        } else {
            List<PeerLink> yetToGreet = links.all().stream()
                    .filter(link -> link.isLinked()
                            && !link.isRemoved()
                            && !request.greetedBy().contains(link.id()))
                    .toList();
            if (yetToGreet.isEmpty()) {
                admit(from, request);
            } else {
                askToGreet(yetToGreet, new Greeting(request.address()));
            }
        }
    }

    private void askToGreet(List<PeerLink> members, Greeting greeting) {
        for (PeerLink member : members) {
            if (member.isSelf()) {
                greet(greeting);
            } else {
                member.send(greeting);
            }
        }
    }

    void greet(Greeting greeting) {
        send(greeting.joiner(), greeting);
    }

    /** Returns why a node cannot join; empty if it can. */
    private String refusalReason(String from, JoinRequest request) {
        NodeSettings.Cluster cluster = services.settings().cluster();
        ClusterState current = states.current();
        boolean isMember = hasJoined(current, from);
        // A node that already belongs to a cluster sends "name/id"; a new node sends only the name.
        if (request.cluster().startsWith(cluster.name() + '/')) {
            return "its data directory belongs to cluster " + request.cluster() + ", its seeds to "
                    + states.clusterFullName()
                    + ". Data is never merged: join with an empty directory, or remove cluster.seeds";
        }
        // Both nodes report the reason, so it must say which of them is "here".
        String viewpoint = " (as seen from node " + services.id() + ")";
        if (!request.cluster().equals(cluster.name())) {
            return "cluster.name = " + cluster.name() + " here, " + request.cluster() + " there" + viewpoint;
        }
        if (JoinProof.lacksSecret(cluster, links.transport())) {
            return NEEDS_SECRET;
        }
        if (!JoinProof.isValid(cluster, from, request.proof())) {
            return "its cluster.secret differs from the cluster's";
        }
        if (request.protocol() != Heartbeat.PROTOCOL) {
            return SharedSettings.protocolMismatch(request.protocol()) + viewpoint;
        }
        List<String> differences = SharedSettings.differences(sharedSettings, request.settings(), current);
        if (!differences.isEmpty()) {
            return "different configuration: " + String.join("; ", differences) + viewpoint;
        }
        Address own = states.ownAddress();
        if (own.isLoopback() != request.address().isLoopback()) {
            return "node " + services.id() + " is known as " + own + ", and this one as " + request.address()
                    + ": a loopback address works only if all nodes have one";
        }
        boolean losesData = services.engine().isInMemory() && !(services.engine() instanceof CloseShieldStorageEngine);
        if (!isMember && current.members().size() == 1 && losesData) {
            return "node " + services.id()
                    + " has no disk and no seed but itself, so after a restart it would bootstrap a second"
                    + " cluster: give all nodes the same cluster.seeds, at least two, or use a disk";
        }
        return "";
    }

    static boolean hasJoined(ClusterState state, String id) {
        Member member = state.member(id);
        return member != null && member.standing() != Standing.REMOVED && !member.awaitsFirstStart();
    }

    /** Sends the state to a member that has lost its data, unless its id is in use at another address. */
    private void readmit(String member, JoinRequest request) {
        PeerLink link = links.byId().get(member);
        if (link == null
                || !link.isLinked()
                || (!link.isSelf() && link.address().equals(request.address()))) {
            sendState(request.address(), states.current());
        } else if (link.isSelf()) {
            refuse(member, request, idInUseReason(member));
        } else {
            // The node at the known address may have just died. Refuse only if it sends another heartbeat within the
            // timeout. Otherwise its link ends, and the next join request succeeds.
            long heardNanos = link.lastHeartbeatNanos();
            services.runtime().schedule(HeartbeatTiming.TIMEOUT_NANOS, () -> {
                if (link.lastHeartbeatNanos() != heardNanos && !link.address().equals(request.address())) {
                    refuse(member, request, idInUseReason(member));
                }
            });
        }
    }

    private static String idInUseReason(String member) {
        return "node " + member + " is a member and runs at another address: give each node its own node.id";
    }

    private void admit(String id, JoinRequest request) {
        var unused = states.proposer()
                .tryChangeOnce(state -> hasJoined(state, id) ? state : state.join(member(id, request)))
                .whenComplete((state, failure) -> {
                    if (failure == null) {
                        // Send the state immediately, because writes wait for the new member from now on.
                        sendState(request.address(), state);
                    } else if (failure instanceof IllegalArgumentException) {
                        refuse(id, request, String.valueOf(failure.getMessage()));
                    }
                    // Otherwise the joining node asks again, here or at another seed.
                });
    }

    private void sendState(Address to, ClusterState state) {
        send(to, JoinProof.signed(services.settings().cluster(), state, links.addresses()));
    }

    /** Refuses a node by sending a reason and no state. The reply is rate-limited unless the node knows the secret. */
    private void refuse(String from, JoinRequest request, String reason) {
        NodeSettings.Cluster cluster = services.settings().cluster();
        long now = services.runtime().nanoTime();
        boolean isDue = now - lastRefusalNanos >= REFUSAL_INTERVAL_NANOS;
        if (isDue) {
            lastRefusalNanos = now;
            String shown = ForeignText.sanitize("the node at " + request.address() + " cannot join: " + reason);
            LOG.warn("node {}: {}", services.id(), shown);
        }
        if (isDue || JoinProof.isValid(cluster, from, request.proof())) {
            send(request.address(), new ClusterStateMessage(cluster.name(), new byte[0], reason, new byte[0], false));
        }
    }

    private void send(Address to, Message.Notice message) {
        links.transport()
                .send(to, new MessageFrame(new Envelope(services.id(), 0, 0, 0, REPLY_REQUEST_ID, 0, message)));
    }
}
