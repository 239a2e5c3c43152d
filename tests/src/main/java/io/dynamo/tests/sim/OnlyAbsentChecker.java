package io.dynamo.tests.sim;

import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * Checks that without a write, a key changes only to absent ({@code ONLY_ABSENT}). A run seldom reads a key just before
 * and after an expiry without a write in between. So this checker asks what a read of a record would return at every
 * later expiry, if the record stayed as it is.
 */
final class OnlyAbsentChecker {
    private OnlyAbsentChecker() {}

    /** Returns the violation of a record, if it has one. */
    static Optional<String> judge(String key, VersionSet record) {
        return judge(key, record, record::asOf);
    }

    /** {@code read} returns the record as readers see it at a time. */
    static Optional<String> judge(String key, VersionSet record, LongFunction<VersionSet> read) {
        if (record.versions().size() < 2) {
            return Optional.empty();
        }
        long writtenMillis = record.versions().stream()
                .mapToLong(OnlyAbsentChecker::writtenMillis)
                .max()
                .orElseThrow();
        List<Dot> first = values(read.apply(writtenMillis));
        return record.versions().stream()
                .flatMapToLong(version -> LongStream.of(
                        version.expiresAtMillis(), version.lifetime().previous().millis()))
                .filter(millis -> millis > writtenMillis)
                .mapToObj(millis -> values(read.apply(millis)))
                .filter(later -> !later.isEmpty() && !later.equals(first))
                .findFirst()
                .map(later -> "ONLY_ABSENT " + key + ": without a write, the values " + first + " become " + later);
    }

    /** A write takes one time from the clock of its caller, and one from that of its coordinator. */
    private static long writtenMillis(Version version) {
        return Math.max(
                HybridClock.millis(version.timestamp()), version.lifetime().beganMillis());
    }

    private static List<Dot> values(VersionSet read) {
        return read.distinctWrites().stream()
                .filter(version -> !version.isTombstone())
                .map(Version::dot)
                .toList();
    }
}
