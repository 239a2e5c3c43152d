package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in forwarded and retried writes. */
final class RetryBugs {

    private RetryBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("a retry mints a second version")
                    .in(
                            "Coordinator",
                            "command.attempt() == Attempt.ANONYMOUS ? null : replica.findEarlierAttempt(key,"
                                    + " command.id())",
                            "null")
                    .breaks("I3")
                    .inProfile("swarm")
                    .failsTest("WriteIdTest", "forwardedPut_answerLost_isRetriedAndMintedOnce"),
            PlantedBug.named("a second coordinator is not warned of the first")
                    .in("ForwardRequest", "mayBeMintedElsewhere |= mayBeMinted;", "")
                    .in("ForwardRequest", "incarnationId != lastIncarnationId", "false")
                    .breaks("I3")
                    .inProfile("swarm")
                    .failsTest("WriteIdTest", "forwardedPut_firstCoordinatorUnresponsive_replacedValueStaysReplaced"),
            PlantedBug.named("a warned coordinator mints without reading first")
                    .in(
                            "Coordinator",
                            "readThenMint(store, key, command, plan, result);",
                            "mint(store, key, command, plan, result);")
                    .breaks("I3")
                    .inProfile("swarm"),
            PlantedBug.named("a forwarded write is NOT_APPLIED although it may have been minted")
                    .in("ForwardRequest", "if (mayBeMinted) {", "if (tried.size() > coordinators.length) {")
                    .in(
                            "ForwardRequest",
                            "return mayBeMinted ? Outcome.UNKNOWN : answer.outcome();",
                            "return answer.outcome();")
                    .in(
                            "ForwardRequest",
                            "mayBeMinted ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;",
                            "Outcome.NOT_APPLIED;")
                    .in("ForwardRequest", "RetryOutcomes.unknownOnFailure(mine, result)", "result")
                    .breaks("I8")
                    .inProfile("swarm")
                    .failsTest("OutcomeTest", "forwardedPut_minted_thenTooFewReplicasForTheSender_isUnknown"),
            PlantedBug.named("each retry of a write gets a dot of its own")
                    .in(
                            "Replica",
                            "isCheckedRetry = write.attempt() == Attempt.RETRY_CHECKED",
                            "isCheckedRetry = false")
                    .breaks("I3")
                    .inProfile("forwarded")
                    .failsTest("WriteIdTest", "firstAttempt_thatArrivesAfterItsRetryWasReplaced_doesNotComeBack"),
            PlantedBug.named("a late first attempt survives the replacement of its retry")
                    .in("Retries", "if (!seen.hasRetries()) {", "if (!seen.hasRetries() || kept.size() < 9) {")
                    .breaks("I3")
                    .inProfile("forwarded")
                    .failsTest("WriteIdTest", "firstAttempt_thatArrivesAfterItsRetryWasReplaced_doesNotComeBack"),
            PlantedBug.named("a late last-write-wins write removes newer versions")
                    .in("VersionSet", "Math.min(beganAt, newest.precedence())", "newest.timestamp()")
                    .breaks("I12")
                    .inProfile("forwarded")
                    .failsTest("LastWriteWinsTest", "lww_firstAttemptArrivesLate_doesNotRemoveANewerWrite"));
}
