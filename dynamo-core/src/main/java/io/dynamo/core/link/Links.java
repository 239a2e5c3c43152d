package io.dynamo.core.link;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.ring.ClusterState;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** The links to all members, by node id, and the routing table that connects them with partitions. Thread: any. */
public final class Links {

    private final PeerLink.Sender sender;
    private final NodeSettings settings;
    private final Map<String, PeerLink> links = new ConcurrentSkipListMap<>();
    private volatile MembershipRoutingTable routing;

    /**
     * Makes the links of a cluster state.
     *
     * @param sender this node's part of every frame
     * @param settings N, R and W as configured
     * @param state the state
     */
    public Links(PeerLink.Sender sender, NodeSettings settings, ClusterState state) {
        this.sender = sender;
        this.settings = settings;
        this.routing = prepare(state);
    }

    public Map<String, PeerLink> byId() {
        return links;
    }

    public Collection<PeerLink> all() {
        return links.values();
    }

    /** Makes links to the members of a state, and returns its routing table. */
    public MembershipRoutingTable prepare(ClusterState state) {
        for (ClusterState.Member member : state.members()) {
            links.computeIfAbsent(member.id(), id -> new PeerLink(sender, id, member.address()))
                    .follow(member);
        }
        return new MembershipRoutingTable(state, settings, this::to);
    }

    private PeerLink to(String id) {
        PeerLink link = links.get(id);
        if (link == null) {
            throw new IllegalStateException("member " + id + " is in the placement but has no link");
        }
        return link;
    }

    public MembershipRoutingTable routing() {
        return routing;
    }

    /** From now on this node's messages follow a routing table. */
    public void use(MembershipRoutingTable table) {
        routing = table;
    }
}
