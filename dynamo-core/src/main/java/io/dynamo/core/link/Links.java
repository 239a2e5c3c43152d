package io.dynamo.core.link;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.spi.Transport;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Holds a {@link PeerLink} for each member, by node id, and the routing table built from them. Thread-safe. */
public final class Links implements PeerLink.Sender {

    private final Transport transport;
    private final NodeSettings settings;
    private final KnownAddresses addresses;
    private final Map<String, PeerLink> links = new ConcurrentSkipListMap<>();
    private volatile MembershipRoutingTable routing;

    public Links(Transport transport, NodeSettings settings, ClusterState state, KnownAddresses addresses) {
        this.transport = transport;
        this.addresses = addresses;
        this.settings = settings;
        this.routing = prepareRouting(state);
    }

    public KnownAddresses addresses() {
        return addresses;
    }

    public Map<String, PeerLink> byId() {
        return links;
    }

    /** Returns the link to a current or former member; null for other nodes, even those added but not yet started. */
    public @Nullable PeerLink admitted(String id) {
        PeerLink link = links.get(id);
        return link != null && link.wasAdmitted() ? link : null;
    }

    public Collection<PeerLink> all() {
        return links.values();
    }

    /** Creates links to the members of a state, and returns its routing table. */
    public MembershipRoutingTable prepareRouting(ClusterState state) {
        ClusterState.Member own = state.member(id());
        for (ClusterState.Member member : state.members()) {
            links.computeIfAbsent(member.id(), id -> new PeerLink(this, id, addresses.initialAddressOf(member)))
                    .updateFrom(member, own == null ? settings.self().zone() : own.zone(), addresses.hasMoved());
        }
        return new MembershipRoutingTable(state, settings, this::linkTo);
    }

    public Peer self() {
        return linkTo(id());
    }

    private PeerLink linkTo(String id) {
        PeerLink link = links.get(id);
        if (link == null) {
            throw new IllegalStateException("member " + id + " is in the placement but has no link");
        }
        return link;
    }

    public MembershipRoutingTable routing() {
        return routing;
    }

    public void useRouting(MembershipRoutingTable table) {
        routing = table;
    }

    @Override
    public String id() {
        return settings.nodeId();
    }

    @Override
    public long placementDigest() {
        return routing.digest();
    }

    @Override
    public Transport transport() {
        return transport;
    }
}
