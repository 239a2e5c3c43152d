package io.dynamo.testkit.planted;

import io.dynamo.testkit.change.Documents;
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
