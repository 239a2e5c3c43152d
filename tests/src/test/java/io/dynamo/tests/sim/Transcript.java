package io.dynamo.tests.sim;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.WriteResult;
import io.dynamo.core.antientropy.ExchangeResult;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.proto.MemberStatus;
import io.dynamo.proto.RecoveryProgress;
import io.dynamo.testkit.internal.SimulatedSettings;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records a scenario of a whole cluster as text: the operations of clients, and the messages between nodes about keys.
 * It omits times and ids. Links have different delays, so that the order of events is fixed.
 */
final class Transcript {

    private static final Duration SOON = Duration.ofSeconds(4);
    private static final Duration DISTANCE = Duration.ofNanos(100_000);
    private static final Codec<String> CODEC = Codec.utf8();
    private static final Reconciler<String> SIBLINGS = Reconciler.siblings();

    final VirtualCluster cluster;
    private final StringBuilder text = new StringBuilder();
    private BiPredicate<String, Message> lost = (route, message) -> false;
    private final Map<String, Envelope> heard = new TreeMap<>();
    // The fate of the last frame.
    private boolean isLost;

    Transcript(int nodes) {
        this(nodes, SimulationProfile.calm().bounds());
    }

    /** Starts a cluster that purges tombstones, and runs anti-entropy only on request. */
    static Transcript purging(int nodes) {
        return new Transcript(
                nodes,
                SimulationProfile.calm()
                        .bounds()
                        .repairing(Duration.ofDays(1_000))
                        .purging(Duration.ofSeconds(5)));
    }

    private Transcript(int nodes, SimulationProfile.Bounds bounds) {
        cluster = new VirtualCluster(
                1,
                SimulationProfile.calm()
                        .with(bounds)
                        .with(new SimulationProfile.Shape(nodes, 3, 2, 2, 4, true, 0))
                        .with(new SimulationProfile.Network(0, 0, DISTANCE, DISTANCE, 0, true, 0, 0))
                        .with(new SimulationProfile.Disk(
                                Duration.ofNanos(200_000), Duration.ofNanos(200_000), 0, 0, 0, 0)));
        for (String id : cluster.ids()) {
            cluster.network().setDelayFactor(port(id), port(id));
        }
        cluster.settle();
        cluster.run(SOON);
        cluster.network().tap((from, to, frame) -> hear(from, to, MessageFrame.open(frame)));
        cluster.network().setLossRule((from, to, frame) -> isLost);
    }

    /** Adds a line of narration. */
    Transcript narrate(String line) {
        text.append("# ").append(line).append('\n');
        return this;
    }

    /** From now on these messages are lost; routes are written {@code "a -> b"}. */
    void lose(BiPredicate<String, Message> which) {
        lost = which;
    }

    Context put(String id, String key, String value, Context seen, Option... options) {
        say("client -> " + id + ": put " + key + " = " + value + (seen.isNone() ? ", without a context" : ""));
        return write(id, () -> store(id).put(key, value, seen, options));
    }

    Context delete(String id, String key, Context seen, Option... options) {
        say("client -> " + id + ": delete " + key);
        return write(id, () -> store(id).delete(key, seen, options));
    }

    /** Makes a member send a message that it would not send by itself. */
    void forge(String from, String to, Message message) {
        Envelope last = Objects.requireNonNull(heard.get(to));
        Envelope forged =
                new Envelope(from, last.incarnationId(), last.placement(), last.heard(), 1, 1_000_000, message);
        Objects.requireNonNull(cluster.machine(from).run)
                .transport
                .send(cluster.machine(to).member.address(), new MessageFrame(forged));
        quiet();
    }

    private Context write(String id, Supplier<CompletionStage<WriteResult>> call) {
        try {
            WriteResult result = cluster.await(call.get(), SOON);
            say(id + " -> client: done, coordinated by " + result.coordinator() + ", acknowledged by "
                    + result.acknowledged().stream().sorted().toList());
            return result.context();
        } catch (RuntimeException e) {
            say(id + " -> client: " + said(e));
            return Context.none();
        } finally {
            quiet();
        }
    }

    Context get(String id, String key, Option... options) {
        say("client -> " + id + ": get " + key);
        try {
            ReadResult<String> result = cluster.await(store(id).get(key, options), SOON);
            List<String> siblings = result.siblings().stream().sorted().toList();
            say(id + " -> client: " + (siblings.isEmpty() ? "nothing" : String.join(" | ", siblings)));
            return result.context();
        } catch (RuntimeException e) {
            say(id + " -> client: " + said(e));
            return Context.none();
        } finally {
            quiet();
        }
    }

    /** A node compares the partition of a key with its other primaries. */
    void compare(String id, String key) {
        say(id + " compares the partition of " + key + " with the other replicas");
        int partition = StoredKey.of("things", key.getBytes(StandardCharsets.UTF_8), SimulatedSettings.PARTITIONS)
                .partition();
        List<ExchangeResult> results = new ArrayList<>();
        Objects.requireNonNull(cluster.core(id)).compareNow(partition, results::add);
        cluster.runUntil(() -> results.size() == 2, Duration.ofSeconds(30));
        results.forEach(result -> say(id + ": " + result.state() + ", " + result.repaired() + " repaired"));
        quiet();
    }

    /** Records the state of a member as a node sees it. */
    void view(String id, String member) {
        for (MemberStatus one :
                Objects.requireNonNull(cluster.node(id)).status().getMembersList()) {
            if (one.getId().equals(member)) {
                say(id + " sees " + member + ": " + one.getState()
                        + (one.getReason().isEmpty() ? "" : ", " + one.getReason()));
            }
        }
    }

    /** Records which partitions a node still has to recover. */
    void lacks(String id) {
        Optional<RecoveryProgress> lacks =
                Objects.requireNonNull(cluster.core(id)).nodeHealth().recoveryProgress();
        say(
                lacks.isEmpty()
                        ? id + " answers all reads"
                        : id + " answers no reads in " + lacks.get().getPartitions()
                                + " partitions until it has compared them with "
                                + String.join(", ", lacks.get().getWaitingForList()));
    }

    /** Runs an action without recording it. */
    void silently(Runnable what) {
        int end = text.length();
        what.run();
        text.setLength(end);
    }

    /** Restarts a crashed node, and waits for the cluster. Leaves out the comparisons that find nothing. */
    void restart(String id) {
        int start = text.length();
        cluster.restart(id);
        cluster.settle();
        text.replace(
                start,
                text.length(),
                text.substring(start).replaceAll("(?m)^.*: (compare the Merkle roots.*|equal)\n", ""));
    }

    /** Frames in flight arrive before the story continues. */
    void quiet() {
        cluster.run(Duration.ofMillis(300));
    }

    /** Returns the transcript. A block of resent messages appears once. */
    String text() {
        List<String> lines = text.toString().lines().toList();
        StringBuilder folded = new StringBuilder();
        for (int i = 0; i < lines.size(); ) {
            int size = repeatedAt(lines, i);
            for (String line : lines.subList(i, i + Math.max(1, size))) {
                folded.append(line).append('\n');
            }
            int next = i + Math.max(1, size);
            if (size > 0) {
                folded.append("  ... repeated until the timeout\n");
                while (isRepeated(lines, i, next, size)) {
                    next += size;
                }
            }
            i = next;
        }
        return folded.toString();
    }

    /** Returns the length of the block that starts here and repeats at least three times, or 0. */
    private static int repeatedAt(List<String> lines, int start) {
        for (int size = 1; start + 3 * size <= lines.size() && lines.get(start).startsWith("  "); size++) {
            if (isRepeated(lines, start, start + size, size) && isRepeated(lines, start, start + 2 * size, size)) {
                return size;
            }
        }
        return 0;
    }

    private static boolean isRepeated(List<String> lines, int start, int again, int size) {
        return again + size <= lines.size()
                && lines.subList(start, start + size).equals(lines.subList(again, again + size));
    }

    List<String> primaries(String key) {
        return FirstPrimaries.of(new SimulationProfile.Shape(cluster.ids().size(), 3, 2, 2, 4, true, 0), "things", key);
    }

    private AsyncStore<String> store(String id) {
        return Objects.requireNonNull(cluster.node(id))
                .store("things", CODEC, SIBLINGS)
                .async();
    }

    private static String said(RuntimeException failure) {
        return failure instanceof DynamoException known
                ? failure.getClass().getSimpleName() + ", " + known.outcome()
                : failure.getClass().getSimpleName();
    }

    private void hear(int from, int to, Envelope envelope) {
        Message message = envelope.message();
        String route = route(from, to);
        if (envelope.incarnationId() != 0) {
            heard.put(id(to), envelope);
        }
        isLost = lost.test(route, message) || cluster.network().isDisconnected(from, to);
        String what = describe(message, envelope.request());
        // Exchanges start again and again; a lost one is not worth recording.
        if (what != null && !(isLost && message instanceof CompareTreesRequest)) {
            say("  " + route + ": " + what + (isLost ? " (lost)" : ""));
        }
    }

    private static @Nullable String describe(Message message, long request) {
        if (message instanceof PutReplicaRequest put) {
            String verb = request == 0 ? "repair " : "store ";
            String forWhom = put.hintFor().isEmpty() ? "" : ", with a hint for " + String.join(" and ", put.hintFor());
            return verb + utf8(put.key()) + ", which is " + describe(put.set()) + forWhom;
        }
        if (message instanceof PutReplicaResponse) {
            return "stored";
        }
        if (message instanceof GetReplicaRequest get) {
            return "read " + utf8(get.key());
        }
        if (message instanceof GetReplicaResponse get) {
            return get.isKnown() ? "the same versions" : describe(get.set());
        }
        if (message instanceof CoordinatePutRequest put) {
            byte[] value = put.write().value();
            return "coordinate "
                    + (value == null ? "delete " + utf8(put.key()) : "put " + utf8(put.key()) + " = " + utf8(value))
                    + switch (put.write().attempt()) {
                        case ANONYMOUS, FIRST -> "";
                        case RETRY -> ", perhaps for the second time";
                        case RETRY_ELSEWHERE, RETRY_CHECKED -> ", which another coordinator may have executed";
                    };
        }
        if (message instanceof CoordinatePutResponse put) {
            return put.failure() == CoordinatePutResponse.Failure.NONE ? "done" : "failed: " + put.failure();
        }
        if (message instanceof ProbeRequest || message instanceof ProbeResponse) {
            // Only those of the failure detector, which belong to no lane. A transfer sends one before each resend.
            boolean isOfTransfer = PendingRequests.laneOf(request) != 0xff;
            return isOfTransfer ? null : message instanceof ProbeRequest ? "probe" : "alive";
        }
        if (message instanceof Rejection rejection) {
            return "refused: " + rejection.reason();
        }
        return RepairWords.describe(message);
    }

    static String describe(VersionSet set) {
        if (set.isEmpty()) {
            return "not found";
        }
        List<String> values = new ArrayList<>();
        for (Version version : set.distinctWrites()) {
            byte[] value = version.value();
            values.add(value == null ? "deleted" : utf8(value));
        }
        return String.join(" | ", values.stream().sorted().toList());
    }

    private void say(String line) {
        text.append(line).append('\n');
    }

    static String utf8(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private String route(int from, int to) {
        return id(from) + " -> " + id(to);
    }

    private String id(int port) {
        return cluster.ids().get(port - 1);
    }

    private int port(String id) {
        return cluster.machine(id).port();
    }
}
