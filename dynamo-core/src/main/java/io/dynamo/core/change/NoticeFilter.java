package io.dynamo.core.change;

import io.dynamo.core.link.Links;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.core.wire.Message;

/**
 * Decides which notices (one-way messages) from other nodes are handled. Votes and gossip are accepted only from a
 * {@linkplain PeerLink linked} member, and only if they are addressed to this {@link Incarnation}. A removed member may
 * only send a heartbeat, to learn of its removal, or a message with which it joins again as a new node.
 *
 * <p>Confined to the control {@link Lane}.
 */
public final class NoticeFilter {

    private final NodeServices services;
    private final Links links;
    private final ClusterStateService states;
    private final long incarnationId;

    public NoticeFilter(NodeServices services, Links links, ClusterStateService states, long incarnationId) {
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
        if (message instanceof JoinRequest || message instanceof Heartbeat) {
            return true;
        }
        if (link.isRemoved()) {
            return message instanceof ClusterStateMessage state && hasJoinedAgain(link.id(), state);
        }
        return message instanceof HeartbeatResponse
                || message instanceof ClusterStateMessage
                || (link.isLinked() && envelope.incarnationId() == incarnationId);
    }

    /**
     * Returns whether a removed member has joined again without this node noticing. Its state must be signed with the
     * secret, and must list the member with another data directory.
     */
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
