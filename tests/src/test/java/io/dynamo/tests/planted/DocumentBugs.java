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
                    .in("Document", " && previous.equals(stored.lastDot(previous.actor))", ""),
            named("a writer of a document starts an actor for each update")
                    .in("Document", "previous != null && continues(", "false && continues("),
            named("a writer of a document keeps an actor from below the floor")
                    .in("Document", "previous.millis >= floorMillis && ", "")
                    .in("Document", "draft.finish(), from.millis)", "draft.finish(), millis)")
                    .failsTest("FloorTest", "add_onACopyThatMissedSettling_countsOnce"),
            named("a shared write has the stamp of its last change")
                    .in("update/Mutation", "before.write() == null ? 0 : before.write().sinceMillis()", "0")
                    .failsTest("SharedWriteTest", "group_whoseFirstChangeFallsBelowTheFloor_countsOnce"),
            named("updates that share a write report one id")
                    .in(
                            "CoalescingUpdate",
                            "unconfirmed = environment.newWriteId()",
                            "unconfirmed = before.write().id()")
                    .failsTest("SharedWriteTest", "unknownWrite_givesEachUpdateItsOwnId_whoseRetryCountsOnce"),
            named("an update shares a read that began before its call")
                    .in("UpdateQueue", " && other.arrival < arrivals", "")
                    .failsTest("SharedWriteTest", "updateThatArrivesDuringARead_seesWhatWasAcknowledgedBeforeIt"),
            named("a put of a record clears it first")
                    .in(
                            "RecordMapper",
                            "before = toJson(read(key, edit.root()));",
                            "throw new IllegalStateException();")
                    .inProfile("swarm")
                    .failsTest("RecordPutTest", "concurrentPuts_thatLeaveASumUnchanged_doNotDoubleIt"),
            named("a delete trusts a read that only fallbacks have answered")
                    .in("RequestOptionResolver", "options.needsOwner() ? 1 : 0", "0")
                    .inProfile("swarm")
                    .failsTest("UnreachableOwnersTest", "deletePutAndUpdateIfPresent_withoutAnOwner_areNotApplied"),
            named("a merge of documents ignores the context").in("document/Merge", "tree.hasSeen(cell.dot())", "false"),
            named("a document does not subtract its deductions")
                    .in("document/Tree", "taken.isEmpty() ? 0 : taken.last().total()", "0"),
            named("a merge of documents keeps a base that was removed")
                    .in("document/Merge", " && !removed.contains(Deduction.hash(path))", ""),
            named("a delete of a document starts no generation")
                    .in("document/Draft", "Math.max(tree.generation + 1, dot.millis())", "tree.generation"),
            named("a read ignores the remains of a deleted document")
                    .in("Remains", "!read.remains().isEmpty() && ", "false && "),
            named("a read applies the remains to each sibling")
                    .in(
                            "Remains",
                            "values.add(Document.CODEC",
                            "for (var each : read.values()) values.add(Document.CODEC")
                    .inProfile("swarm")
                    .failsTest("RemainsTest", "read_ofManySiblingsAndLargeRemains_isNoLargerThanWhatIsStored"),
            named("a watch overlooks the remains of a deleted document")
                    .in("KeyReader", "read.remains().forEach(sha::update);", "")
                    .inProfile("swarm")
                    .failsTest("RemainsTest", "watch_seesADelete_thatChangesOnlyTheRemains"),
            named("the floor of documents waits for clocks that were set back")
                    .in("Floor", "millis + STEP_MILLIS / 2", "millis")
                    .failsTest("FloorTest", "floor_thatIsAheadOfAllClocks_keepsRising"),
            named("a change is stamped and accepted below the floor")
                    .in("Document", "floorMillis + ABOVE_FLOOR_MILLIS", "0")
                    .in("Coordinator", "refuseBelowFloor(key, command);", "")
                    .failsTest("FloorTest", "put_stampedBelowTheFloor_isRefused_unlessItWasApplied"),
            named("a complete read ignores hints")
                    .in("CompleteReadRequest", "askedNext : asked)", "askedNext : new ArrayList<Peer>())")
                    .failsTest("SettlingTest", "addInAHintOnly_survivesSettling"),
            named("a complete read asks two of three owners")
                    .in(
                            "CompleteReadRequest",
                            "asked.addAll(askedNext);",
                            "asked.addAll(askedNext.stream().limit(2).toList());")
                    .failsTest("SettlingTest", "addOnOneOwnerOnly_survivesSettling"),
            named("a complete read asks owners before fallbacks")
                    .in("CompleteReadRequest", "askedNext : asked)", "asked : askedNext)")
                    .failsTest("SettlingTest", "addInAHint_thatIsHandedOffDuringTheRead_survivesSettling"),
            named("a complete read does not allow for writes that are under way")
                    .in("Floor", " + TimeUnit.MILLISECONDS.toNanos(flightMillis)", "")
                    .failsTest("FloorTest", "completeRead_waitsForEveryMembersFloor_andForWritesInFlight"),
            named("a coordinator takes a change from below its floor")
                    .in("Coordinator", "refuseBelowFloor(key, command);", "")
                    .failsTest("FloorTest", "update_whenTheFloorLeapsBetweenReadAndWrite_runsAgain"),
            named("a restart forgets the floor")
                    .in("Floor", "meta.get(MetaKey.FLOOR)", "null")
                    .failsTest("FloorTest", "floor_survivesARestart_andALostDisk"),
            named("a complete read trusts its own clock")
                    .in("NodeByteStore", "node.floor().completeMillis()", "node.runtime().wallMillis()")
                    .failsTest("SettlingTest", "updateThroughANodeWhoseClockIsAhead_settlesNoRecentChange"));
}
