package io.dynamo.tests.planted;

import io.dynamo.tests.change.Documents;
import java.util.List;

/** Lists the planted bugs in documents and complete reads. */
final class DocumentBugs {
    private static final String ANY_CHECK = "java.lang.AssertionError:";

    private DocumentBugs() {}

    private static PlantedBug named(String name) {
        return PlantedBug.named(name).breaks(ANY_CHECK).inProfile(Documents.PROFILE);
    }

    static final List<PlantedBug> ALL = List.of(
            named("a writer keeps its actor after a stale read")
                    .in("Document", " && previous.equals(stored.lastDot(previous.actor))", "")
                    .failsTest("LowWatermarkTest", "add_afterAReadThatMissedTheWritersLastAdd_losesNeither"),
            named("a writer of a document starts an actor for each update")
                    .in("Document", "previous != null && canReuseActor(", "false && canReuseActor("),
            named("a writer of a document keeps an actor from below the low watermark")
                    .in("Document", "previous.millis >= lowWatermarkMillis && ", "")
                    .in("Document", "draft.finish(), from.millis,", "draft.finish(), millis,")
                    .failsTest("LowWatermarkTest", "add_onACopyThatMissedCompaction_countsOnce"),
            named("a coalesced write has the stamp of its last change")
                    .in("update/Mutation", "before.sinceMillis()", "UNSTAMPED")
                    .failsTest("CoalescedWriteTest", "group_whoseFirstChangeFallsBelowTheLowWatermark_countsOnce"),
            named("updates that share a write report one id")
                    .in(
                            "CoalescingUpdate",
                            "markUnconfirmed(environment.newWriteId())",
                            "markUnconfirmed(before.write().id())")
                    .failsTest("CoalescedWriteTest", "unknownWrite_givesEachUpdateItsOwnId_whoseRetryCountsOnce"),
            named("an update shares a read that began before its call")
                    .in("UpdateQueue", " && other.arrival < arrivals", "")
                    .failsTest("CoalescedWriteTest", "updateThatArrivesDuringARead_seesWhatWasAcknowledgedBeforeIt"),
            named("a delete trusts a read that only fallbacks have answered")
                    .in("RequestOptionResolver", "options.primary() == PrimaryNeed.ALWAYS ? 1 : 0", "0")
                    .inProfile("swarm")
                    .failsTest("UnreachablePrimariesTest", "deletePutAndUpdateIfPresent_withoutAPrimary_areNotApplied"),
            named("a merge of documents ignores the context").in("document/Merge", "tree.hasSeen(cell.dot())", "false"),
            named("a document does not subtract its deductions")
                    .in("document/Tree", "deducted.isEmpty() ? 0 : deducted.last().total()", "0")
                    .failsTest("RecordRulesTest", "addBesideADelete_staysInACounter"),
            named("a merge of documents keeps a base that was removed")
                    .in("document/Merge", " && !removedPathHashes.contains(Deduction.hash(path))", "")
                    .failsTest("CompactionTest", "removal_besideACompaction_takesTheCompactedSum"),
            named("a read ignores the tombstone metadata of a deleted document")
                    .in("TombstoneMetadata", "!read.tombstoneMetadata().isEmpty() && ", "false && ")
                    .failsTest("TombstoneMetadataTest", "deleteByToken_ofATombstone_keepsItsTombstoneMetadata"),
            named("a read applies the tombstone metadata to each sibling")
                    .in(
                            "TombstoneMetadata",
                            "ifPresent(values::add)",
                            "ifPresent(all -> read.values().forEach(each -> values.add(all)))")
                    .inProfile("swarm")
                    .failsTest(
                            "TombstoneMetadataTest",
                            "read_ofManySiblingsAndLargeTombstoneMetadata_isNoLargerThanWhatIsStored"),
            named("a watch overlooks the tombstone metadata of a deleted document")
                    .in("KeyReader", "read.tombstoneMetadata().forEach(sha::update);", "")
                    .inProfile("swarm")
                    .failsTest("TombstoneMetadataTest", "watch_seesADelete_thatChangesOnlyTheTombstoneMetadata"),
            named("the low watermark of documents waits for clocks that were set back")
                    .in("LowWatermark", "millis + STEP_MILLIS / 2", "millis")
                    .failsTest("LowWatermarkTest", "lowWatermark_thatIsAheadOfAllClocks_keepsRising"),
            named("a change is stamped and accepted below the low watermark")
                    .in("Document", "lowWatermarkMillis + ABOVE_LOW_WATERMARK_MILLIS", "0")
                    .in("Coordinator", "refuseBelowLowWatermark(key, command);", "")
                    .failsTest("LowWatermarkTest", "put_stampedBelowTheLowWatermark_isRefused_unlessItWasApplied"),
            named("a complete read ignores hints")
                    .in("CompleteReadRequest", "nextRound : awaited)", "nextRound : new ArrayList<Peer>())")
                    .failsTest("CompactionTest", "addInAHintOnly_survivesCompaction"),
            named("a complete read omits a primary")
                    .in(
                            "CompleteReadRequest",
                            "awaited.addAll(nextRound);",
                            "awaited.addAll(nextRound.stream().filter(peer -> !peer.id().equals(\"b\")).toList());")
                    .failsTest("CompactionTest", "addOnOnePrimaryOnly_survivesCompaction"),
            named("a complete read asks primaries before fallbacks")
                    .in("CompleteReadRequest", "nextRound : awaited)", "awaited : nextRound)")
                    .failsTest("CompactionTest", "addInAHint_thatIsHandedOffDuringTheRead_survivesCompaction"),
            named("a complete read does not allow for writes that are under way")
                    .in("LowWatermark", " + TimeUnit.MILLISECONDS.toNanos(flightMillis)", "")
                    .failsTest(
                            "LowWatermarkTest", "completeRead_waitsForEveryMembersLowWatermark_andForWritesInFlight"),
            named("a coordinator takes a change from below its low watermark")
                    .in("Coordinator", "refuseBelowLowWatermark(key, command);", "")
                    .failsTest("LowWatermarkTest", "update_whenTheLowWatermarkLeapsBetweenReadAndWrite_runsAgain"),
            named("a restart forgets the low watermark")
                    .in("LowWatermark", "meta.get(MetaKey.LOW_WATERMARK)", "null")
                    .failsTest("LowWatermarkTest", "lowWatermark_survivesARestart_andALostDisk"),
            named("a complete read trusts its own clock")
                    .in("NodeByteStore", "services.lowWatermark().completeMillis()", "node.runtime().wallMillis()")
                    .failsTest("CompactionTest", "updateThroughANodeWhoseClockIsAhead_compactsNoRecentChange"));
}
