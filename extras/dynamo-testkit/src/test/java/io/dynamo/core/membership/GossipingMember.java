package io.dynamo.core.membership;

import io.dynamo.core.change.ClusterStates;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.link.Lanes;
import io.dynamo.core.link.Links;
import io.dynamo.core.recovery.DataDirectoryRegistry;
import io.dynamo.core.recovery.DirectoryTable;
import io.dynamo.core.recovery.StaleDiskDetector;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the gossip of one member, with links to all others but without heartbeats, so that many rounds take little time. */
public final class GossipingMember {

    private final NodeServices services;
    private final DataDirectoryRegistry directories;
    private final Gossip gossip;

    /** Starts to gossip with the members of a state. */
    public GossipingMember(NodeServices services, Links links, Lanes lanes, ClusterState state) {
        this.services = services;
        directories = new DataDirectoryRegistry(services, links.byId().keySet());
        ClusterStates states = new ClusterStates(services, links, lanes, state, directories::admit);
        gossip = new Gossip(services, links.byId(), directories, states, retired -> {});
        StaleDiskDetector disk = new StaleDiskDetector(services, lanes, BitSet::new);
        Handshake any = new Heartbeats(services, 1, List.of(), disk, states)
                .next(links.byId().get(services.id()), true);
        links.all().forEach(link -> link.linked(any, 0));
        links.transport().start(frame -> {
            Envelope envelope = MessageFrame.open(frame);
            gossip.onMessage(links.byId().get(envelope.from()), envelope.message());
        });
        round();
    }

    private void round() {
        gossip.round();
        services.runtime().schedule(TimeUnit.SECONDS.toNanos(1), this::round);
    }

    /** Tells this member alone that one of its earlier data directories was replaced. */
    public void learnReplaced(DirectoryId directory) {
        directories.learn(DirectoryTable.EMPTY.retire(services.id(), List.of(directory)));
    }

    /** Returns the digest of its table of data directories. */
    public long table() {
        return directories.table().digest();
    }
}
