package io.dynamo.tests.check;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The result of one read.
 *
 * @param values the numbers of the writes whose values were returned
 * @param deletes the deletes that the returned causal context covers
 * @param perhaps deletes of which the context covers at least one, without showing which; they can excuse a result, but
 *     not prove a violation
 * @param beganNanos the time of the request
 * @param endedNanos the time of the response
 * @param answered the replicas that the result came from
 * @param session the writes that the client had already seen
 */
public record ReadEvent(
        String key,
        List<Integer> values,
        SortedSet<Integer> deletes,
        SortedSet<Integer> perhaps,
        long beganNanos,
        long endedNanos,
        String client,
        List<String> answered,
        SortedSet<Integer> session) {

    long beganMillis() {
        return beganNanos / 1_000_000;
    }

    /** Returns the values and deletes that the read is known to cover. */
    TreeSet<Integer> roots() {
        TreeSet<Integer> roots = new TreeSet<>(values);
        roots.addAll(deletes);
        return roots;
    }

    /** Returns those, and the deletes that the read may cover. */
    TreeSet<Integer> allRoots() {
        TreeSet<Integer> roots = roots();
        roots.addAll(perhaps);
        return roots;
    }
}
