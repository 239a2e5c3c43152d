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
 * Decides at which addresses this node contacts the members. A node <em>has moved</em> if it has ever
 * started at another address than the cluster state listed for it. It may then run on a copy of a data directory, while
 * the original cluster still listens at the addresses in that state. So it ignores those addresses, and uses only the
 * ones that it has learned since, starting from its seeds. Thread-safe.
 *
 * @param linked by member id, the addresses of both nodes when they were last connected (see {@link #encode})
 */
public record KnownAddresses(Address own, boolean hasMoved, Map<String, byte[]> linked) {

    /** Reads the addresses at startup. After a first move, stores the old address as lasting evidence of the move. */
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

    /** Marks a new node as moved, because its state came from a moved node. The empty address equals no real one. */
    public static WriteBatch markMoved(WriteBatch batch) {
        return MetaKey.FIRST_ADDRESS.put(batch, new byte[0]);
    }

    /** Returns the address to try first. A stored address is valid only if this node's own address is unchanged. */
    Address initialAddressOf(ClusterState.Member member) {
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
