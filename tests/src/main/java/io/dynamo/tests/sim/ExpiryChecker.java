package io.dynamo.tests.sim;

import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.testkit.internal.VirtualCluster;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Checks values with a time to live, by the wall clock of the node that is read. A value that had expired when the read
 * began must not be returned (I5). A value may be missing only if it had expired when the read ended; otherwise it
 * counts as lost (I1, I6). In a last-write-wins store, an expired value still wins over earlier ones (I12).
 */
final class ExpiryChecker {

    // Clocks count in milliseconds, and a version is stored shortly after it was created.
    private static final long ROUNDING_MILLIS = 5;
    // clock.skew-max of the nodes. A write replaces versions that are further ahead of it (ADR 0036).
    private static final long SKEW_MILLIS = 60_000;

    private final VirtualCluster cluster;
    private final DotLedger ledger;
    private final Consumer<String> violated;
    private final Map<Integer, Asked> asked = new TreeMap<>();

    /** A write with a time to live, and the time of the slowest wall clock when it began. */
    private record Asked(String key, long lifetimeMillis, long leastWallMillis, int jumps) {}

    /** The wall clock of the coordinator when a read began. */
    record Began(String node, long wallMillis, int jumps) {}

    ExpiryChecker(VirtualCluster cluster, DotLedger ledger, Consumer<String> violated) {
        this.cluster = cluster;
        this.ledger = ledger;
        this.violated = violated;
    }

    /** Records that a client begins a write with a time to live. */
    void begins(String key, int number, long lifetimeMillis) {
        long least = cluster.ids().stream().mapToLong(this::wallMillis).min().orElse(0);
        asked.put(number, new Asked(key, lifetimeMillis, least, jumps()));
    }

    /** Returns the wall clock of the node that a read begins on. */
    Began begins(String node) {
        return new Began(node, wallMillis(node), cluster.machine(node).clock.jumps());
    }

    private long wallMillis(String node) {
        return cluster.machine(node).clock.wallMillis(cluster.scheduler().nowNanos());
    }

    private int jumps() {
        return cluster.ids().stream()
                .mapToInt(id -> cluster.machine(id).clock.jumps())
                .sum();
    }

    /** Returns the writes that a context covers and that had expired when the read ended. */
    SortedSet<Integer> expired(String key, CausalContext context, Began read) {
        SortedSet<Integer> numbers = new TreeSet<>();
        long latest = hasJumped(read) ? Long.MAX_VALUE : wallMillis(read.node());
        for (Version version : ledger.expiring(key)) {
            if (context.contains(version.dot()) && version.isExpiredAt(latest)) {
                numbers.add(number(version));
            }
        }
        return numbers;
    }

    /** Returns the writes that a record keeps as tombstones, and that have expired by the clock of every node. */
    SortedSet<Integer> dropped(String key, VersionSet set) {
        long slowest = cluster.ids().stream().mapToLong(this::wallMillis).min().orElse(0);
        SortedSet<Integer> numbers = new TreeSet<>();
        for (Version version : ledger.expiring(key)) {
            if (version.isExpiredAt(slowest) && set.versions().contains(version.asTombstone())) {
                numbers.add(number(version));
            }
        }
        return numbers;
    }

    /** Returns the writes with a time to live that a context covers, expired or not. */
    SortedSet<Integer> covered(String key, CausalContext context) {
        SortedSet<Integer> numbers = new TreeSet<>();
        for (Version version : ledger.expiring(key)) {
            if (context.contains(version.dot())) {
                numbers.add(number(version));
            }
        }
        return numbers;
    }

    private boolean hasJumped(Began read) {
        return cluster.machine(read.node()).clock.jumps() != read.jumps();
    }

    /** Checks the values that a read returned. */
    void judge(String key, List<Integer> values, CausalContext context, Began read, boolean isOneWinner) {
        for (Version version : ledger.expiring(key)) {
            int number = number(version);
            boolean isTwice = ledger.dotsOf(version.writeId()).size() > 1;
            if (values.contains(number) && !isTwice && !hasJumped(read) && version.isExpiredAt(read.wallMillis())) {
                violated.accept("I5 " + key + ": value #" + number + " had expired by " + read.node()
                        + "'s clock before it was read there");
            }
            if (isOneWinner && !isTwice && context.contains(version.dot()) && !mayBeReplaced(key, version, context)) {
                judgeWinner(key, values, version);
            }
        }
    }

    /**
     * Returns whether the context covers a later write whose timestamp is over {@code clock.skew-max} below that of a
     * version, or of one that has won over it. Such a write replaces the higher version (ADR 0036).
     */
    private boolean mayBeReplaced(String key, Version known, CausalContext context) {
        Version winner = known;
        for (Version later : ledger.after(key, known)) {
            if (context.contains(later.dot())) {
                if (isFarAhead(winner, later)) {
                    return true;
                }
                winner = later.winsOver(winner) ? later : winner;
            }
        }
        return false;
    }

    private static boolean isFarAhead(Version version, Version other) {
        return HybridClock.millis(version.timestamp()) - HybridClock.millis(other.timestamp()) > SKEW_MILLIS;
    }

    private void judgeWinner(String key, List<Integer> values, Version known) {
        for (int value : values) {
            for (Version shown : ledger.versionsOf(key, value)) {
                if (value != number(known)
                        && known.winsOver(shown)
                        && !isFarAhead(known, shown)
                        && ledger.versionsOf(key, value).size() == 1) {
                    violated.accept("I12 " + key + ": value #" + value + " was read although #" + number(known)
                            + " is known, which wins although it expires");
                }
            }
        }
    }

    /** Checks each expiry time: the creation time by some machine's clock, plus the requested time to live. */
    void judgeInstants() {
        asked.forEach((number, one) -> {
            for (Version version : ledger.versionsOf(one.key(), number)) {
                long createdMillis = version.expiresAtMillis() - one.lifetimeMillis();
                long most = ledger.firstSeenMillis(version.dot());
                boolean isClockOf = createdMillis >= one.leastWallMillis() - ROUNDING_MILLIS
                        && createdMillis <= most + ROUNDING_MILLIS;
                if (!isClockOf && one.jumps() == jumps()) {
                    violated.accept("I5 " + one.key() + ": value #" + number + " does not expire "
                            + one.lifetimeMillis() + " ms after it was created");
                }
            }
        });
    }

    private static int number(Version version) {
        byte[] value = version.value();
        return value == null ? -1 : TestValues.numberIn(value);
    }
}
