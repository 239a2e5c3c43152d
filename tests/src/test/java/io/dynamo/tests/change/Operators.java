package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualHosts;
import io.dynamo.tests.scripted.TestEngine;
import io.dynamo.tests.sim.Simulation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The simulation profile {@code operators}: draws the mistakes of operators at random, under a {@link CheckedLoad} and on a
 * rough network, beside a second cluster from the same files. Each mistake ends with the documented way back.
 */
public final class Operators {

    /** The name of the profile. */
    public static final String PROFILE = "operators";

    private static final int MISTAKES = 4;
    private static final int N = 3;
    private static final int MEMBERS_MAX = 5;
    private static final String TEST_PREFIX = "test-";
    private static final Duration PURGED_WITHIN = Duration.ofSeconds(95);

    /** A copy of a directory, and the directory that it was taken from. */
    private record Backup(TestEngine copy, TestEngine original) {}

    private final VirtualHosts hosts;
    private final Random random;
    private final boolean isInMemory;
    private final Deployment live;
    private final Deployment test;
    private final CheckedLoad load;
    private final DeployedStores stores;
    private final Map<String, Backup> backups = new TreeMap<>();
    // The keys that must stay deleted.
    private final List<String> deleted = new ArrayList<>();
    private final Story story;
    private List<String> seeds = List.of();
    private char nextId = 'a';
    private int nextPort = 20;

    private Operators(long seed) {
        hosts = new VirtualHosts(seed);
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        story = new Story(hosts);
        isInMemory = random.nextBoolean();
        live = new Deployment(hosts, CheckedLoad.PREFIX, isInMemory);
        test = new Deployment(hosts, TEST_PREFIX, false);
        load = new CheckedLoad(hosts, live, random);
        stores = new DeployedStores(hosts, live, random);
    }

    /** Runs one seed. The report has the first violation, and what the operator did until then. */
    public static Simulation.Report run(long seed) {
        Operators run = new Operators(seed);
        return run.story.report(seed, run::makeMistakes);
    }

    private List<Runnable> mistakes() {
        List<Runnable> all = new ArrayList<>(List.of(
                () -> loseData(false),
                () -> loseData(true),
                this::reuseAnAddress,
                this::deployAStore,
                this::removeAMemberThatIsUp,
                this::leave,
                this::loseMachines));
        if (!stores.isEmpty()) {
            all.add(this::contradictAStore);
        }
        if (!isInMemory) {
            all.addAll(List.of(this::restoreABackup, this::restoreSnapshots, this::changeAllAddresses));
        }
        return all;
    }

    private void makeMistakes() {
        test.seeds(11, 12, 13).startAll(3, 11);
        test.write("a", 5);
        test.stop("a", "b", "c");
        found();
        for (int i = 0; i < MISTAKES; i++) {
            String doomed = writeKeyToDelete();
            backUp(some(1).get(0));
            if (random.nextInt(4) == 0) {
                deleteAndPurge(doomed);
            }
            roughenTheNetwork();
            load.survive(1);
            List<Runnable> mistakes = mistakes();
            mistakes.get(random.nextInt(mistakes.size())).run();
            live.awaitReady();
            grow();

            hosts.network(SimulationProfile.calm().network());
            load.settle();
            stores.settle();
            assertThat(live.found(some(1).get(0), deleted, Option.askAll()))
                    .as("deleted keys")
                    .isEmpty();
        }
    }

    private void found() {
        int members = N + random.nextInt(MEMBERS_MAX - N + 1);
        for (int i = 0; i < members; i++) {
            live.ports.put(String.valueOf(nextId++), nextPort++);
        }
        List<String> ids = shuffled(live.ports.keySet());
        useAsSeeds(ids.subList(0, 2 + random.nextInt(2)));
        story.note(ids + (isInMemory ? " start in memory" : " start on disks") + ", with the seeds " + seeds);
        shuffled(ids).forEach(this::start);
        live.awaitReady();
        load.survive(1);
        live.run(Duration.ofSeconds(3));
        load.settle();
    }

    private void loseData(boolean moves) {
        List<String> ids = some(1 + random.nextInt(2));
        // Seeds that have all lost their data, and cannot hear the members, found a second cluster (ADR 0043).
        if (!ids.containsAll(seeds)) {
            maybeCut();
        }
        destroy(ids, moves ? "lose their data, and move" : "lose their data");
        if (moves) {
            ids.forEach(id -> live.ports.put(id, nextPort++));
            useAsSeeds(seeds);
            if (ids.containsAll(seeds)) {
                useAsSeeds(
                        shuffled(Stream.concat(ids.stream(), some(1).stream()).toList()));
            }
        }
        for (String id : ids) {
            pause();
            live.engines.remove(id);
            start(id);
        }
    }

    private void reuseAnAddress() {
        String id = some(1).get(0);
        String stranger = test.engines.containsKey(id) ? id : "c";
        maybeCut();
        pause();
        story.note("node " + stranger + " of the other cluster gets the address of " + id);
        live.stop(id);
        test.start(stranger, live.ports.get(id));
        pause();
        test.stop(stranger);
        assertNoKeyOf(TEST_PREFIX, live);
        assertNoKeyOf(CheckedLoad.PREFIX, test);
        start(id);
    }

    /** A rolling deployment, which may stop halfway. */
    private void deployAStore() {
        String[] settings = stores.draw();
        for (String id : some(1 + random.nextInt(live.running().size()))) {
            restart(id, settings);
            maybeCut();
            stores.use(id);
            pause();
        }
    }

    private void contradictAStore() {
        String id = some(1).get(0);
        String[] setting = stores.drawContradiction();
        restart(id, setting);
        stores.assertRefused(id, setting);
    }

    private void restart(String id, String[] settings) {
        live.awaitReady();
        story.note(id + " restarts with " + List.of(settings));
        live.stop(id);
        maybeCut();
        live.start(id, live.ports.get(id), settings);
        live.awaitReady();
    }

    private void backUp(String id) {
        backups.putIfAbsent(id, new Backup(live.engines.get(id).copy(), live.engines.get(id)));
    }

    private void restoreABackup() {
        String id = shuffled(live.running()).stream()
                .filter(backups::containsKey)
                .findFirst()
                .orElseThrow();
        Backup backup = backups.remove(id);
        boolean isReplaced = backup.original() != live.engines.get(id);
        maybeCut();
        destroy(List.of(id), isReplaced ? "gets a backup of an earlier directory" : "gets a backup");
        pause();
        live.engines.put(id, backup.copy());
        start(id);
        if (isReplaced) {
            pause();
            startEmpty(id);
        } else if (live.refusesItsSnapshot(id)) {
            if (random.nextBoolean()) {
                startEmpty(id);
            } else {
                live.stop(id);
                acceptSnapshots(List.of(id));
            }
        }
    }

    private void startEmpty(String id) {
        story.note(id + " starts on an empty directory");
        live.stop(id);
        live.engines.remove(id);
        start(id);
    }

    /** Restores some or all nodes from snapshots, with a purge between them. No client writes meanwhile, so no key may be lost. */
    private void restoreSnapshots() {
        hosts.network(SimulationProfile.calm().network());
        load.settle();
        String doomed = writeKeyToDelete();
        List<String> ids = some(2 + random.nextInt(live.running().size() - 1));
        String lastBeforePurge = ids.get(random.nextInt(ids.size()));
        Map<String, TestEngine> snapshots = new TreeMap<>();
        for (String id : ids) {
            story.note(id + " gets a snapshot");
            snapshots.put(id, live.engines.get(id).copy());
            if (id.equals(lastBeforePurge)) {
                deleteAndPurge(doomed);
            }
        }
        roughenTheNetwork();
        ids.forEach(live::stop);
        live.engines.putAll(snapshots);
        if (random.nextBoolean()) {
            story.note(ids + " start on their snapshots without the setting");
            ids.forEach(this::start);
            pause();
            ids.forEach(live::stop);
        }
        acceptSnapshots(ids);
    }

    /** Starts stopped nodes with the setting, and removes it again once they are ready. */
    private void acceptSnapshots(List<String> ids) {
        story.note(ids + " start with storage.accept-snapshot");
        deleted.clear();
        for (String id : shuffled(ids)) {
            live.start(id, live.ports.get(id), "storage.accept-snapshot", "true");
            maybeCut();
            pause();
        }
        ids.forEach(id -> restart(id, new String[0]));
    }

    private String writeKeyToDelete() {
        String key = "doomed-" + hosts.now().toMillis();
        hosts.await(live.notes(some(1).get(0)).put(key, "value", Context.none(), Option.w(N)));
        return key;
    }

    private void deleteAndPurge(String key) {
        story.note(key + " is deleted and purged");
        AsyncStore<String> notes = live.notes(some(1).get(0));
        hosts.await(notes.delete(key, hosts.await(notes.get(key, Option.r(N))).context()));
        deleted.add(key);
        live.run(PURGED_WITHIN);
    }

    private void changeAllAddresses() {
        List<String> ids = shuffled(live.running());
        pause();
        story.note("all addresses change");
        ids.forEach(live::stop);
        ids.forEach(id -> live.ports.put(id, nextPort++));
        useAsSeeds(seeds);
        for (String id : ids) {
            start(id);
            maybeCut();
            pause();
        }
    }

    private void removeAMemberThatIsUp() {
        List<String> two = some(2);
        MembershipChange remove = MembershipChange.remove(two.get(0));
        pause();
        assertRefused(two.get(1), remove, "node " + two.get(0) + " is up");
        if (random.nextBoolean()) {
            command(two.get(1), remove.forced());
            pause();
            live.stop(two.get(0));
        }
    }

    private void leave() {
        List<String> two = some(2);
        MembershipChange leave = MembershipChange.leave(two.get(0));
        pause();
        if (live.running().size() == N) {
            assertRefused(two.get(1), leave, "only 2 of N = 3 copies");
            leave = leave.forced();
        } else if (live.node(two.get(1)).admin().stores().stream()
                .anyMatch(store -> store.n() >= live.running().size())) {
            leave = leave.forced();
        }
        command(two.get(1), leave);
        live.stop(two.get(0));
    }

    /** Up to all machines but one are gone, and are removed with one command. Later they may come back after all. */
    private void loseMachines() {
        int members = live.running().size();
        List<String> gone = some(1 + random.nextInt(members - 1));
        destroy(gone, "are gone");
        pause();
        String through = some(1).get(0);
        MembershipChange remove = MembershipChange.remove(gone.toArray(String[]::new));
        Membership plan = hosts.await(live.node(through).admin().plan(remove));
        List<Integer> lost = plan.moves().stream()
                .filter(move -> gone.containsAll(move.from()))
                .map(Move::partition)
                .distinct()
                .toList();
        if (!lost.isEmpty()) {
            assertRefused(through, remove, lost.size() + " of 8 partitions would lose their last copy");
        }
        if (2 * gone.size() >= members) {
            assertRefused(through, remove, "no majority is up");
        }
        load.excuse(plan.moves().stream()
                .filter(move -> move.stores().contains("") && gone.containsAll(move.from()))
                .map(Move::partition)
                .toList());
        command(through, plan.consequences().isEmpty() ? remove : remove.forced());
        if (!isInMemory && random.nextBoolean()) {
            comeBack(gone);
        }
    }

    private void comeBack(List<String> removed) {
        story.note(removed + " come back");
        Deployment ghosts = new Deployment(hosts, CheckedLoad.PREFIX, false).seeds(ports(seeds));
        ghosts.engines.putAll(live.engines);
        removed.forEach(id -> ghosts.start(id, live.ports.get(id)));
        live.run(Duration.ofSeconds(5));
        assertThat(removed).as("removed members that are ready").noneMatch(ghosts::isReady);
        removed.forEach(ghosts::stop);
    }

    /** Adds nodes until there are at least N, and gives the nodes that start from now on seeds that are members. */
    private void grow() {
        int wanted = N + random.nextInt(MEMBERS_MAX - N + 1);
        if (live.running().size() < wanted || !live.running().containsAll(seeds)) {
            useAsSeeds(live.running());
            while (live.running().size() < wanted) {
                String id = String.valueOf(nextId++);
                story.note(id + " joins");
                live.start(id, nextPort++);
                maybeCut();
                pause();
            }
            live.awaitReady();
            useAsSeeds(some(2 + random.nextInt(2)));
        }
    }

    private void assertRefused(String through, MembershipChange change, String consequence) {
        ClusterAdmin admin = live.node(through).admin();
        assertThat(hosts.await(admin.plan(change)).consequences()).anyMatch(sentence -> sentence.contains(consequence));
        assertThatThrownBy(() -> hosts.await(admin.change(change)), "%s is not refused", change)
                .hasMessageContaining(consequence);
    }

    /** Cuts begin only when the command has been judged: a member behind a cut cannot be told from a dead one. */
    private void command(String through, MembershipChange change) {
        story.note(
                change.kind() + " " + change.nodes() + " through " + through + (change.isForced() ? ", forced" : ""));
        ClusterAdmin admin = live.node(through).admin();
        long before = admin.members().number();
        CompletableFuture<Membership> ended = admin.change(change).toCompletableFuture();
        hosts.runUntil(() -> ended.isDone() || admin.members().number() > before);
        maybeCut();
        hosts.await(ended);
    }

    /** Stops nodes whose data is about to be lost, after some writes that must survive it. */
    private void destroy(List<String> ids, String what) {
        load.survive(ids.size());
        pause();
        story.note(ids + " " + what);
        ids.forEach(live::stop);
        load.survive(1);
    }

    private void roughenTheNetwork() {
        double loss = random.nextInt(4) / 100.0;
        Duration delay = Duration.ofMillis(1 + random.nextInt(20));
        hosts.network(
                new SimulationProfile.Network(loss, 0.01, Duration.ofNanos(200_000), delay, 0.002, false, 0.1, 0));
    }

    private void maybeCut() {
        if (live.running().size() > 1 && random.nextBoolean()) {
            List<String> ids = shuffled(live.running());
            List<String> side = ids.subList(0, 1 + random.nextInt(ids.size() / 2));
            Duration time = Duration.ofMillis(500 + random.nextInt(12_000));
            story.note(side + " are cut off for " + time.toMillis() + " ms");
            for (String other : ids.subList(side.size(), ids.size())) {
                side.forEach(id -> hosts.disconnect(live.ports.get(id), live.ports.get(other), time));
            }
        }
    }

    private static void assertNoKeyOf(String prefix, Deployment cluster) {
        cluster.engines.forEach((id, engine) -> assertThat(Stream.of(KeySpace.values())
                        .flatMap(space -> engine.entries(space).stream())
                        .map(entry -> new String(entry.getKey(), StandardCharsets.ISO_8859_1)))
                .as("keys of the other cluster on node %s", id)
                .noneMatch(key -> key.contains(prefix)));
    }

    private void start(String id) {
        live.start(id, live.ports.get(id));
    }

    private void useAsSeeds(List<String> ids) {
        seeds = ids;
        live.seeds(ports(ids));
    }

    private int[] ports(List<String> ids) {
        return ids.stream().mapToInt(live.ports::get).toArray();
    }

    private List<String> some(int count) {
        return shuffled(live.running()).subList(0, count);
    }

    private List<String> shuffled(Collection<String> ids) {
        List<String> all = new ArrayList<>(ids);
        Collections.shuffle(all, random);
        return all;
    }

    private void pause() {
        live.run(Duration.ofMillis(random.nextInt(6_000)));
    }
}
