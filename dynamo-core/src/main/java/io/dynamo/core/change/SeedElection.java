package io.dynamo.core.change;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.link.SharedSettings;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.Zones;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.SeedProbe;
import io.dynamo.internal.ForeignText;
import io.dynamo.spi.Address;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether the seeds bootstrap a cluster, and which of them does it. Once every seed has reported
 * that it has no cluster, the seed with the lowest id bootstraps one with all seeds as members. Not thread-safe.
 */
final class SeedElection {

    /** The maximum age of an answer. After that, the seed may have joined a cluster. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private record Answer(String id, SeedProbe probe, long nanos) {}

    private final NodeSettings settings;
    private final Map<String, Answer> answers = new TreeMap<>();

    SeedElection(NodeSettings settings) {
        this.settings = settings;
    }

    /** Returns the seeds as text that is equal on nodes with the same seeds. */
    String seedsText() {
        return settings.cluster().seeds().stream()
                .map(Address::toString)
                .sorted()
                .toList()
                .toString();
    }

    void recordAnswer(String id, SeedProbe probe, long nowNanos) {
        answers.put(probe.asked(), new Answer(id, probe, nowNanos));
    }

    /** Returns the seeds that may have a cluster: those that have not recently reported that they have none. */
    List<Address> unresponsive(List<Address> seeds, long nowNanos) {
        answers.keySet().retainAll(seeds.stream().map(Address::toString).toList());
        answers.values().removeIf(answer -> nowNanos - answer.nanos() > FRESH_NANOS);
        return seeds.stream()
                .filter(seed -> !answers.containsKey(seed.toString()))
                .toList();
    }

    /** Returns whether this node is the seed that bootstraps the cluster. All seeds must have answered. */
    boolean isElected() {
        return initialMembers().get(0).id().equals(settings.nodeId());
    }

    /** Returns the seeds as members, sorted by id. A seed that is listed under two names counts once. */
    List<Member> initialMembers() {
        return answers.values().stream()
                .map(answer ->
                        JoinRequestHandler.member(answer.id(), answer.probe().node()))
                .distinct()
                .sorted(Comparator.comparing(Member::id))
                .toList();
    }

    /** Returns why the seeds that have answered cannot be one cluster; empty if they can. */
    String refusalReason(ClusterState first) {
        List<String> ids = initialMembers().stream().map(Member::id).toList();
        if (ids.stream().distinct().count() < ids.size()) {
            return "the seeds have the ids " + ids + ": give each node its own node.id";
        }
        for (Answer answer : answers.values()) {
            int protocol = answer.probe().node().protocol();
            if (protocol != Heartbeat.PROTOCOL) {
                return "node " + answer.id() + ": " + SharedSettings.protocolMismatch(protocol);
            }
            if (!answer.probe().seeds().equals(seedsText())) {
                return "cluster.seeds = " + seedsText() + " here, "
                        + ForeignText.sanitize(answer.probe().seeds()) + " on node " + answer.id()
                        + ": to bootstrap a cluster, give all seeds the same list";
            }
            List<String> differences = SharedSettings.differences(
                    SharedSettings.of(settings), answer.probe().node().settings(), first);
            if (!differences.isEmpty()) {
                return "different configuration on node " + answer.id() + ": " + String.join("; ", differences);
            }
        }
        return Zones.bootstrapRefusal(initialMembers())
                .map(ForeignText::sanitize)
                .orElse("");
    }
}
