package io.dynamo.dashboard.model;

import java.util.List;
import java.util.Locale;

/** Describes events for the page's log. */
public final class Sentences {

    private Sentences() {}

    static String request(RequestTrace trace) {
        String prefix = trace.operation().substring(0, 1).toUpperCase(Locale.ROOT)
                + trace.operation().substring(1) + " " + trace.key() + ": ";
        if (!trace.ok()) {
            return prefix + trace.problem();
        }
        List<String> answered = trace.replicas().stream()
                .filter(replica -> replica.ok() || replica.late())
                .map(replica -> replica.hintFor() == null
                        ? replica.node()
                        : replica.node() + " (hint for " + replica.hintFor() + ")")
                .distinct()
                .toList();
        return prefix + and(answered) + (trace.operation().equals("get") ? " responded" : " stored it");
    }

    static String comparison(Comparisons.Result result) {
        String keys = result.keysDiffering() + (result.keysDiffering() == 1 ? " key" : " keys");
        return result.copied()
                ? result.a() + " copied " + keys + " of partition " + result.partition() + " from " + result.b()
                : result.a() + " and " + result.b() + " compared the Merkle trees of partition " + result.partition()
                        + ": " + keys + " differed, found with " + result.hashesCompared() + " hashes";
    }

    /** Joins words as in {@code A, B and C}. */
    public static String and(List<String> words) {
        int last = words.size() - 1;
        return last < 1
                ? String.join("", words)
                : String.join(", ", words.subList(0, last)) + " and " + words.get(last);
    }
}
