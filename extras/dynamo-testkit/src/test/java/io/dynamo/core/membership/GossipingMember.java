package io.dynamo.core.membership;

import io.dynamo.core.change.ClusterStates;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.link.Links;
import io.dynamo.core.link.MembershipContext;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.recovery.DataDirectoryRegistry;
import io.dynamo.core.recovery.DirectoryTable;
import io.dynamo.core.recovery.StaleDiskDetector;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.spi.Transport;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the gossip of one member, with links to all others but without heartbeats, so that many rounds take little time. */
public final class GossipingMember implements PeerLink.Sender {

    private final MembershipContext context;
    private final DataDirectoryRegistry directories;
    private final Gossip gossip;

    /** Starts to gossip with the members of a state. */
    public GossipingMember(MembershipContext context, ClusterState state) {
        this.context = context;
        Links links = new Links(this, context.settings(), state);
        directories = new DataDirectoryRegistry(
                new DataDirectoryRegistry.Own(
                        id(), DirectoryId.of(context.self().directory())),
                links.byId().keySet(),
                context.engine(),
                Runnable::run);
        ClusterStates states = new ClusterStates(context, links, state, directories::admit);
        gossip = new Gossip(context, links.byId(), directories, states, retired -> {});
        StaleDiskDetector disk = new StaleDiskDetector(context, BitSet::new, directories);
        Handshake any = new Heartbeats(context, List.of(), disk, states)
                .next(links.byId().get(id()), true);
        links.all().forEach(link -> link.linked(any, 0));
        context.transport().start(frame -> {
            Envelope envelope = MessageFrame.open(frame);
            gossip.onMessage(links.byId().get(envelope.from()), envelope.message());
        });
        round();
    }

    private void round() {
        gossip.round();
        context.runtime().schedule(TimeUnit.SECONDS.toNanos(1), this::round);
    }

    /** Tells this member alone that one of its earlier data directories was replaced. */
    public void learnReplaced(DirectoryId directory) {
        directories.learn(DirectoryTable.EMPTY.retire(id(), List.of(directory)));
    }

    /** Returns the digest of its table of data directories. */
    public long table() {
        return directories.table().digest();
    }

    @Override
    public String id() {
        return context.settings().nodeId();
    }

    @Override
    public long placement() {
        return 0;
    }

    @Override
    public Transport transport() {
        return context.transport();
    }
}
