package io.dynamo.testkit.sim;

import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.datadir.IncarnationStore;
import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.datadir.StoredClusterState;
import io.dynamo.core.link.Lanes;
import io.dynamo.core.link.Links;
import io.dynamo.core.membership.GossipingMember;
import io.dynamo.core.membership.Membership;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.recovery.KnownDirectories;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.ring.WideClusters;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.spi.Address;
import io.dynamo.spi.Durability;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Measures what members send each other about themselves (Dynamo §4.8), for {@code docs/performance.md}. All
 * members run, but only the membership of each. Rounds are counted in a second run, without heartbeats.
 */
final class GossipFigures implements Lanes {

    private static final int OWNERS = 10;
    private static final int PARTITIONS = 1_024;
    private static final int NEWS = 20;
    private static final long SECOND = 1_000_000_000L;
    private static final SimulationProfile CALM = SimulationProfile.calm();
    private static final SimulationProfile.Disk MEMORY =
            new SimulationProfile.Disk(Duration.ZERO, Duration.ZERO, 0, 0, 0, 0);

    private final VirtualScheduler scheduler = new VirtualScheduler(1);
    private final VirtualNetwork network = new VirtualNetwork(scheduler, CALM.network());
    private final Map<String, DirectoryId> directories = new TreeMap<>();
    private final List<Membership> nodes = new ArrayList<>();
    private final ClusterState state;
    private final int count;
    private long bytes;
    private int informed;

    private GossipFigures(int count) {
        List<Member> members = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            String id = String.format(Locale.ROOT, "node-%04d", i);
            members.add(new Member(id, new Address("virtual", i), 1, "", Standing.JOINED));
        }
        state = WideClusters.of(members, OWNERS, PARTITIONS);
        this.count = count;
        network.tap((from, to, frame) -> bytes += frame.bytes().length);
        SeededRandom random = scheduler.random("directories");
        members.forEach(member -> directories.put(member.id(), new DirectoryId(random.nextLong(), random.nextLong())));
    }

    private void startAll(BiConsumer<NodeServices, Links> open) {
        // Evenly, so that any fifth of a second has a fifth of the heartbeats.
        for (int i = 0; i < count; i++) {
            Member member = state.members().get(i);
            scheduler.at(i * SECOND / count, null, () -> start(member, open));
        }
    }

    /**
     * Prints CSV.
     *
     * @param args the numbers of members
     */
    public static void main(String[] args) {
        System.out.println("figure,members,value");
        for (String argument : args) {
            int count = Integer.parseInt(argument);
            new GossipFigures(count).measureTraffic();
            new GossipFigures(count).measureRounds();
        }
    }

    private void start(Member member, BiConsumer<NodeServices, Links> open) {
        NodeSettings settings = SimulatedSettings.of(
                member.id(), List.of(new NodeSettings.Member(member.id(), member.address(), 1, "")), CALM);
        VirtualRuntime runtime = new VirtualRuntime(scheduler, member.id(), new VirtualClock(0, 0));
        StorageEngine engine =
                VirtualStorageEngine.open(scheduler, runtime, new VirtualDisk(scheduler, member.id(), MEMORY));
        byte[] directory = directories.get(member.id()).bytes();
        KnownDirectories.store(engine, directories);
        engine.write(StoredClusterState.put(state), Durability.SYNC, stored -> {
            var unused = IncarnationStore.open(runtime, engine, directory)
                    .thenAccept(incarnations -> open.accept(
                            NodeServices.of(settings, runtime, engine, incarnations),
                            new Links(network.transport(member.address(), runtime), settings, state)));
        });
    }

    private void open(NodeServices services, Links links) {
        Membership membership = new Membership(services, links, this, state);
        Transport.Receiver receiver = frame -> {
            Envelope envelope = MessageFrame.open(frame);
            services.control().execute(() -> membership.onMessage(envelope));
        };
        links.transport().start(receiver);
        membership.start(peer -> {}, () -> Handshake.Background.NONE, () -> false);
        nodes.add(membership);
    }

    @Override
    public void own(BitSet owned) {}

    @Override
    public void follow(RoutingTable table, Runnable done) {
        informed++;
        done.run();
    }

    @Override
    public void settle(boolean drops, Runnable done) {
        done.run();
    }

    @Override
    public void removeStaleData(List<PurgeProgress> elsewhere, Runnable done) {
        done.run();
    }

    private void measureTraffic() {
        startAll(this::open);
        while (nodes.size() < count || !isSettled()) {
            run(SECOND / 5);
        }
        // Members send more until they have heard from each other that no data is at risk.
        run(SECOND);
        bytes = 0;
        run(SECOND / 5);
        double perSecond = 5.0 * bytes;
        print("KB sent by a member per second", perSecond / count / 1_000);

        bytes = 0;
        long start = scheduler.nowNanos();
        Member first = state.members().get(0);
        var unused = nodes.get(0).change(present -> present.moved(first.id(), first.address()));
        scheduler.runTo(start + 60 * SECOND, () -> informed == count);
        print("ms until all know a change", (scheduler.nowNanos() - start) / 1e6);
        run(SECOND / 10);
        double others = perSecond * (scheduler.nowNanos() - start) / SECOND;
        print("KB received by a member for a change", (bytes - others) / count / 1_000);
    }

    /** Tells one member several times of a replaced data directory. Gossip alone spreads that, with a round each second. */
    private void measureRounds() {
        List<GossipingMember> all = new ArrayList<>();
        startAll((services, links) -> all.add(new GossipingMember(services, links, this, state)));
        scheduler.runTo(60 * SECOND, () -> all.size() == count);
        long start = scheduler.nowNanos();
        for (int news = 1; news <= NEWS; news++) {
            all.get(0).learnReplaced(new DirectoryId(news, news));
            while (all.stream().mapToLong(GossipingMember::table).distinct().count() > 1) {
                run(SECOND / 20);
            }
        }
        print("rounds of gossip until all know", (double) (scheduler.nowNanos() - start) / SECOND / NEWS);
    }

    private boolean isSettled() {
        return nodes.stream().allMatch(node -> node.notAcceptedBy().isEmpty());
    }

    private void run(long nanos) {
        scheduler.runTo(scheduler.nowNanos() + nanos);
    }

    private void print(String figure, double value) {
        System.out.printf(Locale.ROOT, "%s,%d,%.2f%n", figure, count, value);
    }
}
