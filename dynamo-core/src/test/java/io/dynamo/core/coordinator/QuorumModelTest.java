package io.dynamo.core.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.core.coordinator.Quorum.Kind;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.testsupport.Tier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares {@link Quorum} with a model that searches all sets of replicas. The nodes 0 to N - 1 are the primaries. Node
 * N is a fallback for primary 0, and takes that one's place if the ring changes.
 *
 * <p>The test tries every order of the events, and compares after each event for every R or W, with and without PR or
 * PW. The primaries from 1 on are interchangeable, so they answer in their order.
 */
class QuorumModelTest {
    private enum Type {
        ANSWERS,
        REFUSES,
        LOSES_DATA,
        RING_CHANGES
    }

    private record Event(Type type, int node) {}

    @ParameterizedTest
    @CsvSource({"READ, 1", "READ, 2", "READ, 3", "WRITE, 1", "WRITE, 2", "WRITE, 3"})
    void smallQuorums_agreeWithTheModel(Kind kind, int n) {
        assertThat(explore(kind, n, new ArrayList<>())).isGreaterThan(100);
    }

    @Tag("deep")
    @Tag("nightly")
    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE"})
    void largeQuorums_agreeWithTheModel(Kind kind) {
        assertThat(explore(kind, Tier.size(4, 5), new ArrayList<>())).isGreaterThan(10_000);
    }

    /** Checks a history and all its continuations, and returns their number. */
    private static long explore(Kind kind, int n, List<Event> history) {
        compare(kind, n, history);
        long count = 1;
        for (Event next : possibleEvents(n, history)) {
            history.add(next);
            count += explore(kind, n, history);
            history.remove(history.size() - 1);
        }
        return count;
    }

    /** A history has at most one ring change and one loss of data. */
    private static List<Event> possibleEvents(int n, List<Event> history) {
        List<Event> events = new ArrayList<>();
        boolean hasLoss = history.stream().anyMatch(event -> event.type == Type.LOSES_DATA);
        for (int node = 0; node <= n; node++) {
            if (!hasReplied(history, node) && (node <= 1 || node == n || hasReplied(history, node - 1))) {
                events.add(new Event(Type.ANSWERS, node));
                events.add(new Event(Type.REFUSES, node));
            } else if (!hasLoss && history.contains(new Event(Type.ANSWERS, node))) {
                events.add(new Event(Type.LOSES_DATA, node));
            }
        }
        if (!history.contains(new Event(Type.RING_CHANGES, n))) {
            events.add(new Event(Type.RING_CHANGES, n));
        }
        return events;
    }

    private static boolean hasReplied(List<Event> history, int node) {
        return history.contains(new Event(Type.ANSWERS, node)) || history.contains(new Event(Type.REFUSES, node));
    }

    private static void compare(Kind kind, int n, List<Event> history) {
        for (int required = 1; required <= n; required++) {
            for (int primaries : List.of(0, required)) {
                boolean expected = modelIsMet(kind, n, history, required, primaries);
                if (play(kind, n, history, required, primaries).isMet() != expected) {
                    throw new AssertionError(kind + " of " + required + " with " + primaries + " primaries: " + history
                            + " must " + (expected ? "" : "not ") + "meet it");
                }
            }
        }
    }

    private static Quorum play(Kind kind, int n, List<Event> history, int required, int primaries) {
        FakePeer[] nodes = IntStream.rangeClosed(0, n)
                .mapToObj(node -> new FakePeer(String.valueOf(node), /* isSelf= */ false))
                .toArray(FakePeer[]::new);
        RoutingTable[] routing = {new FakeRoutingTable(1, n, nodes)};
        Quorum quorum = new Quorum(kind, () -> routing[0], "s", 0, required, primaries);
        for (Event event : history) {
            if (event.type == Type.RING_CHANGES) {
                Peer[] swapped = nodes.clone();
                swapped[0] = nodes[n];
                swapped[n] = nodes[0];
                routing[0] = new FakeRoutingTable(2, n, swapped);
                assertThat(quorum.refreshRouting()).isTrue();
            } else if (event.type == Type.LOSES_DATA) {
                nodes[event.node].dataGeneration++;
            } else {
                boolean isPrimary = quorum.isPrimary(nodes[event.node]);
                ReplicaCall call = quorum.add(nodes[event.node], isPrimary);
                call.hintFor = isPrimary ? List.of() : List.of(String.valueOf(n - event.node));
                Status ok = kind == Kind.READ ? Status.VALUE : isPrimary ? Status.ACKNOWLEDGED : Status.HINTED;
                call.close(event.type == Type.ANSWERS ? ok : Status.FAILED, "", 0);
            }
        }
        return quorum;
    }

    /**
     * A quorum is met if, in the first ring and in the current one, some set of the answers is large enough and has
     * enough primaries. Each acknowledgement of a write must stand for another primary, and its copy must still exist.
     */
    private static boolean modelIsMet(Kind kind, int n, List<Event> history, int required, int primaries) {
        int change = history.indexOf(new Event(Type.RING_CHANGES, n));
        for (int firstPrimary : change < 0 ? List.of(0) : List.of(0, n)) {
            boolean isMet = false;
            for (int set = 0; set < 1 << (n + 1) && !isMet; set++) {
                Set<Integer> represented = new HashSet<>();
                int fromPrimaries = 0;
                for (int node = 0; node <= n; node++) {
                    int answered = history.indexOf(new Event(Type.ANSWERS, node));
                    boolean isLost = kind == Kind.WRITE && history.contains(new Event(Type.LOSES_DATA, node));
                    if ((set >> node & 1) == 0 || answered < 0 || isLost) {
                        continue;
                    }
                    boolean isSwapped = node == 0 || node == n;
                    boolean answeredAsPrimary = !isSwapped || (node == n) == (change >= 0 && change < answered);
                    boolean isPrimary = answeredAsPrimary && (!isSwapped || node == firstPrimary);
                    fromPrimaries += isPrimary ? 1 : 0;
                    if (isPrimary || kind == Kind.READ) {
                        represented.add(node);
                    } else if (!answeredAsPrimary && n - node == firstPrimary) {
                        represented.add(firstPrimary); // by its hint
                    }
                }
                isMet = represented.size() >= required && fromPrimaries >= primaries;
            }
            if (!isMet) {
                return false;
            }
        }
        return true;
    }
}
