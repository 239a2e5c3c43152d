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
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.storage.CloseShieldStorageEngine;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.Greeting;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.spi.Address;
import java.util.List;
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

    /** The request id of a reply. It distinguishes a reply from the state that members send to a missing node. */
    static final long ANSWER = 1;

    static final String NEEDS_SECRET = "a trusted certificate alone does not allow a node to join: with TLS,"
            + " set the same cluster.secret on all nodes first";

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

    /** Creates the member entry for a node that asks to join. */
    static Member member(String id, JoinRequest request) {
        return new Member(
                id, request.address(), request.weight(), request.zone(), Standing.JOINED, request.directory());
    }

    void answer(String from, JoinRequest request) {
        ClusterState current = states.current();
        if (request.cluster().equals(states.cluster())) {
            // An old copy of a member's directory, from when it was alone: it learns the state as any member does.
            return;
        }
        String obstacle = obstacle(from, request);
        if (!obstacle.isEmpty()) {
            refuse(from, request, obstacle);
        } else if (isIn(current, from)) {
            readmit(from, request);
        } else {
            List<PeerLink> unproven = links.all().stream()
                    .filter(link -> link.isLinked()
                            && !link.isRemoved()
                            && !request.greetedBy().contains(link.id()))
                    .toList();
            if (unproven.isEmpty()) {
                admit(from, request);
            } else {
                askToGreet(unproven, new Greeting(request.address()));
            }
        }
    }

    /** Writes would wait for a member that cannot be reached. So each member that is up greets a node before it joins. */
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
    private String obstacle(String from, JoinRequest request) {
        NodeSettings.Cluster cluster = services.settings().cluster();
        ClusterState current = states.current();
        boolean isMember = isIn(current, from);
        if (request.cluster().startsWith(cluster.name() + '/')) {
            return "its data directory belongs to cluster " + request.cluster() + ", its seeds to " + states.cluster()
                    + ". Data is never merged: join with an empty directory, or remove cluster.seeds";
        }
        if (!request.cluster().equals(cluster.name())) {
            return "cluster.name = " + cluster.name() + " here, " + request.cluster() + " there";
        }
        if (JoinProof.lacksSecret(cluster, links.transport())) {
            return NEEDS_SECRET;
        }
        if (!JoinProof.isOf(cluster, from, request.proof())) {
            return "its cluster.secret differs from the cluster's";
        }
        if (request.protocol() != Handshake.PROTOCOL) {
            return SharedSettings.otherProtocol(request.protocol());
        }
        List<String> differences = SharedSettings.differences(agreed, request.settings(), current);
        if (!differences.isEmpty()) {
            return "different configuration: " + String.join("; ", differences);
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

    static boolean isIn(ClusterState state, String id) {
        Member member = state.member(id);
        return member != null && member.standing() != Standing.REMOVED && !member.isExpected();
    }

    /** Answers a member that has no data, unless a node with its id runs at another address. That needs no vote. */
    private void readmit(String member, JoinRequest request) {
        PeerLink link = links.byId().get(member);
        if (link == null
                || !link.isLinked()
                || (!link.isSelf() && link.address().equals(request.address()))) {
            sendState(request.address(), states.current());
        } else if (link.isSelf()) {
            refuse(member, request, taken(member));
        } else {
            // The node at the known address may have died a moment ago. Then the new one asks again, and finds no link.
            long heardNanos = link.heardNanos();
            services.runtime().schedule(PeerLink.SILENCE_NANOS, () -> {
                if (link.heardNanos() != heardNanos && !link.address().equals(request.address())) {
                    refuse(member, request, taken(member));
                }
            });
        }
    }

    private static String taken(String member) {
        return "node " + member + " is a member and runs at another address: give each node its own node.id";
    }

    private void admit(String id, JoinRequest request) {
        var unused = states.proposer()
                .changeAtOnce(state -> isIn(state, id) ? state : state.join(member(id, request)))
                .whenComplete((state, failure) -> {
                    if (failure == null) {
                        // At once: writes wait for it from now on.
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

    /** A node that knows the secret always gets the reason. */
    private void refuse(String from, JoinRequest request, String why) {
        NodeSettings.Cluster cluster = services.settings().cluster();
        long now = services.runtime().nanoTime();
        boolean isDue = now - refusedNanos >= REFUSAL_NANOS;
        if (isDue) {
            refusedNanos = now;
            String shown = ForeignText.sanitize("the node at " + request.address() + " cannot join: " + why);
            LOG.warn("node {}: {}", services.id(), shown);
        }
        if (isDue || JoinProof.isOf(cluster, from, request.proof())) {
            send(request.address(), new ClusterStateMessage(cluster.name(), new byte[0], why, new byte[0], false));
        }
    }

    private void send(Address to, Message.Notice message) {
        links.transport().send(to, new MessageFrame(new Envelope(services.id(), 0, 0, 0, ANSWER, 0, message)));
    }
}
