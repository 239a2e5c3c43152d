package io.dynamo.tests.sim;

import io.dynamo.api.Outcome;
import io.dynamo.api.WriteId;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse.Failure;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Fate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Checks that a write is not executed twice without need (traps T31). A client or a node may retry a write at another
 * coordinator. That coordinator must learn that it is a retry, and must read the key before it creates a version.
 * Clients cannot see a violation, because two versions of one write look like one to them.
 */
final class CoordinationChecker {

    // The coordinators of each write, in the order of the requests.
    private final Map<WriteId, List<Asked>> byWrite = new TreeMap<>();
    private final Map<String, List<Asked>> byNode = new TreeMap<>();
    // The writes of each forwarded request, to find those that a response belongs to.
    private final Map<String, List<WriteId>> forwards = new TreeMap<>();
    // Requests that did not mention an earlier attempt; their frames may still arrive late.
    private final Set<String> unwarned = new TreeSet<>();
    // Nodes that have refused a request. They may still accept a copy of it that is under way, and read for that.
    private final Map<String, Asked> refused = new TreeMap<>();
    private final Predicate<String> mustLook;

    /**
     * @param mustLook whether a node has other replicas to read and links to them
     */
    CoordinationChecker(Predicate<String> mustLook) {
        this.mustLook = mustLook;
    }

    /** A coordinator of a write. */
    private static final class Asked {
        final String node;
        final String key;
        // Another node had executed the write before this one was asked.
        final boolean isLate;
        boolean isWarned;
        // It had links to other replicas, and they were not interrupted since.
        boolean canLook;
        boolean hasLooked;
        boolean hasExecuted;
        boolean hasExecutedUnwarned;

        Asked(String node, String key, boolean isLate) {
            this.node = node;
            this.key = key;
            this.isLate = isLate;
        }
    }

    /** Records that a node forwards a write to another, alone or as the next one of a batch. */
    void forwarded(String from, String to, long requestId, CoordinatePutRequest request, String key) {
        // A request may be forwarded to several nodes, one after the other.
        List<WriteId> ids = forwards.computeIfAbsent(from + "/" + requestId + "/" + to, _ -> new ArrayList<>(1));
        if (!ids.contains(request.write().id())) {
            ids.add(request.write().id());
        }
        Asked asked = find(request.write().id(), to, key);
        if (request.write().attempt() == Attempt.RETRY_ELSEWHERE) {
            asked.isWarned = true;
        } else {
            unwarned.add(request.write().id() + "/" + to);
        }
    }

    /** Records the response. A node that refused does not count as an earlier coordinator. */
    void answered(String from, String to, long requestId, CoordinatePutResponse response) {
        boolean isRefusal = response.failure() != Failure.NONE && response.outcome() == Outcome.NOT_APPLIED;
        answered(from, to, requestId, List.of(isRefusal ? Fate.NOT_APPLIED : Fate.UNKNOWN));
    }

    /** Records the fate of each write of a request. */
    void answered(String from, String to, long requestId, List<Fate> fates) {
        List<WriteId> ids = forwards.getOrDefault(to + "/" + requestId + "/" + from, List.of());
        for (int i = 0; i < ids.size(); i++) {
            if (fates.get(i) == Fate.NOT_APPLIED) {
                refused(from, ids.get(i));
            }
        }
    }

    private void refused(String node, WriteId id) {
        List<Asked> all = byWrite.getOrDefault(id, new ArrayList<>());
        for (Asked asked : List.copyOf(all)) {
            if (asked.node.equals(node) && !asked.hasExecuted) {
                all.remove(asked);
                asked.hasLooked = false;
                refused.put(id + "/" + node, asked);
            }
        }
    }

    /** Records that a client sends a write with its id, so the node expects an earlier attempt. */
    void retried(String node, WriteId id, String key) {
        find(id, node, key).isWarned = true;
    }

    /** Records that a node reads a key from another replica. */
    void looked(String node, String key) {
        for (Asked asked : byNode.getOrDefault(node, List.of())) {
            asked.hasLooked |= asked.key.equals(key);
        }
    }

    /** Records a heartbeat: the node may have lost its links before. */
    void heartbeat(String node) {
        byNode.getOrDefault(node, List.of()).forEach(asked -> asked.canLook = false);
    }

    /** Records that a node created a version of a write; returns the violation, or an empty text. */
    String executed(String node, WriteId id, String key) {
        List<Asked> all = byWrite.getOrDefault(id, List.of());
        boolean wasAsked = all.stream().anyMatch(asked -> asked.node.equals(node));
        Asked executor = find(id, node, key);
        // A node that received no request serves its own client, which sends the write id if it retries.
        executor.isWarned |= !wasAsked;
        executor.hasExecuted = true;
        executor.hasExecutedUnwarned |= !executor.isWarned;
        boolean isWarned = wasAsked && !unwarned.contains(id + "/" + node);
        if (isWarned && !executor.hasLooked && executor.canLook && mustLook.test(node)) {
            return node + " was warned that write " + id
                    + " may have been executed elsewhere, and executed it without reading first";
        }
        return byTwo(id);
    }

    private String byTwo(WriteId id) {
        Asked earlier = null;
        for (Asked one : byWrite.getOrDefault(id, List.of())) {
            if (earlier != null && one.hasExecutedUnwarned && (one.isLate || earlier.hasExecutedUnwarned)) {
                return one.node + " executed write " + id + " without a warning about " + earlier.node
                        + ", which had been asked before and executed it, too";
            }
            // A node that refused at first and was asked again later knew of the earlier attempt.
            earlier = one.hasExecuted && (earlier == null || one.hasExecutedUnwarned) ? one : earlier;
        }
        return "";
    }

    private Asked find(WriteId id, String node, String key) {
        List<Asked> all = byWrite.computeIfAbsent(id, ignored -> new ArrayList<>(1));
        for (Asked one : all) {
            if (one.node.equals(node)) {
                return one;
            }
        }
        Asked one = new Asked(node, key, all.stream().anyMatch(other -> other.hasExecuted));
        one.canLook = mustLook.test(node);
        Asked earlier = refused.remove(id + "/" + node);
        one.hasLooked = earlier != null && earlier.hasLooked;
        all.add(one);
        byNode.computeIfAbsent(node, ignored -> new ArrayList<>()).add(one);
        return one;
    }
}
