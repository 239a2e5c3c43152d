package io.dynamo.tests.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Records what the clients of one test run saw: their writes and reads, the final value of each key, and the copies
 * that faults destroyed. Each write has a number.
 */
public final class History {

    /** The time in which all nodes learn who holds a write for handoff: a heartbeat round and its trip (ADR 0076). */
    static final long REPORT_NANOS = 300_000_000;

    /** Counts the exemptions that the checkers of this history apply. */
    public final Exemptions exemptions = new Exemptions();

    final List<WriteEvent> writes = new ArrayList<>();
    final Set<Integer> restoredAfterPurge = new TreeSet<>();
    final List<ReadEvent> reads = new ArrayList<>();
    final Set<ReadEvent> reachingAllNodes =
            new TreeSet<>(Comparator.comparing(ReadEvent::client).thenComparingLong(ReadEvent::beganNanos));
    final Map<String, ReadEvent> finals = new TreeMap<>();
    /** Writes that two coordinators executed, each with the later writes whose clients had seen its retry. */
    final Map<Integer, SortedSet<Integer>> executedTwice = new TreeMap<>();

    private final Map<Integer, String> firstCoordinators = new TreeMap<>();
    private final List<Destruction> destructions = new ArrayList<>();
    private final Set<Integer> withoutCopy = new TreeSet<>();
    private final List<Absence> absences = new ArrayList<>();
    private final List<Timeline.Line> happenings = new ArrayList<>();
    private final TreeMap<String, Rules> rules = new TreeMap<>();
    public long skewNanosMax = Long.MAX_VALUE;

    /**
     * The quorum settings and guarantees of a key's store.
     *
     * @param n the number of replicas
     * @param r the responses that a read needs
     * @param w the acknowledgements that a write needs
     * @param lastWriteOnly whether concurrent writes may be dropped
     * @param primaries the replicas of the key
     */
    public record Rules(int n, int r, int w, boolean lastWriteOnly, List<String> primaries) {}

    /** The loss of acknowledged copies on one node. */
    private record Destruction(String node, long nanos) {}

    /** The time during which a node had no copies, until the other replicas restored them. */
    private record Absence(String node, long fromNanos, long toNanos) {

        boolean isAt(long nanos) {
            return fromNanos <= nanos && nanos < toNanos;
        }
    }

    /** Sets the guarantees of a key. Must be called before the history is checked. */
    public void promise(String key, Rules promise) {
        rules.put(key, promise);
    }

    /**
     * Declares that wall clocks agree, so that the order of writes decides where the last write wins.
     *
     * @param nanos the largest difference between two clocks
     */
    public void clocksDifferBy(long nanos) {
        skewNanosMax = nanos;
    }

    /**
     * Adds a write that a client begins.
     *
     * @param seen the writes that its causal context covers
     * @return the event; its outcomes are added to it
     */
    public WriteEvent begin(String key, boolean isDelete, String client, long nowNanos, SortedSet<Integer> seen) {
        WriteEvent write = new WriteEvent(writes.size(), key, isDelete, client, nowNanos, seen);
        writes.add(write);
        return write;
    }

    /** Adds a finished read. */
    public void read(ReadEvent read) {
        reads.add(read);
    }

    /** Records that every node was healthy and connected to the coordinator of the read that was added last. */
    public void lastReadReachedAllNodes() {
        reachingAllNodes.add(reads.get(reads.size() - 1));
    }

    /**
     * Sets the final value of a key, read after the cluster has converged.
     *
     * @param end the last read
     */
    public void end(ReadEvent end) {
        finals.put(end.key(), end);
    }

    /**
     * Records that two coordinators executed a write, because they could not hear each other.
     *
     * @param first the coordinator of the first attempt
     * @param coveringRetry the writes whose contexts cover the version of the second coordinator
     */
    public void executedTwice(int number, String first, SortedSet<Integer> coveringRetry) {
        executedTwice.put(number, coveringRetry);
        firstCoordinators.put(number, first);
    }

    /** Returns whether a write was executed twice, and the only disk that stored its first write id was lost since. */
    boolean hasLostWriteId(int number) {
        String first = firstCoordinators.get(number);
        if (first == null) {
            return false;
        }
        long beganNanos = writes.get(number).beganNanos;
        return isDestroyedSince(first, beganNanos)
                || absences.stream().anyMatch(one -> one.node().equals(first) && one.fromNanos() >= beganNanos);
    }

    /** Records that a node lost copies that it had acknowledged, by a wiped disk or by a power cut before a sync. */
    public void destroyed(String node, long nanos) {
        destructions.add(new Destruction(node, nanos));
    }

    /** Records that a fault left no copy of a write on any disk. */
    public void lostEveryCopy(WriteEvent write) {
        withoutCopy.add(write.number);
    }

    /** Records that a value was purged, but is on a snapshot that the operator has accepted. */
    public void restoredAfterPurge(WriteEvent write) {
        restoredAfterPurge.add(write.number);
    }

    /** Records that a node lost all its copies. It answers no reads until they are restored. */
    public void wiped(String node, long nanos) {
        restored(node, nanos);
        absences.add(new Absence(node, nanos, Long.MAX_VALUE));
    }

    /** Records that a wiped node has copied all data back from the other replicas. */
    public void restored(String node, long nanos) {
        absences.replaceAll(absence -> absence.node().equals(node) && absence.isAt(nanos)
                ? new Absence(node, absence.fromNanos(), nanos)
                : absence);
    }

    /**
     * Adds a fault or another event of the cluster to the timeline.
     *
     * @param what the event in words
     */
    public void happened(long nanos, String what) {
        happenings.add(new Timeline.Line(nanos, what));
    }

    /**
     * Returns all writes so far.
     *
     * @return the writes, by number
     */
    public List<WriteEvent> writes() {
        return writes;
    }

    /**
     * Returns the replicas of a key.
     *
     * @return their node ids
     */
    public List<String> primaries(String key) {
        return rules(key).primaries();
    }

    /**
     * Counts the nodes that lost copies since a write began, including those that restored them. Each may have
     * acknowledged the write as a fallback.
     */
    public int destroyedSince(long nanos) {
        SortedSet<String> lost = destroyedNodes(nanos);
        for (Absence absence : absences) {
            if (absence.fromNanos() >= nanos) {
                lost.add(absence.node());
            }
        }
        return lost.size();
    }

    /**
     * Returns whether a node has lost copies for good since a write began.
     *
     * @return false if it still has every copy that it acknowledged since
     */
    public boolean isDestroyedSince(String node, long nanos) {
        return destroyedNodes(nanos).contains(node);
    }

    private SortedSet<String> destroyedNodes(long sinceNanos) {
        SortedSet<String> lost = new TreeSet<>();
        for (Destruction destruction : destructions) {
            if (destruction.nanos() >= sinceNanos) {
                lost.add(destruction.node());
            }
        }
        return lost;
    }

    /**
     * Returns whether losing a write is a violation: a copy of it survived every fault, or fewer than W nodes lost data. A wiped
     * primary restores its copies from the other primaries, unless all were wiped at once. Copies on fallbacks are not restored.
     */
    boolean mustSurvive(WriteEvent write) {
        if (!withoutCopy.contains(write.number)) {
            return true;
        }
        Rules promise = rules(write.key);
        return primaryCopies(write) < promise.w()
                ? destroyedSince(write.beganNanos) < promise.w()
                : destroyedNodes(write.beganNanos).size() + mostAbsentAtOnce(write, Long.MAX_VALUE) < promise.w();
    }

    /** Returns a write and all writes that it has seen, directly or indirectly. */
    public Set<Integer> pastOf(int number) {
        TreeSet<Integer> all = new TreeSet<>();
        Deque<Integer> open = new ArrayDeque<>(List.of(number));
        while (!open.isEmpty()) {
            int next = open.pop();
            if (next >= 0 && next < writes.size() && all.add(next)) {
                open.addAll(writes.get(next).seen);
            }
        }
        return all;
    }

    /** Counts the primaries that had stored the write when its client got the acknowledgement. */
    int primaryCopies(WriteEvent write) {
        int count = 0;
        for (String primary : rules(write.key).primaries()) {
            count += write.acknowledgers().contains(primary) ? 1 : 0;
        }
        return count;
    }

    /**
     * Returns the largest number of the key's primaries that were without copies at the same time, after the write began.
     */
    int mostAbsentAtOnce(WriteEvent write, long toNanos) {
        int most = 0;
        for (Absence instant : absences) {
            TreeSet<String> absent = new TreeSet<>();
            for (Absence other : absences) {
                if (other.fromNanos() >= write.beganNanos
                        && other.fromNanos() <= toNanos
                        && other.isAt(instant.fromNanos())
                        && primaries(write.key).contains(other.node())) {
                    absent.add(other.node());
                }
            }
            most = Math.max(most, absent.size());
        }
        return most;
    }

    List<Timeline.Line> happenings() {
        return happenings;
    }

    Rules rules(String key) {
        Rules known = rules.get(key);
        if (known == null) {
            throw new IllegalStateException("no guarantees are set for key " + key + ": call promise() first");
        }
        return known;
    }

    /**
     * Counts the primaries of a key that lost copies between two instants. Restored copies still count as lost, because
     * clients cannot see when a copy is restored.
     */
    int primariesDestroyed(String key, long fromNanos, long toNanos) {
        SortedSet<String> lost = new TreeSet<>();
        for (Destruction destruction : destructions) {
            if (destruction.nanos() >= fromNanos
                    && destruction.nanos() <= toNanos
                    && rules(key).primaries().contains(destruction.node())) {
                lost.add(destruction.node());
            }
        }
        return lost.size();
    }
}
