package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.document.Document;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualHosts;
import io.dynamo.tests.change.DocumentLoad.Kind;
import io.dynamo.tests.sim.Simulation;
import io.dynamo.tests.sim.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The simulation profile {@code documents}: draws cuts, crashes, outages of days, wrong clocks and membership changes under a
 * {@link DocumentLoad}. The faults last long enough for documents to be compacted during them.
 */
public final class Documents {
    /** The name of the profile. */
    public static final String PROFILE = "documents";

    private static final int FAULTS = 4;
    private static final int OUTAGE_ROUNDS = 8;
    private static final List<Duration> CLOCK_ERRORS =
            List.of(Duration.ofSeconds(20), Duration.ofMinutes(3), Duration.ofDays(30), Duration.ofDays(365));
    private static final String[] SETTINGS = {
        "write-id.retention",
        "3s",
        "message.lifetime",
        DocumentLoad.MESSAGE_LIFETIME.toSeconds() + "s",
        "clock.skew-max",
        "1s"
    };

    private final VirtualHosts hosts;
    private final Random random;
    private final Deployment cluster;
    private final Story story;
    private final Kind deleted;
    private final Set<String> idle = new TreeSet<>();
    private final List<DocumentLoad> loads = new ArrayList<>();
    private final Map<String, Duration> clockErrors = new TreeMap<>();
    private final List<Watcher<Document>> watchers;
    private boolean doClocksJump;
    private boolean wasAnyClockAhead;
    private boolean needsRightClocks;
    private char nextId = 'a';

    private Documents(long seed) {
        hosts = new VirtualHosts(seed);
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        cluster = new Deployment(hosts, "", false).seeds('a', 'b');
        story = new Story(hosts);
        deleted = hosts.scheduler().random("deleted").happens(0.5) ? Kind.RENEWED : Kind.EDITED;
        // Some seeds have no watchers, since their reads repair replicas and could hide a bug.
        watchers = seed % 4 == 3
                ? List.of()
                : Watcher.of(
                        seed,
                        hosts.scheduler(),
                        () -> cluster.open().stream().map(cluster::node).toList());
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
        loads.add(new DocumentLoad(hosts, cluster, random, idle, "kept", Kind.KEPT, story.exemptions));
        loads.add(new DocumentLoad(hosts, cluster, random, idle, "deleted", deleted, story.exemptions));
        // Only one document is watched, so that the reads of watchers do not repair the other.
        watchers.forEach(loads.get(hosts.scheduler().random("watched").below(loads.size()))::watch);
        doClocksJump = random.nextInt(4) > 0;
        if (doClocksJump && random.nextBoolean()) {
            jumpClocks(cluster.running(), 1);
        }
        List<Runnable> faults = List.of(
                this::cut,
                this::cut,
                this::missCompaction,
                this::missCompaction,
                this::crash,
                this::changeMembers,
                this::outage,
                this::outage);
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
            if (i > 0 && random.nextBoolean()) {
                // The changes so far become old enough to be compacted during the next fault.
                if (doClocksJump && random.nextInt(3) == 0) {
                    jumpClocks();
                }
                story.note("all nodes are suspended");
                suspend(
                        Duration.ofSeconds(100 + random.nextInt(120)),
                        Duration.ofSeconds(random.nextInt(4) == 0 ? 0 : 5));
                cluster.run(Duration.ofSeconds(3));
            }
            if (doClocksJump && i > 0) {
                hosts.after(Duration.ofMillis(random.nextInt(15_000)), this::jumpClocks);
            }
            faults.get(random.nextInt(faults.size())).run();
            pause(10);
        }
        healAndCheck();
    }

    private void healAndCheck() {
        hosts.network(SimulationProfile.calm().network());
        cluster.run(Duration.ofSeconds(15));
        correctClocks();
        loads.forEach(DocumentLoad::stop);
        cluster.run(Duration.ofSeconds(5));
        cluster.awaitReady();
        loads.forEach(load -> story.note(load.toString()));
        List<String> ids = shuffled();
        loads.forEach(load -> load.leaveDeductions(ids.get(0), ids.get(1)));
        suspend(Duration.ofMinutes(2), Duration.ZERO);
        loads.forEach(load -> load.awaitCompaction(ids.get(1), wasAnyClockAhead));
        loads.forEach(load -> load.checkResult(ids.get(0)));
        loads.forEach(load -> load.checkDeleteBesideUpdate(ids.get(0), ids.get(1)));
        loads.forEach(load -> load.checkWatchers(ids.get(0)));
    }

    /** Moves one clock or all, ahead or back, or corrects them. */
    private void jumpClocks() {
        if (needsRightClocks || (!clockErrors.isEmpty() && random.nextBoolean())) {
            correctClocks();
            return;
        }
        List<String> all = List.copyOf(cluster.ports.keySet());
        List<String> ids = random.nextBoolean() ? all : List.of(all.get(random.nextInt(all.size())));
        jumpClocks(ids, random.nextBoolean() ? 1 : -1);
    }

    private void jumpClocks(List<String> ids, int direction) {
        Duration by = CLOCK_ERRORS.get(random.nextInt(CLOCK_ERRORS.size())).multipliedBy(direction);
        story.note("the clocks of " + ids + " jump by " + by);
        wasAnyClockAhead |= !by.isNegative();
        for (String id : ids) {
            hosts.jumpClock(port(id), by);
            clockErrors.merge(id, by, Duration::plus);
        }
    }

    private void correctClocks() {
        story.note("all clocks are right");
        clockErrors.forEach((id, error) -> hosts.jumpClock(port(id), error.negated()));
        clockErrors.clear();
    }

    /**
     * Keeps a member down for up to 12 days. The others work for a few seconds at a time, and are suspended in
     * between. A record that they keep rewriting must stay within three times its first size.
     */
    private void outage() {
        String down = shuffled().get(0);
        Duration gap = Duration.ofHours(6 + random.nextInt(31));
        story.note(down + " is down for " + gap.multipliedBy(OUTAGE_ROUNDS).toDays() + " days");
        cluster.kill(down);
        hosts.network(SimulationProfile.calm().network());
        String key = "rewritten-" + hosts.now();
        List<Integer> sizes = new ArrayList<>();
        for (int round = 0; round < OUTAGE_ROUNDS; round++) {
            suspend(gap, Duration.ZERO);
            cluster.open().forEach(id -> rewrite(id, key).ifPresent(sizes::add));
        }
        assertThat(sizes).as("bytes while a member is down").allMatch(size -> size <= 3 * sizes.get(0));
        start(down);
    }

    /** Lets time pass without events, and then gives the nodes two seconds to find each other. */
    private void suspend(Duration time, Duration loadDelay) {
        cluster.running().forEach(id -> hosts.pause(port(id), time));
        watchers.forEach(watcher -> watcher.pause(time));
        loads.forEach(load -> load.rest(time.plus(loadDelay)));
        cluster.run(time.plusSeconds(2));
    }

    /** Replaces a set and adds to some sums. Returns the bytes of the result, unless the update fails. */
    private Optional<Integer> rewrite(String through, String key) {
        try {
            return cluster.node(through)
                    .store(DocumentLoad.STORE, Document.CODEC, Document.RECONCILER)
                    .update(key, old -> Optional.of(rewritten(old.orElse(Document.EMPTY))), Option.pr(2), Option.pw(2))
                    .map(document -> Document.CODEC.encode(document).length);
        } catch (DynamoException e) {
            return Optional.empty();
        }
    }

    private Document rewritten(Document old) {
        Document document = old.remove("/set");
        for (int i = 0; i < 10; i++) {
            document = document.set("/set/" + random.nextInt(), "true").add("/sums/" + i, 1);
        }
        return document;
    }

    /**
     * Cuts one node off. Then it goes idle and reaches only the last fallback, to which it hands nothing off. So its writes
     * stay where they are, while that fallback sees all members, and compacts.
     */
    private void cut() {
        List<String> ids = shuffled();
        List<String> list = NodeInspector.of(cluster.node(ids.get(0)))
                .place(DocumentLoad.STORE, "kept")
                .preferenceList();
        String last = list.get(list.size() - 1);
        int alone = random.nextInt(15_000);
        int partly = random.nextInt(30_000);
        story.note(ids.get(0) + " is cut off for " + alone + " ms, and from all but " + last + " for " + partly
                + " ms more");
        for (String other : ids.subList(1, ids.size())) {
            hosts.disconnect(
                    port(ids.get(0)), port(other), Duration.ofMillis(alone + (other.equals(last) ? 0 : partly)));
        }
        if (doClocksJump && random.nextBoolean()) {
            jumpClocks(ids.subList(0, 1), -1);
        }
        cluster.run(Duration.ofMillis(alone * 3L / 4));
        idle.add(ids.get(0));
        if (random.nextInt(4) == 0) {
            crash();
        }
        cluster.run(Duration.ofMillis(alone / 4 + partly));
        idle.clear();
    }

    /**
     * Cuts a primary off between a complete read and its write. That primary goes on with a document that is not
     * compacted, and with a clock that is set back.
     */
    private void missCompaction() {
        DocumentLoad load = loads.get(random.nextInt(loads.size()));
        List<String> others = shuffled();
        String primary = NodeInspector.of(cluster.node(others.get(0)))
                .place(DocumentLoad.STORE, load.key)
                .preferenceList()
                .get(0);
        others.remove(primary);
        story.note(primary + " misses that " + load.key + " is compacted");
        idle.addAll(cluster.running());
        load.addOldWriters(others.get(0));
        cluster.run(Duration.ofSeconds(1));
        suspend(Duration.ofMinutes(3), Duration.ZERO);
        cluster.run(Duration.ofSeconds(14));

        Duration time = Duration.ofSeconds(8);
        load.compact(others.get(0), () -> others.forEach(other -> hosts.disconnect(port(primary), port(other), time)));
        Duration back = Duration.ofHours(doClocksJump ? 1 : 0);
        hosts.jumpClock(port(primary), back.negated());
        idle.remove(primary);
        cluster.run(time);
        hosts.jumpClock(port(primary), back);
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
        // A node whose clock is wrong is not ready.
        needsRightClocks = true;
        correctClocks();
        cluster.awaitReady();
        needsRightClocks = false;
        if (cluster.running().size() < 4 || random.nextBoolean()) {
            story.note(nextId + " joins");
            start(String.valueOf(nextId++));
            cut();
        } else {
            // The seeds stay.
            String id =
                    cluster.running().get(2 + random.nextInt(cluster.running().size() - 2));
            story.note(id + " leaves");
            hosts.await(cluster.node("a").admin().change(MembershipChange.leave(id)));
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
