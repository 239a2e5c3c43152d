package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in claims. */
final class ClaimBugs {
    private ClaimBugs() {}

    private static PlantedBug named(String name) {
        return PlantedBug.named(name).inProfile("claims").breaks("OWNERS", "PHANTOM");
    }

    static final List<PlantedBug> ALL = List.of(
            named("a claim takes one primary replica for a majority")
                    .in("PreferenceList", "primaryCount() / 2 + 1", "1")
                    .in("RequestOptionResolver", "Math.min(n, members) / 2 + 1", "1"),
            named("a claim succeeds without reading after its proposal")
                    .in(
                            "ClaimCall",
                            "write(state.propose(wanted), read, this::read,",
                            "write(state.propose(wanted).chosen(), read, () -> result(wanted),"),
            named("a claim or release ignores an unfinished ballot")
                    .in("ClaimCall", "state.isSettled() && wanted.equals(", "wanted.equals(")
                    .failsTest("ClaimsSimTest", "failedClaim_reportsItsOutcome_andStaysReleased"),
            named("a claim is not synced in a buffered store")
                    .in("RequestOptionResolver", "Math.max(1, durable)", "Math.max(0, durable)")
                    .failsTest("ClaimsUnderFaultsSimTest", "powerFailure_erasesNoClaim_whateverTheDurability"),
            named("a replica on an accepted snapshot counts for a claim at once")
                    .in("SnapshotCheck", "return state != State.PASSED;", "return false;")
                    .failsTest(
                            "ClaimsUnderFaultsSimTest",
                            "replicaThatAcceptsASnapshot_isNoPartOfAMajority_untilItIsCompared"),
            named("a claim that its caller has given up goes on")
                    .in("ClaimCall", "isAbandoned.getAsBoolean() ? current : ", "")
                    .failsTest("ClaimsSimTest", "claimThatItsCallerHasGivenUp_staysReleased"),
            named("a call of claims uses a read from before it began")
                    .in("ClaimCall", "shared.startNanos - arrivedNanos > 0", "true")
                    .failsTest(
                            "ClaimsSimTest", "waitingCall_sharesNoReadFromBeforeAnEarlierChange_orFromBeforeItBegan"),
            named("a claim expires without a margin for wrong clocks")
                    .in("NodeByteStore", "earliestMillis() - skewMillis()", "earliestMillis()")
                    .in("NodeByteStore", "latestMillis() + skewMillis()", "latestMillis()")
                    .failsTest("ClaimsSimTest", "expiringClaim_lastsItsLifetimeOnEveryClock_andThenLeavesNothing"));
}
