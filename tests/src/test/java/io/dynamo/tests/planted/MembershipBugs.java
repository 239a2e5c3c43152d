package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in failure detection, gossip, and membership changes and of N. */
final class MembershipBugs {

    private MembershipBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("a response does not reset the failure detector")
                    .in("ResponseTracker", "sinceNanos.set(NO_PENDING_REQUEST);", "")
                    .breaks("VIEW")
                    .inProfile("swarm"),
            PlantedBug.named("a suspected node is never probed again")
                    .in(
                            "DetectorState",
                            "return observations.nowNanos() < dueNanos\n                ? this",
                            "return dueNanos > 0 ? this")
                    .breaks("VIEW")
                    .inProfile("swarm")
                    .failsTest("ClusterViewTest", "suspectedMember_thatIsBack_isFoundByAProbe"),
            PlantedBug.named("a gossiped table of data directories is not merged")
                    .in("Gossip", "directories.mergeGossip(theirs.only(links::containsKey));", "")
                    .breaks("I10")
                    .inProfile("returns")
                    .failsTest("GossipTest", "staleMember_catchesUp_whicheverSideInitiates"),
            PlantedBug.named("gossip does not spread retired data directories")
                    .in(
                            "DataDirectoryRegistry",
                            "table = before.merge(theirs);",
                            "for (Map.Entry<String, Entry> one : theirs.entries().entrySet()) {"
                                    + " for (DirectoryId there : one.getValue().current()) {"
                                    + " table = table.with(one.getKey(), there); } }")
                    .breaks("I10")
                    .inProfile("returns")
                    .failsTest("GossipTest", "wipedTwiceInQuickSuccession_bothAreRetiredEverywhere"),
            PlantedBug.named("a write to a moving partition needs no quorum of the next primaries")
                    .in("Quorum", "isWrite() ? PreferenceList.moving(lastRouting, store, partition) : null", "null")
                    .breaks("I4", "I6", "I8", "I1")
                    .inProfile("swarm")
                    .failsTest("StoreQuorumTest", "largerN_whileRecordsAreCopied_writeNeedsTheNextPrimaries"),
            PlantedBug.named("a new primary serves reads before it has its data")
                    .in(
                            "ClusterStateService",
                            "recovery().recordOwnershipChange(ownedOrGained, gained)",
                            "recovery().recordOwnershipChange(ownedOrGained, new BitSet())")
                    .in(
                            "ClusterStateService",
                            "recovery().recordOwnershipChange(owned, moving)",
                            "recovery().recordOwnershipChange(owned, new BitSet())")
                    .breaks("I4", "I6", "I8", "I1")
                    .inProfile("swarm")
                    .failsTest("StoreQuorumTest", "largerN_copiesExistingData_beforeNewPrimariesServeReads"),
            PlantedBug.named("after N is raised, empty replicas answer reads")
                    .in(
                            "ClusterStateService",
                            "recovery().recordOwnershipChange(ownedOrGained, gained)",
                            "recovery().recordOwnershipChange(ownedOrGained, next.changesN() ? new BitSet() : gained)")
                    .in(
                            "ClusterStateService",
                            "recovery().recordOwnershipChange(owned, moving)",
                            "recovery().recordOwnershipChange(owned, state.changesN() ? new BitSet() : moving)")
                    .breaks("I4", "I6", "I8")
                    .inProfile("swarm")
                    .failsTest("StoreQuorumTest", "largerN_copiesExistingData_beforeNewPrimariesServeReads"),
            PlantedBug.named("a former primary keeps its records")
                    .in("PartitionCleanup", "if (data.replica().owns(key)) {", "if (partition >= 0) {")
                    .breaks("PURGE")
                    .inProfile("swarm")
                    .failsTest("StoreQuorumTest", "smallerN_formerPrimariesDeleteTheirRecords"));
}
