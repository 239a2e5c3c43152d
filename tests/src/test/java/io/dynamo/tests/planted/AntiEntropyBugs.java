package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in Merkle trees and their exchange. */
final class AntiEntropyBugs {

    private AntiEntropyBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("a digest omits the causal context")
                    .in(
                            "RecordHasher",
                            "encoder.encode(set)",
                            "encoder.encode(VersionSet.of("
                                    + "io.dynamo.core.versioning.CausalContext.EMPTY, set.versions()))")
                    .breaks("I4")
                    .inProfile("repair")
                    .failsTest("ExchangeTest", "records_thatDifferOnlyInTheirContexts_becomeEqual"),
            PlantedBug.named("Merkle trees are not rebuilt after a failed commit")
                    .in("PartitionTrees", "if (hasFailed) {", "if (hasFailed && key == null) {")
                    .breaks("I4")
                    .inProfile("repair")
                    .failsTest("ExchangeTest", "failedCommit_isRepairedByTheNextExchange"),
            PlantedBug.named("an exchange pulls records but never pushes them")
                    .in(
                            "TreeRequestHandler",
                            "boolean wantsPeerVersions = lacks(set, request.known());",
                            "boolean wantsPeerVersions = false;")
                    .breaks("I4")
                    .inProfile("repair")
                    .failsTest("ExchangeTest", "responderBehind_getsTheMissingRecords_andSendsNone"),
            PlantedBug.named("a page ends the listing when its time slice ends")
                    .in(
                            "LocalPage",
                            "more = stored != null || !staged.isEmpty();",
                            "more = (stored != null || !staged.isEmpty()) && slice.hasTime();")
                    .breaks("I6", "WATCH")
                    .failsTest("TimeSliceTest", "listingOfDeletedKeys"));
}
