package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in the batches of concurrent and bulk calls. */
final class BatchBugs {
    private BatchBugs() {}

    private static PlantedBug named(String name, String test) {
        return PlantedBug.named(name).breaks("I1", "I3", "I4", "I5", "I6", "I8").failsTest("BatchTest", test);
    }

    private static PlantedBug ofSingleCalls(String name, String test) {
        return PlantedBug.named(name).breaks("I1", "I3", "I4", "I5", "I6", "I8").failsTest("ConcurrentCallsTest", test);
    }

    static final List<PlantedBug> ALL = List.of(
            named("a batch reads only its coordinator", "putAll_replacesAValueThatItsCoordinatorHasMissed")
                    .in("BatchRead", "terms(plan.r(),", "terms(1,"),
            named("a primary confirms any context of a batch", "putAll_replacesAValueThatItsCoordinatorHasMissed")
                    .in("ReplicaRequestHandler", "expected.equals(set.context())", "true"),
            named("a batch read accepts a stale replica", "getAll_repairsAStaleReplica_andReadsPastAStaleCoordinator")
                    .in("ReplicaRequestHandler", "expected.equals(", "expected.covers("),
            named("a batch read drops siblings", "getAll_ofManyKeys_sendsOnlyBatches_andReturnsWhatGetsDo")
                    .in(
                            "BatchRead",
                            "addKey(key, list, own,",
                            "addKey(key, list, withValues ? own.lastWriteOnly() : own,"),
            named("a batch is acknowledged by one primary", "batch_withoutAQuorum_leavesTheOutcomeUnknown")
                    .in("BatchWrite", "Math.max(plan.w(), plan.durable())", "1"),
            named(
                            "a batch without a quorum counts as not applied",
                            "unconfirmedEntry_whoseRetryIsDenied_isNotResent_andReportsTheCause")
                    .in("WriteBatcher", "mayBeApplied = written.fate() != Fate.NOT_APPLIED;", "mayBeApplied = false;"),
            named("a batch counts a rejection as an acknowledgement", "batch_doesNotCountAPrimaryWhoseStorageFails")
                    .in("ReplicaRequestHandler", "answer(index, failure == null)", "answer(index, true)"),
            named(
                            "a batch counts a primary that has lost its data",
                            "batch_doesNotCountAPrimaryThatHasLostItsDataSince")
                    .in("Quorum", "case WRITE -> !call.hasLostData();", "case WRITE -> true;"),
            named("a late batch ignores its retry", "batch_thatIsServedAfterItsRetry_isNeverReportedAsNotApplied")
                    .in("BatchWrite", "coordinator.replica().findEarlierAttempt(key, command.id()) != null", "false"),
            named("a batch records no missed writes", "batch_thatAPrimaryMisses_isDeliveredLater")
                    .in("BatchWrite", "!missing.isEmpty()", "false"),
            named("a batch skips the checks of a write", "batch_withAChangeFromBelowTheLowWatermark_isNotApplied")
                    .in("BatchWrite", "coordinator.checkMint(store, key, command);", ""),
            ofSingleCalls(
                            "a write overtakes a batched one of its key",
                            "blindPutsOfAKey_keepTheirOrder_evenIfOnlyTheFirstIsBatched")
                    .in("WriteBatcher", "earlier != null", "earlier != null && isBulk"),
            ofSingleCalls(
                            "a batch takes the first answer for a key that its node lacks",
                            "aReadInABatch_seesAWriteThatItsCoordinatorOrItsFirstReplicaHasMissed")
                    .in("BatchKey", "set.context().equals(other.context())", "true"),
            ofSingleCalls("a batch of updates takes no turns", "updatesInBatches_stillTakeTurns")
                    .in("BatchWrite", "this.takesTurns = plan.takesTurn();", "this.takesTurns = false;"),
            ofSingleCalls("a batch mixes the quorums of its calls", "eachCall_keepsItsOptions")
                    .in("Batcher", "shared.sharesBatchWith(options)", "true"));
}
