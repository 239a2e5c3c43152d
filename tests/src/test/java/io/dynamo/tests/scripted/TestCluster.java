package io.dynamo.tests.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.core.embedded.Readiness;
import io.dynamo.core.handoff.HintQuota;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.node.BoundTransport;
import io.dynamo.core.node.InitialMembers;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.ring.Placement;
import io.dynamo.core.ring.Ring;
import io.dynamo.core.ring.RingMember;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message;
import io.dynamo.spi.Address;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.Transport;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Runs real nodes on one thread, with a network and disks that a test controls; every run is the same. Blocking calls
 * let time pass. Closing checks that no dot was given to two writes.
 */
public final class TestCluster implements AutoCloseable {

    public static final Codec<String> TEXT = Codec.utf8();
    public static final Duration SECOND = Duration.ofSeconds(1);

    public static final int FIRST_PORT = 1000;

    public final TestTime time = new TestTime();
    public final TestNetwork network = new TestNetwork(time);
    private final List<String> ids = new ArrayList<>();
    private final Map<String, TestEngine> engines = new TreeMap<>();
    private final Map<String, Running> running = new TreeMap<>();
    private final Map<String, Long> wallOffsetMillis = new TreeMap<>();
    private final List<NodeSettings.Member> members = new ArrayList<>();
    private final DynamoConfig config;
    private final Set<String> hasStarted = new TreeSet<>();
    private long nextSeed = 1;

    private record Running(EmbeddedNode node, NodeCore core, TestRuntime runtime, Transport transport) {}

    private TestCluster(int nodes, DynamoConfig given) {
        for (int i = 0; i < nodes; i++) {
            String id = String.valueOf((char) ('a' + i));
            ids.add(id);
            engines.put(id, new TestEngine());
            members.add(new NodeSettings.Member(id, new Address("test", FIRST_PORT + i), 1, ""));
        }
        config = given;
    }

    /** A linked cluster of nodes a, b, c, …; settings are names and values in turn. */
    public static TestCluster of(int nodes, String... settings) {
        TestCluster cluster = unstarted(nodes, settings);
        cluster.ids.forEach(id -> cluster.start(id));
        cluster.link();
        return cluster;
    }

    public static TestCluster unstarted(int nodes, String... settings) {
        // Settings without extra reads or background repair, so that tests know which replicas are asked.
        return new TestCluster(
                nodes,
                with(
                        DynamoConfig.empty()
                                .with("request.timeout", SECOND)
                                .with("advanced.read.repair-sample", 0)
                                .with("anti-entropy.interval", "off"),
                        settings));
    }

    private static DynamoConfig with(DynamoConfig base, String... settings) {
        DynamoConfig all = base;
        for (int i = 0; i < settings.length; i += 2) {
            all = all.with(settings[i], settings[i + 1]);
        }
        return all;
    }

    /** Puts the nodes into zones, before their first start. */
    public void setZones(String... zones) {
        members.replaceAll(one -> new NodeSettings.Member(one.id(), one.address(), 1, zones[ids.indexOf(one.id())]));
    }

    /** Starts a node on its disk; its settings override those of the cluster. */
    public void start(String id, String... settings) {
        CompletableFuture<NodeCore> started = starting(id, settings);
        time.runUntil(started::isDone, Duration.ofMinutes(1));
        try {
            started.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    /** Begins to start a node, which joins the others once its disk completes the writes. */
    public CompletableFuture<NodeCore> starting(String id, String... settings) {
        TestRuntime runtime = new TestRuntime(time, nextSeed++, wallOffsetMillis.getOrDefault(id, 0L));
        NodeSettings read =
                SettingsReader.read(with(config.with("node.id", id), settings)).require(List.of());
        Transport transport = network.transport(id, FIRST_PORT + ids.indexOf(id));
        BoundTransport endpoint = new BoundTransport(transport);
        // Only the first disk is prepared: on any later empty one, the node asks its seeds.
        if (hasStarted.add(id) && engines.get(id).entries(KeySpace.META).isEmpty()) {
            engines.get(id).prepare(new InitialMembers(members, new SplittableRandom(0)).firstBatch(read));
        }
        NodeSettings.Member self = members.get(ids.indexOf(id));
        List<Address> others = members.stream()
                .filter(one -> one != self)
                .map(NodeSettings.Member::address)
                .toList();
        List<Address> seeds =
                read.cluster().seeds().isEmpty() ? others : read.cluster().seeds();
        return NodeCore.start(
                        read.with(self, seeds),
                        runtime,
                        engines.get(id),
                        endpoint,
                        new NodeCore.Host(4, true, false, Durability.SYNC))
                .thenApply(core -> {
                    running.put(id, new Running(new EmbeddedNode(core, transport::close), core, runtime, transport));
                    return core;
                });
    }

    /** Waits as {@code DynamoNode.open} does before it returns. */
    public void awaitReady(String id, Duration limit) {
        Running one = running.get(id);
        Readiness.await(one.node(), one.runtime(), limit, ids.size() - 1);
    }

    /** Lets time pass until every running node has a link to every other. */
    public void link() {
        time.runUntil(
                () -> running.values().stream()
                        .allMatch(one -> one.node().health().missing().size() == ids.size() - running.size()),
                Duration.ofSeconds(10));
        // Members linked to an earlier incarnation of a node have yet to hear from the current one.
        time.run(Duration.ofMillis(20));
    }

    /** Lets time pass until the others know that a killed or cut off node does not answer. */
    public void awaitFailureDetection() {
        time.run(Duration.ofSeconds(5));
    }

    public void kill(String... which) {
        for (String id : which) {
            Running gone = running.remove(id);
            gone.runtime().die();
            gone.transport().close();
        }
    }

    /** Pauses a node: its timers are delayed until it resumes. */
    public void standStill(String id) {
        running.get(id).runtime().standStill();
    }

    public void resume(String id) {
        running.get(id).runtime().resume();
    }

    /** Stops a node cleanly. */
    public void stop(String id) {
        running.remove(id).node().close();
    }

    public void restart(String id, String... settings) {
        kill(id);
        start(id, settings);
        link();
    }

    /** Kills a node, and starts it on an empty disk. */
    public void restartEmpty(String id) {
        kill(id);
        changeEngine(id, new TestEngine());
        start(id);
    }

    /** Sets the node's wall clock, from its next start. */
    public void setClock(String id, Duration offset) {
        wallOffsetMillis.put(id, offset.toMillis());
    }

    /** Makes the wall clock of a running node jump. */
    public void stepClock(String id, Duration step) {
        running.get(id).runtime().wallOffsetMillis += step.toMillis();
    }

    /** Interrupts the threads that wait on a node, for as long as an action lasts. */
    public void interrupting(String id, Runnable action) {
        TestRuntime runtime = running.get(id).runtime();
        runtime.interruptsWaits = true;
        action.run();
        runtime.interruptsWaits = false;
    }

    /** Interrupts every blocking wait that begins on a node from now on. */
    public void interruptLaterWaits(String id) {
        running.get(id).runtime().interruptsWaits = true;
    }

    public EmbeddedNode node(String id) {
        return running.get(id).node();
    }

    public NodeCore core(String id) {
        return running.get(id).core();
    }

    /** Sends a request that no node would send by itself. */
    public void inject(String from, String to, Message.Request request) {
        link(from, to).send(1, 1_000_000, request);
        time.run(Duration.ofMillis(2));
    }

    /** Sends a notice that no node would send by itself. */
    public void inject(String from, String to, Message.Notice notice) {
        link(from, to).send(notice);
        time.run(Duration.ofMillis(2));
    }

    private PeerLink link(String from, String to) {
        return (PeerLink) Arrays.stream(running.get(from).core().routing().preferenceList(0))
                .filter(peer -> peer.id().equals(to))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the figures of a node's hints. */
    public HintQuota.Stats hints(String id) {
        return running.get(id).core().hints();
    }

    public TestEngine engine(String id) {
        return engines.get(id);
    }

    public void changeEngine(String id, TestEngine engine) {
        engines.put(id, engine);
    }

    /** Returns a store of text that does not merge siblings. */
    public Store<String> text(String id) {
        return node(id).store("notes", TEXT, Reconciler.siblings());
    }

    /** Returns a node's local record of a key in the store {@link #text}. */
    public VersionSet held(String id, String key) {
        return held(id, "notes", key);
    }

    public VersionSet held(String id, String store, String key) {
        Running one = running.get(id);
        ReadPlan local = new ReadPlan(1, 0, false, SECOND.toNanos(), false);
        VersionSet set = one.runtime()
                .done(one.core().requests().get(store, key.getBytes(StandardCharsets.UTF_8), local))
                .set();
        network.watchDots(set);
        return set;
    }

    /** Returns the live values of a key on one node, sorted. */
    public List<String> values(String id, String key) {
        return held(id, key).versions().stream()
                .map(version -> version.isTombstone() ? "(deleted)" : TEXT.decode(version.value()))
                .sorted()
                .toList();
    }

    /** Brings every replica of a key up to date. */
    public void repair(String key) {
        text(ids.get(0)).get(key, io.dynamo.api.Option.askAll());
        time.run(SECOND);
    }

    /** Returns a key that the node owns. */
    public String keyOn(String id, int replicas) {
        return findKey("k", key -> preferenceList(key).subList(0, replicas).contains(id));
    }

    /** Returns a key that the node does not own. */
    public String keyNotOn(String id, int replicas) {
        return keyNotOn(id, replicas, "k");
    }

    public String keyNotOn(String id, int replicas, String prefix) {
        return findKey(prefix, key -> !preferenceList(key).subList(0, replicas).contains(id));
    }

    public String keyNextTo(String key) {
        int partitions = partitions();
        int partition = Ring.partition(Ring.position(key.getBytes(StandardCharsets.UTF_8)), partitions);
        return findKey(
                "next",
                other ->
                        Ring.partition(Ring.position(other.getBytes(StandardCharsets.UTF_8)), partitions) == partition);
    }

    public List<String> preferenceList(String key) {
        Placement placement =
                Placement.of(ids.stream().map(id -> new RingMember(id, 1, "")).toList(), partitions());
        int partition = Ring.partition(Ring.position(key.getBytes(StandardCharsets.UTF_8)), partitions());
        return Arrays.stream(placement.preferenceList(partition))
                .mapToObj(ids::get)
                .toList();
    }

    private static String findKey(String prefix, java.util.function.Predicate<String> fits) {
        for (int i = 0; ; i++) {
            if (fits.test(prefix + i)) {
                return prefix + i;
            }
        }
    }

    private int partitions() {
        return config.get("cluster.partitions").map(Integer::parseInt).orElse(256);
    }

    public static CausalContext seen(Context context) {
        return ((ContextTokens.Seen) context).causal();
    }

    @Override
    public void close() {
        assertThat(network.reusedDots()).as("dots given to two writes").isEmpty();
    }
}
