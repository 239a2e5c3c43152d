package io.dynamo.core.change;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.link.Links;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.MembershipProtocol.Ballot;
import io.dynamo.core.wire.MembershipProtocol.BallotResponse;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.core.wire.Message;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the messages about cluster states. Confined to the control lane. */
public final class StateMessageHandler {

    private static final Logger LOG = LoggerFactory.getLogger(StateMessageHandler.class);

    private final NodeServices services;
    private final Links links;
    private final ClusterStates states;
    private final JoinRequestHandler joins;
    private boolean hasWarned;

    public StateMessageHandler(
            NodeServices services, List<Handshake.Setting> agreed, Links links, ClusterStates states) {
        this.services = services;
        this.links = links;
        this.states = states;
        this.joins = new JoinRequestHandler(services, agreed, links, states);
    }

    /** Handles a message; returns false if it is of another kind. */
    public boolean handle(String from, Message message) {
        PeerLink link = links.byId().get(from);
        if (message instanceof JoinRequest request) {
            joins.answer(from, request);
        } else if (message instanceof ClusterStateMessage told) {
            learn(from, told);
        } else if (message instanceof Ballot ballot) {
            if (link != null) {
                states.paxos().onBallot(ballot, states.present(), link::send);
            }
        } else if (message instanceof BallotResponse response) {
            states.paxos().onResponse(from, response, states.present());
        } else {
            return false;
        }
        return true;
    }

    /** As for a node that wants to join, the certificate of a client is not enough. */
    private void learnFromStranger(String from, ClusterStateMessage told) {
        NodeSettings.Cluster cluster = services.settings().cluster();
        boolean needsSecret = links.transport().isAuthenticated() && !cluster.hasOwnSecret();
        if (states.isAlone() && !needsSecret && JoinProof.isSigned(cluster, told)) {
            states.returnTo(ClusterStateCodec.decode(told.state()), from);
        }
    }

    private void learn(String from, ClusterStateMessage told) {
        PeerLink link = links.byId().get(from);
        boolean isOwnCluster =
                told.cluster().equals(services.settings().cluster().name());
        if (!isOwnCluster || !told.refusal().isEmpty()) {
            return;
        }
        try {
            if (link == null) {
                learnFromStranger(from, told);
                return;
            }
            ClusterState state = ClusterStateCodec.decode(told.state());
            if (states.present().isRelated(state)) {
                states.learn(link, state);
            } else if (!hasWarned) {
                hasWarned = true;
                LOG.warn(
                        "node {}: ignored {} of another cluster with the name {}, which {} belongs to: give each"
                                + " cluster its own cluster.name",
                        services.id(),
                        state,
                        told.cluster(),
                        link);
            }
        } catch (IllegalArgumentException e) {
            LOG.warn("node {}: ignored a message from {}: {}", services.id(), link, e.getMessage());
        }
    }
}
