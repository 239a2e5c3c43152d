package io.dynamo.testkit.change;

import io.dynamo.api.MemberChange;
import io.dynamo.testkit.sim.Simulation;
import io.dynamo.testkit.sim.SimulationProfile;
import io.dynamo.testkit.sim.VirtualHosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * The simulation profile {@code documents}: draws cuts, crashes, deletes and changes of members under a
 * {@link DocumentLoad}. The faults last long enough for documents to be settled during them.
 */
public final class Documents {
    /** The name of the profile. */
    public static final String PROFILE = "documents";

    private static final int FAULTS = 5;
    private static final String[] SETTINGS = {
        "write-id.retention", "3s", "message.lifetime", "5s", "clock.skew-max", "1s"
    };

    private final VirtualHosts hosts;
    private final Random random;
    private final Deployment cluster;
    private final Story story;
    private final Set<String> idle = new TreeSet<>();
    private char nextId = 'a';

    private Documents(long seed) {
        hosts = new VirtualHosts(seed);
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        cluster = new Deployment(hosts, "", false).seeds('a', 'b');
        story = new Story(hosts);
    }

    /** Runs one seed. The report has the first violation, and the faults until then. */
    public static Simulation.Report run(long seed) {
        Documents run = new Documents(seed);
        return run.story.report(seed, run::run);
    }

    private void run() {
        for (int left = Math.min(5, 3 + random.nextInt(5)); left > 0; left--) {
            start(String.valueOf(nextId++));
        }
        cluster.awaitReady();
        DocumentLoad kept = new DocumentLoad(hosts, cluster, random, idle, "kept");
        DocumentLoad deleted = new DocumentLoad(hosts, cluster, random, idle, "deleted");
        List<Runnable> faults = List.of(this::cut, this::cut, this::crash, this::changeMembers);
        for (int i = 0; i < FAULTS; i++) {
            hosts.network(new SimulationProfile.Network(
                    random.nextInt(4) / 100.0,
                    0.01,
                    Duration.ofNanos(200_000),
                    Duration.ofMillis(1 + random.nextInt(50)),
                    0.002,
                    false,
                    0.1,
                    0));
            faults.get(random.nextInt(faults.size())).run();
            if (i < FAULTS - 2 && random.nextBoolean()) {
                story.note("a document is deleted");
                deleted.delete(shuffled().get(0));
            }
            pause(15);
        }

        kept.stop();
        deleted.stop();
        hosts.network(SimulationProfile.calm().network());
        cluster.run(Duration.ofSeconds(75));
        cluster.awaitReady();
        kept.check(shuffled().get(0));
        deleted.check(shuffled().get(0));
    }

    /**
     * Cuts one node off. Then it goes idle and reaches only the last fallback, to which it hands nothing off. So its writes
     * stay where they are, while that fallback sees all members, and settles.
     */
    private void cut() {
        List<String> ids = shuffled();
        List<String> list = cluster.node(ids.get(0))
                .inspect()
                .place(DocumentLoad.STORE, "kept")
                .preferenceList();
        String last = list.get(list.size() - 1);
        int alone = random.nextInt(15_000);
        int partly = random.nextInt(45_000);
        story.note(ids.get(0) + " is cut off for " + alone + " ms, and from all but " + last + " for " + partly
                + " ms more");
        for (String other : ids.subList(1, ids.size())) {
            hosts.cut(port(ids.get(0)), port(other), Duration.ofMillis(alone + (other.equals(last) ? 0 : partly)));
        }
        cluster.run(Duration.ofMillis(alone * 3L / 4));
        idle.add(ids.get(0));
        if (random.nextInt(4) == 0) {
            crash();
        }
        cluster.run(Duration.ofMillis(alone / 4 + partly));
        idle.clear();
    }

    private void crash() {
        List<String> ids = shuffled().subList(0, 1 + random.nextInt(2));
        story.note(ids + " crash");
        ids.forEach(cluster::kill);
        pause(15);
        ids.forEach(this::start);
    }

    private void changeMembers() {
        cluster.awaitReady();
        if (cluster.running().size() < 4 || random.nextBoolean()) {
            story.note(nextId + " joins");
            start(String.valueOf(nextId++));
            cut();
        } else {
            // The seeds stay.
            String id =
                    cluster.running().get(2 + random.nextInt(cluster.running().size() - 2));
            story.note(id + " leaves");
            hosts.await(cluster.node("a").admin().change(MemberChange.leave(id)));
            cluster.stop(id);
        }
    }

    private void start(String id) {
        cluster.start(id, port(id), SETTINGS);
    }

    private static int port(String id) {
        return id.charAt(0);
    }

    private List<String> shuffled() {
        hosts.runUntil(() -> cluster.open().size() >= 2);
        List<String> ids = new ArrayList<>(cluster.open());
        Collections.shuffle(ids, random);
        return ids;
    }

    private void pause(int secondsMax) {
        cluster.run(Duration.ofMillis(random.nextInt(secondsMax * 1_000)));
    }
}
