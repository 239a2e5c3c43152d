package io.dynamo.core.change;

import io.dynamo.core.link.Links;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.MembershipProtocol.HandshakeResponse;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.core.wire.Message;

/**
 * Decides which notices of current and former members are accepted. Votes and gossip need a link to this incarnation. A
 * removed member may only ask: it learns of its removal, or joins again as a new node.
 *
 * <p>Confined to the control lane.
 */
public final class NoticeFilter {

    private final NodeServices services;
    private final Links links;
    private final ClusterStates states;
    private final long incarnationId;

    /** {@code incarnationId} identifies this incarnation. */
    public NoticeFilter(NodeServices services, Links links, ClusterStates states, long incarnationId) {
        this.services = services;
        this.links = links;
        this.states = states;
        this.incarnationId = incarnationId;
    }

    /** Returns whether a notice is to be handled. The few that non-members may send carry their own proof. */
    public boolean admits(Envelope envelope) {
        Message message = envelope.message();
        PeerLink link = links.admitted(envelope.from());
        if (link == null) {
            return message instanceof JoinRequest || message instanceof ClusterStateMessage;
        }
        if (message instanceof JoinRequest || message instanceof Handshake) {
            return true;
        }
        if (link.isRemoved()) {
            return message instanceof ClusterStateMessage state && hasJoinedAgain(link.id(), state);
        }
        return message instanceof HandshakeResponse
                || message instanceof ClusterStateMessage
                || (link.isLinked() && envelope.incarnationId() == incarnationId);
    }

    /** This node may have missed that join. The proof is the same as for a join: the secret, and another directory. */
    private boolean hasJoinedAgain(String id, ClusterStateMessage message) {
        if (!JoinProof.isProven(services.settings().cluster(), links.transport(), message)) {
            return false;
        }
        try {
            Member before = states.current().member(id);
            Member now = ClusterStateCodec.decode(message.state()).member(id);
            return before != null && now != null && now.directory() != before.directory();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
