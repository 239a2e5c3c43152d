package io.dynamo.core.membership;

import io.dynamo.api.inspect.NodeEvent.GossipRound;
import io.dynamo.core.change.ClusterStateService;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.recovery.DataDirectoryRegistry;
import io.dynamo.core.recovery.DirectoryTable;
import io.dynamo.core.recovery.DirectoryTableCodec;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.MembershipProtocol.DirectoryTableMessage;
import io.dynamo.core.wire.MembershipProtocol.GossipMessage;
import io.dynamo.core.wire.Message;
import io.dynamo.spi.Address;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spreads the cluster state and the {@link DirectoryTable} (the ids of the members' data directories) by gossip among
 * connected members (Dynamo §4.8.1). Merging either gives the same result in any order, so all members converge.
 *
 * <pre>
 * this node, each second                one random member
 *   digests of both ────────────────────► has the same: done
 *   merges them ◄──────────────────────── its own table or state, whichever differs
 *   what the member lacks ──────────────► merges it
 * </pre>
 *
 * <p>Confined to the control {@link Lane}.
 */
final class Gossip {

    private static final Logger LOG = LoggerFactory.getLogger(Gossip.class);

    private final NodeServices services;
    private final Map<String, PeerLink> links;
    private final DataDirectoryRegistry directories;
    private final ClusterStateService states;
    private final Consumer<PeerLink> onRetired;
    private final RandomGenerator random;

    /** Creates the gossip; {@code retired} is called for each member that still runs on a replaced data directory. */
    Gossip(
            NodeServices services,
            Map<String, PeerLink> links,
            DataDirectoryRegistry directories,
            ClusterStateService states,
            Consumer<PeerLink> retired) {
        this.services = services;
        this.links = links;
        this.directories = directories;
        this.states = states;
        this.onRetired = retired;
        this.random = services.runtime().random("gossip");
    }

    /** Begins a round with one random member; runs every second. */
    void runRound() {
        List<PeerLink> linked = links.values().stream()
                .filter(link -> !link.isSelf() && link.isLinked())
                .toList();
        if (!linked.isEmpty()) {
            sendTo(linked.get(random.nextInt(linked.size())));
        }
    }

    /** Sends the digests, and the addresses of all linked members, which a node needs after its own address changed. */
    void sendTo(PeerLink member) {
        Map<String, Address> addresses = new TreeMap<>();
        links.values().stream()
                .filter(link -> !link.isSelf() && link.isLinked())
                .forEach(link -> addresses.put(link.id(), link.address()));
        member.send(new GossipMessage(directories.table().digest(), states.digest(), addresses));
        emitRound(member, /* changed= */ false);
    }

    /** Handles a message of a linked member. */
    void onMessage(PeerLink member, Message message) {
        if (message instanceof GossipMessage digests) {
            onDigests(member, digests);
        } else if (message instanceof DirectoryTableMessage table) {
            onTable(member, table);
        }
    }

    /** Tries the addresses that the member has sent, and replies with the state or the table if its digest differs. */
    private void onDigests(PeerLink member, GossipMessage theirs) {
        theirs.addresses().forEach((id, address) -> {
            PeerLink link = links.get(id);
            if (link != null) {
                link.tryAddress(address);
            }
        });
        if (theirs.clusterState() != states.digest()) {
            states.sendTo(member);
            emitRound(member, /* changed= */ true);
        }
        if (theirs.table() != directories.table().digest()) {
            sendTable(member, /* isAnswer= */ false);
        }
    }

    /** Merges the table of a member, and answers if that table lacks entries. */
    private void onTable(PeerLink member, DirectoryTableMessage message) {
        DirectoryTable theirs;
        try {
            theirs = DirectoryTableCodec.decode(message.table());
        } catch (IllegalArgumentException e) {
            LOG.warn("node {}: rejected a gossip message from {}: {}", services.id(), member, e.getMessage());
            return;
        }
        // A member with a later cluster state may know nodes that this one does not know yet.
        directories.mergeGossip(theirs.only(links::containsKey));
        DirectoryTable merged = directories.table();
        links.values().stream()
                .filter(link -> link.runsOnAnyOf(merged.of(link.id()).retired().keySet()))
                .forEach(onRetired);
        if (!message.isAnswer() && !merged.equals(theirs)) {
            sendTable(member, /* isAnswer= */ true);
        }
    }

    private void sendTable(PeerLink member, boolean isAnswer) {
        member.send(new DirectoryTableMessage(DirectoryTableCodec.encode(directories.table()), isAnswer));
        emitRound(member, /* changed= */ true);
    }

    private void emitRound(PeerLink member, boolean changed) {
        services.events().emit(GossipRound.class, (node, at) -> new GossipRound(node, at, member.id(), changed));
    }
}
