package io.dynamo.testkit.planted;

import java.util.List;

/** Bugs in what a node makes of an older state of its own disk. */
final class PlantedCopyBugs {

    private PlantedCopyBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("a regression that the engine has found is ignored")
                    .in(
                            "datadir/RolledBackStorage",
                            "String found = engine.detectedRollback().orElse(\"\");",
                            "engine.acknowledgeRollback(); String found = \"\";")
                    .in("membership/DirectoryHighWaterMarks", "known == null", "true")
                    .breaks("I1", "I6")
                    .foundBy("disks", 1),
            PlantedBug.named("nobody says that a directory is an older copy")
                    .in("membership/DirectoryHighWaterMarks", "known == null", "true")
                    .breaks("I1", "I5", "I6")
                    .foundBy("returns", 17));
}
