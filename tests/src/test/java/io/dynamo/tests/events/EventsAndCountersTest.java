package io.dynamo.tests.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Trace;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeEvent.HintDelivered;
import io.dynamo.api.inspect.NodeEvent.MemberChanged;
import io.dynamo.api.inspect.NodeEvent.Operation;
import io.dynamo.api.inspect.NodeEvent.ReplicasCompared;
import io.dynamo.api.inspect.NodeEvent.RequestDone;
import io.dynamo.api.inspect.NodeEvent.TombstoneRemoved;
import io.dynamo.core.metrics.NodeStats.Stats;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.proto.MemberStatus.State;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Counters and events agree. */
class EventsAndCountersTest {

    private static final List<String> NODES = List.of("a", "b", "c", "d");
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Map<String, List<NodeEvent>> told = new TreeMap<>();

    @Test
    void counters_matchTheEvents() {
        try (TestCluster cluster = TestCluster.of(
                4,
                "cluster.partitions",
                "8",
                "anti-entropy.interval",
                "1d",
                "tombstones.purge-interval",
                "30s",
                "session.lifetime",
                "1m")) {
            NODES.forEach(id -> listen(cluster, id));
            Context seen = Context.none();
            for (String id : NODES) {
                seen = cluster.text(id).put("k", "by " + id, seen).context();
                cluster.text(id).get("k");
            }
            cluster.text("a").delete("k", seen, Option.w(3));
            cluster.time.run(Duration.ofMinutes(7));

            loseAnswers(cluster);
            missWrite(cluster, cluster.preferenceList("k").get(1));
            becomeUnresponsive(cluster, cluster.preferenceList("k").get(2));
            replaceDisk(cluster, cluster.preferenceList("k").get(1));

            Map<String, Long> all = new TreeMap<>();
            for (String id : NODES) {
                Map<String, Long> counted = counted(cluster.node(id).stats());
                assertThat(counted).as("counted and told by " + id).isEqualTo(told(id));
                counted.forEach((thing, count) -> all.merge(thing, count, Long::sum));
            }
            assertThat(all.values()).as("the story has all of them: " + all).allMatch(count -> count > 0);
        }
    }

    private void listen(TestCluster cluster, String id) {
        List<NodeEvent> events = new ArrayList<>();
        told.put(id, events);
        cluster.node(id).listen(events::add);
    }

    /**
     * No coordinator's answer arrives. The node coordinates the write itself, after a read, as the write may already be
     * stored.
     */
    private static void loseAnswers(TestCluster cluster) {
        cluster.network.forget();
        cluster.network.lose(message -> message.is(CoordinatePutResponse.class));
        cluster.text(cluster.preferenceList("k").get(3)).put("k", "once", Context.none());
        assertThat(cluster.network.sent(GetReplicaRequest.class)).isNotEmpty();
        cluster.network.heal();
        cluster.time.run(MINUTE);
    }

    /** A primary misses a write, and gets it from the next read. */
    private static void missWrite(TestCluster cluster, String primary) {
        String asked = cluster.preferenceList("k").get(0);
        cluster.network.lose(
                message -> message.is(PutReplicaRequest.class) && message.to().equals(primary));
        cluster.text(asked).put("k", "once more", Context.none(), Option.w(2));
        cluster.network.heal();
        cluster.text(asked).get("k", Option.askAll());
        cluster.time.run(MINUTE);
    }

    /** A primary answers only heartbeats: it is suspected, and a read that needs its answer fails. */
    private static void becomeUnresponsive(TestCluster cluster, String primary) {
        String asked = cluster.preferenceList("k").get(0);
        cluster.network.lose(message ->
                message.from().equals(primary) && !message.is(HeartbeatResponse.class) && !message.is(Heartbeat.class));
        cluster.text(asked).put("k", "again", Context.none(), Option.w(2));
        assertThatThrownBy(() -> cluster.text(asked).get("k", Option.pr(3))).isInstanceOf(QuorumException.class);
        cluster.time.run(MINUTE);
        cluster.network.heal();
        cluster.time.run(MINUTE);
    }

    /** The node copies its data from the others. */
    private void replaceDisk(TestCluster cluster, String id) {
        cluster.restartEmpty(id);
        listen(cluster, id);
        cluster.link();
        cluster.time.run(MINUTE);
    }

    private static Map<String, Long> counted(Stats stats) {
        Map<String, Long> counted = new TreeMap<>();
        counted.put("reads", stats.reads());
        counted.put("writes", stats.writes());
        counted.put("failures", stats.failures());
        counted.put("read repairs", stats.repairs());
        counted.put("hints delivered", stats.handedOver());
        counted.put("tombstones removed", stats.purged());
        counted.put("keys repaired by comparisons", stats.exchanges().repaired());
        counted.put("suspicions", stats.suspicions());
        return counted;
    }

    private Map<String, Long> told(String id) {
        Map<String, Long> counts = new TreeMap<>();
        counts.put("reads", count(id, RequestDone.class, done -> done.ok() && done.operation() == Operation.GET));
        counts.put("writes", count(id, RequestDone.class, done -> done.ok() && done.operation() != Operation.GET));
        counts.put("failures", count(id, RequestDone.class, done -> !done.ok()));
        counts.put(
                "read repairs",
                all(id, RequestDone.class).stream()
                        .flatMap(done -> done.trace().messages().stream())
                        .filter(message -> message.kind() == Trace.Kind.REPAIR)
                        .count());
        counts.put("hints delivered", count(id, HintDelivered.class, hint -> true));
        counts.put("tombstones removed", count(id, TombstoneRemoved.class, tombstone -> true));
        counts.put(
                "keys repaired by comparisons",
                all(id, ReplicasCompared.class).stream()
                        .mapToLong(ReplicasCompared::keysDiffering)
                        .sum());
        counts.put(
                "suspicions",
                count(id, MemberChanged.class, member -> member.from() == State.UP && member.to() == State.SUSPECTED));
        return counts;
    }

    private <E> long count(String id, Class<E> type, Predicate<E> which) {
        return all(id, type).stream().filter(which).count();
    }

    private <E> List<E> all(String id, Class<E> type) {
        return told.get(id).stream().filter(type::isInstance).map(type::cast).toList();
    }
}
