package io.dynamo.testkit.planted;

import java.util.List;

/** Lists the bugs in forwarded and repeated writes that the simulator must find. */
final class PlantedForwardBugs {

    private PlantedForwardBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("each repeat of a write gets a dot of its own")
                    .in("coordinator/WriteRequest", "command.attempt() == Attempt.RETRY_CHECKED", "false")
                    .breaks("I3")
                    .foundBy("forwarded", 27),
            PlantedBug.named("a late copy of a repeated write is kept")
                    .in(
                            "versioning/Repeats",
                            "if (!seen.hasRepeats()) {",
                            "if (!seen.hasRepeats() || kept.size() < 9) {")
                    .breaks("I3")
                    .foundBy("forwarded", 27),
            PlantedBug.named("a late write removes what was written after it")
                    .in("versioning/VersionSet", "Math.min(named, newest.timestamp())", "newest.timestamp()")
                    .breaks("I12")
                    .foundBy("forwarded", 7947));
}
