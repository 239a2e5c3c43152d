package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in indexes. */
final class IndexBugs {
    private static final String SIMULATION = "find_underFaultsAndMembershipChanges_returnsWhatAFilteredScanDoes";

    private IndexBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("an index look-up ignores records that lack the field")
                    .in("FieldQuery", "if (includesAbsent) {", "if (false) {")
                    .failsTest("FindSimTest", SIMULATION),
            PlantedBug.named("an index look-up asks only its own node")
                    .in(
                            "IndexLookup",
                            "return members.peers().length - count <= members.primaryCount() - required;",
                            "return count > 0;")
                    .failsTest("FindSimTest", SIMULATION),
            PlantedBug.named("an index keeps the entries of a partition that has moved")
                    .in("PartitionCleanup", "indexEntries.of(key.store()).isEmpty()", "true")
                    .failsTest("FindSimTest", SIMULATION),
            PlantedBug.named("an index look-up ignores hints")
                    .in("index/Index", "kind <= HINT; kind++", "kind <= RECORD; kind++")
                    .failsTest("IndexTest", "writeThatOnlyFallbacksHave_isFoundRightAfterTheOutage"));
}
