package io.dynamo.tests.sim;

import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.testkit.internal.FaultKind;
import io.dynamo.testkit.internal.SimulationProfile;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that coordinators deliver missed writes without read repair or anti-entropy (I4). Applies only if no fault
 * destroys the in-memory list of missed writes.
 */
final class MissedWriteChecker {

    private static final Set<FaultKind> DATA_LOSS = EnumSet.of(
            FaultKind.CRASH,
            FaultKind.POWER_CUT,
            FaultKind.ROLLING_RESTART,
            FaultKind.FULL_DISK,
            FaultKind.LOST_SUFFIX,
            FaultKind.MOVE,
            // A node that was about to join may have coordinated writes.
            FaultKind.ABORT,
            FaultKind.REMOVE);

    private final InvariantChecker checker;
    private final Plan plan;

    MissedWriteChecker(InvariantChecker checker, Plan plan) {

        this.checker = checker;
        this.plan = plan;
    }

    static boolean isFor(SimulationProfile profile) {
        SimulationProfile.Disk disk = profile.disk();
        return profile.faults().kinds().stream().noneMatch(DATA_LOSS::contains)
                && profile.bounds().repairEvery().isZero()
                && disk.failedWrites() + disk.failedReads() + disk.corruptReads() == 0;
    }

    /** A delivered hint may cover retries of writes; the other primaries get these entries by anti-entropy. */
    private static VersionSet withoutRetries(VersionSet set) {
        return set.without(set.context().only(Actor::isRetry), actor -> false);
    }

    void judge() {
        if (isFor(plan.profile())) {
            List<String> differing =
                    AntiEntropyChecker.differing(checker.disks, plan, MissedWriteChecker::withoutRetries);
            differing.forEach(key ->
                    checker.violated("I4 " + key + ": its replicas differ although all missed writes were delivered"));
        }
    }
}
