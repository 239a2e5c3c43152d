package io.dynamo.examples.benchmarks;

import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** Measures in the simulator what idle members send each other, and how fast a change reaches all (Dynamo §4.8). */
public final class GossipFigures {

    private static final Duration WINDOW = Duration.ofSeconds(10);
    private static final SimulationProfile.Disk INSTANT =
            new SimulationProfile.Disk(Duration.ZERO, Duration.ZERO, 0, 0, 0, 0);

    private GossipFigures() {}

    /** Prints CSV for each number of members, from 3 to 26. */
    public static void main(String[] args) {
        System.out.println("figure,members,value");
        for (String members : args) {
            measure(Integer.parseInt(members));
        }
    }

    private static void measure(int members) {
        VirtualCluster cluster = new VirtualCluster(
                1,
                SimulationProfile.calm()
                        .with(new SimulationProfile.Shape(members, 3, 2, 2, 1, true, 0))
                        .with(INSTANT));
        // Members send more until they have heard from each other that no data is at risk.
        cluster.run(WINDOW);
        AtomicLong bytes = new AtomicLong();
        cluster.observeFrames(frame -> bytes.addAndGet(frame.bytes().length));
        cluster.run(WINDOW);
        print("KB sent by a member per second", members, bytes.get() / 1e3 / members / WINDOW.toSeconds());

        Duration start = cluster.now();
        long before = admin(cluster, "a").members().number();
        var unused = admin(cluster, "a").change(new StoreQuorum("", 3, 1, 3));
        if (!cluster.runUntil(
                () -> cluster.ids().stream()
                        .allMatch(id -> admin(cluster, id).members().number() > before),
                WINDOW)) {
            throw new IllegalStateException("the change has not reached all of " + members + " members");
        }
        print("ms until all know a change", members, cluster.now().minus(start).toNanos() / 1e6);
    }

    private static ClusterAdmin admin(VirtualCluster cluster, String id) {
        return Objects.requireNonNull(cluster.node(id), id).admin();
    }

    private static void print(String figure, int members, double value) {
        System.out.printf(Locale.ROOT, "%s,%d,%.2f%n", figure, members, value);
    }
}
