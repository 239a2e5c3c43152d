package io.dynamo.api.admin;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reports the state of one member, in its own words. A node takes the same time to make it at any size of its data.
 *
 * @param version the version of Dynamo that it runs
 * @param uptime the time since it was opened
 * @param unlinked the reason for each member that it has no link to, by id
 * @param storageProblem why its storage refuses writes, and what to do; empty if it works and has room
 * @param recovering the partitions whose data it has lost, and still has to copy from the other owners
 * @param stores the stores that it knows, sorted by name; a new one reaches the other members a moment later
 * @param hints the writes that wait at this node for other nodes, sorted by target
 * @param isCountingHints whether {@code hints} is incomplete: a node counts the hints on its disk after a start, and
 *     after a failure of its storage. Ask again
 */
public record NodeStatus(
        String version,
        Duration uptime,
        Health health,
        SortedMap<String, String> unlinked,
        String storageProblem,
        List<Integer> recovering,
        Usage usage,
        Requests requests,
        List<StoreView> stores,
        List<Hints> hints,
        boolean isCountingHints) {

    /** {@return the id of the node} */
    public String id() {
        return health.node();
    }

    /**
     * The space that a node uses.
     *
     * @param keys the engine's estimate of its records, with deleted ones that are not purged yet
     * @param storageBytes the engine's estimate of the space that they take, on disk or in memory
     * @param freeBytes how many more bytes fit; {@link Long#MAX_VALUE} if the engine cannot tell
     * @param heapBytes the used heap of its JVM, garbage included
     * @param heapBytesMax the limit of that heap
     */
    public record Usage(long keys, long storageBytes, long freeBytes, long heapBytes, long heapBytesMax) {}

    /**
     * The requests that a node has received from applications since it was opened. Subtract two reports for a rate.
     *
     * @param reads the successful reads
     * @param writes the acknowledged writes and deletes
     * @param failed the reads and writes that failed
     * @param shed the requests that it refused at a limit, also those of other nodes
     * @param latencies a histogram of the successful reads and writes: their number by the upper end of each bucket. A
     *     bucket is at most 7 % wide, and empty ones are left out
     */
    public record Requests(long reads, long writes, long failed, long shed, SortedMap<Duration, Long> latencies) {

        /** Copies the histogram. */
        public Requests {
            latencies = Collections.unmodifiableSortedMap(new TreeMap<>(latencies));
        }
    }

    /**
     * The writes that wait at a node for one other node (Dynamo §4.6).
     *
     * <p>{@code count} and {@code oldest} cover each write that this node has acknowledged in place of an owner, and
     * that the target has not acknowledged yet. That includes hints from before a restart, unless {@link
     * #isCountingHints}, and those of a leaving node: it stays a member until it has delivered them.
     *
     * <p>They do not cover hints that a damaged disk cannot read. Nor do they cover the records of a moving partition.
     * Its old owners serve the reads until the new ones have all records, and only then delete theirs.
     *
     * @param target the id of the node that lacks the writes. It may be a former member, until the hints are redirected
     * @param count the number of keys with a hint
     * @param oldest no write in these hints has waited here for longer, by the node's wall clock; zero if there is none
     * @param missedWrites the number of keys that this node owns too, and whose latest write the target has missed.
     *     They have no age, and a restart forgets them: anti-entropy then repairs the target
     */
    public record Hints(String target, long count, Duration oldest, long missedWrites) {}
}
