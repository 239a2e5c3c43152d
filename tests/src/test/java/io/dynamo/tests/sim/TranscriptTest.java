package io.dynamo.tests.sim;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.testsupport.Golden;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Compares scenarios of whole clusters with the texts in {@code src/test/resources/golden/transcripts}, which also
 * serve as documentation. {@code -Dgolden.write=true} rewrites them; review the difference.
 */
class TranscriptTest {

    private static final String KEY = "cart";

    private final Transcript story = new Transcript(5);
    // The key's replicas in the order of its preference list, and a node outside it.
    private final String first = story.primaries(KEY).get(0);
    private final String second = story.primaries(KEY).get(1);
    private final String third = story.primaries(KEY).get(2);
    private final String outsider = story.cluster.ids().stream()
            .filter(id -> !story.primaries(KEY).contains(id))
            .findFirst()
            .orElseThrow();

    @Test
    void put() {
        story.narrate(
                "The coordinator is in the key's preference list. It stores the put, sends it to both other replicas, and waits for W = 2.");
        story.put(first, KEY, "book", Context.none());
        story.narrate("A get reads R = 2 replicas: the coordinator and one other.");
        story.get(first, KEY);
        isAsWritten("put");
    }

    @Test
    void forwardedPut() {
        story.narrate("A node outside the preference list forwards a put to a coordinator in the list.");
        story.put(outsider, KEY, "book", Context.none());
        story.narrate("Any node may coordinate a get.");
        story.get(outsider, KEY);
        isAsWritten("forwarded-put");
    }

    @Test
    void concurrentPuts() {
        Context seen = story.put(first, KEY, "book", Context.none());
        story.narrate("Two clients have read the book and write through the same node, without knowing of each other.");
        story.put(first, KEY, "book+pen", seen);
        story.put(first, KEY, "book+ink", seen);
        story.narrate("A get returns both siblings, and a context that covers both.");
        Context both = story.get(second, KEY);
        story.narrate("A put with this context replaces both.");
        story.put(second, KEY, "book+pen+ink", both);
        story.get(third, KEY);
        isAsWritten("concurrent-puts");
    }

    @Test
    void chainedPuts() {
        Context one = story.put(first, KEY, "one", Context.none());
        story.narrate("Another client writes without a context.");
        story.put(second, KEY, "other", Context.none());
        story.narrate(
                "The first client continues with the context of its own put, which covers only that put: the other value survives.");
        Context two = story.put(first, KEY, "two", one);
        story.put(first, KEY, "three", two);
        story.get(third, KEY);
        isAsWritten("chained-puts");
    }

    @Test
    void deleteAndOldContext() {
        Context seen = story.put(first, KEY, "book", Context.none());
        story.narrate("A delete stores a tombstone, so that the book cannot come back.");
        story.delete(second, KEY, seen);
        story.get(third, KEY);
        story.narrate("A put with the old context covers the book but not the delete, so both are siblings.");
        story.put(first, KEY, "pen", seen);
        story.get(third, KEY);
        isAsWritten("delete-and-old-context");
    }

    @Test
    void readRepair() {
        story.narrate("Writes to " + third + " are lost. W = 2 is reached without it.");
        story.lose((route, message) -> route.endsWith(third) && message instanceof PutReplicaRequest);
        story.put(first, KEY, "book", Context.none());
        story.cluster.run(Duration.ofSeconds(2));
        story.narrate("The network works again. A read of all three replicas finds the difference and repairs it.");
        story.lose((route, message) -> false);
        story.get(first, KEY, Option.askAll());
        story.narrate("The next read finds them equal.");
        story.get(first, KEY, Option.askAll());
        isAsWritten("read-repair");
    }

    @Test
    void equalReplicas() {
        story.put(first, KEY, "book", Context.none());
        story.narrate("Equal replicas need only one request and one response.");
        story.compare(first, KEY);
        isAsWritten("equal-replicas");
    }

    @Test
    void missedWrite() {
        story.narrate("Writes to " + third + " are lost, and no read repairs the key.");
        story.lose((route, message) -> route.endsWith(third) && message instanceof PutReplicaRequest);
        story.put(first, KEY, "book", Context.none());
        story.narrate(first + " restarts and loses its list of missed writes.");
        forgets(first);
        story.lose((route, message) -> false);
        story.narrate("The replicas compare their Merkle trees down to the key, and send the missing version.");
        story.compare(first, KEY);
        story.narrate("The next comparison finds no difference.");
        story.compare(first, KEY);
        isAsWritten("missed-write");
    }

    @Test
    void bothBehind() {
        story.narrate("Two replicas each store a write that the other misses.");
        story.lose((route, message) -> message instanceof PutReplicaRequest
                && (route.equals(first + " -> " + third) || route.equals(third + " -> " + first)));
        story.put(first, KEY, "book", Context.none());
        story.put(third, KEY, "pen", Context.none());
        story.narrate("Both restart and lose their lists of missed writes.");
        forgets(first);
        forgets(third);
        story.lose((route, message) -> false);
        story.narrate("Each lacks a version; in the end both have the two siblings.");
        story.compare(first, KEY);
        story.compare(third, KEY);
        isAsWritten("both-behind");
    }

    @Test
    void missedWriteIsSent() {
        story.narrate("Two writes to " + third + " are lost. No fallback is available, so " + first
                + " remembers the missed writes.");
        story.lose((route, message) -> route.endsWith(third) && message instanceof PutReplicaRequest);
        Context seen = story.put(first, KEY, "book", Context.none());
        story.put(first, KEY, "book+pen", seen);
        story.cluster.run(Duration.ofSeconds(2));
        story.narrate("The network works again. " + first + " sends the current record once, for both writes.");
        story.lose((route, message) -> false);
        story.cluster.run(Duration.ofSeconds(10));
        story.get(third, KEY, Option.r(1));
        isAsWritten("missed-write-is-sent");
    }

    /** Missed writes are kept in memory only. */
    private void forgets(String id) {
        story.cluster.crash(id);
        story.cluster.restart(id);
        story.cluster.settle();
        story.cluster.run(Duration.ofSeconds(6));
    }

    @Test
    void lostReplyAndRetry() {
        story.narrate("The coordinator's first response is lost. The request is repeated, but executed only once.");
        int[] answers = {0};
        story.lose((route, message) -> message instanceof CoordinatePutResponse && answers[0]++ < 1);
        story.put(outsider, KEY, "book", Context.none());
        story.get(outsider, KEY);
        isAsWritten("lost-reply-and-retry");
    }

    @Test
    void secondCoordinator() {
        story.narrate(
                "The first coordinator's responses are lost. The second one is told of the earlier attempt, finds the write, and does not repeat it.");
        story.lose((route, message) -> message instanceof CoordinatePutResponse && !route.startsWith(second));
        story.put(outsider, KEY, "book", Context.none(), Option.timeout(Duration.ofSeconds(2)));
        story.lose((route, message) -> false);
        story.get(outsider, KEY);
        isAsWritten("second-coordinator");
    }

    @Test
    void tooFewAcknowledgements() {
        story.narrate(
                "Both other replicas store the write, but their acknowledgements are lost: the outcome is unknown.");
        story.lose((route, message) -> message instanceof PutReplicaResponse);
        story.put(first, KEY, "book", Context.none());
        story.narrate("It was applied.");
        story.lose((route, message) -> false);
        story.get(second, KEY);
        isAsWritten("too-few-acknowledgements");
    }

    @Test
    void isolatedNode() {
        Context seen = story.put(first, KEY, "book", Context.none());
        story.narrate(first + " is cut off. Once it notices, it refuses writes without applying them.");
        story.cluster.isolate(first);
        story.cluster.run(Duration.ofSeconds(6));
        story.put(first, KEY, "book+pen", seen);
        story.narrate("The others continue.");
        story.put(second, KEY, "book+ink", seen);
        story.narrate("The links work again. One read of all replicas updates the stale one.");
        story.cluster.reconnectAll();
        story.cluster.run(Duration.ofSeconds(6));
        story.get(first, KEY, Option.askAll());
        isAsWritten("isolated-node");
    }

    @Test
    void powerCut() {
        story.put(first, KEY, "book", Context.none());
        story.narrate("All nodes lose power at once, and restart.");
        story.cluster.ids().forEach(story.cluster::crash);
        story.cluster.ids().forEach(story.cluster::restart);
        story.cluster.settle();
        story.cluster.run(Duration.ofSeconds(4));
        story.get(third, KEY);
        isAsWritten("power-cut");
    }

    @Test
    void pausedReplica() {
        story.put(first, KEY, "book", Context.none());
        story.get(first, KEY);
        story.narrate(second + ", which answers faster than " + third
                + ", is paused. It is read first, and another replica after the hedge delay.");
        story.cluster.pause(second, Duration.ofMillis(2_500));
        story.get(first, KEY);
        isAsWritten("paused-replica");
    }

    @Test
    void suspectedReplica() {
        story.put(first, KEY, "book", Context.none());
        story.get(first, KEY);
        story.narrate(second + " answers only heartbeats. The first read waits for it, then reads another replica.");
        story.lose((route, message) -> route.startsWith(second) && !(message instanceof HeartbeatResponse));
        story.get(first, KEY);
        story.cluster.run(Duration.ofMillis(700));
        story.narrate(
                first + " gets no answer to a probe, and suspects it: it is now read last. Other nodes are not told.");
        story.view(first, second);
        story.view(third, second);
        story.get(first, KEY);
        story.narrate("It is still read if it is needed.");
        story.get(first, KEY, Option.r(3), Option.timeout(Duration.ofMillis(100)));
        story.narrate("The network works again, and the next probe succeeds.");
        story.lose((route, message) -> false);
        story.cluster.run(Duration.ofSeconds(2));
        story.view(first, second);
        story.get(first, KEY);
        isAsWritten("suspected-replica");
    }

    @Test
    void storageThatRolledBack() {
        story.cluster.machine(third).disk.markRollbackPoint();
        story.put(first, KEY, "book", Context.none(), Option.w(3));
        story.narrate(
                third
                        + " crashes and restarts with an older state of its disk. Its storage engine detects this, so it does not answer that the book is missing.");
        story.lose((route, message) -> message instanceof CompareTreesRequest);
        story.silently(() -> {
            story.cluster.rollBackDisk(third);
            story.cluster.restart(third);
            story.cluster.settle();
            story.cluster.run(Duration.ofSeconds(1));
        });
        story.lacks(third);
        story.get(second, KEY, Option.askAll());
        story.narrate("It compares its partitions with all other replicas.");
        story.lose((route, message) -> false);
        story.silently(() -> story.cluster.run(Duration.ofSeconds(20)));
        story.lacks(third);
        story.get(third, KEY, Option.r(1));
        isAsWritten("storage-that-went-back");
    }

    @Test
    void wipedNode() {
        Context seen = story.put(first, KEY, "book", Context.none());
        story.narrate(third + " restarts with an empty disk. The others accept it once its previous incarnation"
                + " has surely ended.");
        story.lose((route, message) -> message instanceof CompareTreesRequest);
        story.silently(() -> {
            story.cluster.wipe(third);
            story.cluster.restart(third);
            story.cluster.settle();
            story.cluster.run(Duration.ofSeconds(1));
        });
        story.lacks(third);
        story.narrate("It accepts writes.");
        story.put(first, KEY, "book+pen", seen, Option.w(3));
        story.narrate(
                "It refuses reads, because it cannot know whether a key is missing. Other replicas are read instead.");
        story.get(first, KEY, Option.r(3));
        story.get(third, KEY);
        story.narrate("It compares its partitions with all other replicas, one after the other.");
        story.lose((route, message) -> false);
        story.silently(() -> story.cluster.run(Duration.ofSeconds(20)));
        story.lacks(third);
        story.get(third, KEY, Option.r(1));
        isAsWritten("wiped-node");
    }

    @Test
    void fallback() {
        Context seen = story.put(first, KEY, "book", Context.none());
        story.narrate(third + " is down. A fallback stores the write with a hint, and its acknowledgement counts.");
        story.cluster.crash(third);
        story.cluster.run(Duration.ofSeconds(6));
        story.put(first, KEY, "book+pen", seen, Option.w(3));
        story.narrate(third + " comes back, and the fallback delivers the hint.");
        story.cluster.restart(third);
        story.cluster.settle();
        story.cluster.run(Duration.ofSeconds(6));
        story.get(third, KEY, Option.r(1));
        isAsWritten("fallback");
    }

    @Test
    void allPrimariesDown() {
        story.narrate("All replicas of the key are down. The remaining nodes are fallbacks and store the write.");
        List.of(first, second, third).forEach(story.cluster::crash);
        story.cluster.run(Duration.ofSeconds(6));
        story.put(outsider, KEY, "book", Context.none());
        story.get(outsider, KEY, Option.pr(0));
        story.narrate("Reads that require a primary replica, as they do by default, fail.");
        story.get(outsider, KEY);
        story.narrate("The replicas come back and get the hints.");
        List.of(first, second, third).forEach(story.cluster::restart);
        story.cluster.settle();
        story.cluster.run(Duration.ofSeconds(6));
        story.get(second, KEY, Option.pr(2));
        isAsWritten("all-primaries-down");
    }

    @Test
    void latePrimaryAndItsFallback() {
        List<String> others = story.cluster.ids().stream()
                .filter(id -> !story.primaries(KEY).contains(id))
                .toList();
        story.narrate(
                "W = 3. Writes to " + third + " are lost, and so is the first acknowledgement of " + second + ".");
        story.narrate("After a quarter of the timeout, the fallback " + others.get(0) + " stores a hint for both.");
        story.narrate(second + " acknowledges after all, so " + others.get(0) + " counts only for " + third + ".");
        int[] answers = {0};
        story.lose((route, message) -> route.endsWith("> " + third)
                || route.endsWith("> " + others.get(1))
                || message instanceof PutReplicaResponse && route.startsWith(second) && answers[0]++ < 1);
        story.put(first, KEY, "book", Context.none(), Option.w(3));
        isAsWritten("late-primary-and-its-fallback");
    }

    private void isAsWritten(String name) {
        String text = "# The replicas of " + KEY + " are " + String.join(", ", List.of(first, second, third)) + ".\n"
                + story.text();
        Golden.check("transcripts/" + name, text);
    }
}
