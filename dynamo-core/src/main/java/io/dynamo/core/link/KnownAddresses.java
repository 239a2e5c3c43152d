package io.dynamo.core.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.datadir.StoredClusterState;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.spi.Address;
import io.dynamo.spi.WriteBatch;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a node that has moved away from the addresses in the cluster state (ADR 0043). The node may run on a copy of a
 * data directory, and the original cluster may still listen there. Thread-safe.
 *
 * @param linked by member, this node's address and the member's at their last link
 */
public record KnownAddresses(Address own, boolean hasMoved, Map<String, byte[]> linked) {

    /** Reads the addresses of a node that is starting. Its first move is synced, because the cluster state forgets it. */
    public static CompletableFuture<KnownAddresses> open(MetaStore meta, NodeSettings settings) {
        Address own = settings.self().address();
        ClusterState.Member self = StoredClusterState.read(meta).member(settings.nodeId());
        Address stated = self == null ? own : self.address();
        byte[] first = meta.get(MetaKey.FIRST_ADDRESS);
        boolean isAtFirst = first == null || new String(first, UTF_8).equals(own.toString());
        boolean hasMoved = !isAtFirst || !stated.equals(own);
        var known = new KnownAddresses(own, hasMoved, hasMoved ? meta.getAll(MetaKey.LINKED_ADDRESS) : new TreeMap<>());
        return hasMoved && isAtFirst
                ? meta.sync(MetaKey.FIRST_ADDRESS.put(stated.toString().getBytes(UTF_8)))
                        .thenApply(synced -> known)
                : CompletableFuture.completedFuture(known);
    }

    /** Makes a new node count as moved, because it got its cluster state from a node that has moved. */
    public static WriteBatch markMoved(WriteBatch batch) {
        return MetaKey.FIRST_ADDRESS.put(batch, new byte[0]);
    }

    /** Returns where to call a member first. A stored address counts only at the address from which it was reached. */
    Address of(ClusterState.Member member) {
        String[] parts = new String(linked.getOrDefault(member.id(), new byte[0]), UTF_8).split("\n", -1);
        if (parts[0].equals(own.toString())) {
            return new Address(parts[1], Integer.parseInt(parts[2]));
        }
        return hasMoved ? ClusterState.NOWHERE : member.address();
    }

    /** Stores the address of a linked member, so that a restart at the same address needs no seed. */
    public void remember(WriteBatch batch, PeerLink link) {
        if (hasMoved) {
            MetaKey.LINKED_ADDRESS.of(link.id()).put(batch, encode(own, link.address()));
        }
    }

    static byte[] encode(Address own, Address linked) {
        return (own + "\n" + linked.host() + "\n" + linked.port()).getBytes(UTF_8);
    }
}
