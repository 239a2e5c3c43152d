package io.dynamo.internal.top;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** Asks every member to count the calls that it receives. Implemented by the admin of a client. */
public interface BusiestKeys {

    Duration DURATION_MIN = Duration.ofMillis(100);
    Duration DURATION_MAX = Duration.ofMinutes(5);

    /**
     * Counts the calls from now on. Thread-safe; does not block.
     *
     * @param stores the stores to observe; empty for all that the caller may read
     * @return the result, which names the members that have failed. It fails with a {@link SecurityException} if no
     *     member has counted and one has denied the permission
     */
    CompletableFuture<Result> countCalls(List<String> stores, Duration duration);

    /**
     * The counts of a cluster.
     *
     * @param counted for each member that has counted, the stores that it has observed; an empty list stands for all
     * @param missing for each other member, the reason
     */
    record Result(KeyCounts counts, SortedMap<String, List<String>> counted, SortedMap<String, String> missing) {}
}
