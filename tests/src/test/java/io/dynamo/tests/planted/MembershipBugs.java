package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in failure detection, gossip, and changes of members and of N. */
final class MembershipBugs {

    private MembershipBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("a response does not reset the failure detector")
                    .in("ResponseTracker", "sinceNanos.set(NOTHING_WAITS);", "")
                    .breaks("VIEW")
                    .inProfile("swarm"),
            PlantedBug.named("a suspected node is never probed again")
                    .in("DetectorState", "return observations.nowNanos() < dueNanos\n", "return dueNanos > 0\n")
                    .breaks("VIEW")
                    .inProfile("swarm")
                    .failsTest("ClusterViewTest", "suspectedMember_thatIsBack_isFoundByAProbe"),
            PlantedBug.named("a gossiped table of data directories is not merged")
                    .in("Gossip", "directories.learn(theirs.only(links::containsKey));", "")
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
            PlantedBug.named("a write to a moving partition needs no quorum of the next owners")
                    .in("Quorum", "isWrite() ? PreferenceList.moving(snapshot, store, partition) : null", "null")
                    .breaks("I4", "I6", "I8", "I1")
                    .inProfile("swarm")
                    .failsTest("StoreQuorumTest", "largerN_whileRecordsAreCopied_writeNeedsTheNextOwners"),
            PlantedBug.named("a new owner serves reads before it has its data")
                    .in(
                            "ClusterStates",
                            "recovery().ownersChange(both, gained)",
                            "recovery().ownersChange(both, new BitSet())")
                    .in(
                            "ClusterStates",
                            "recovery().ownersChange(owned, moving)",
                            "recovery().ownersChange(owned, new BitSet())")
                    .breaks("I4", "I6", "I8", "I1")
                    .inProfile("swarm")
                    .failsTest("StoreQuorumTest", "largerN_copiesExistingData_beforeNewOwnersServeReads"),
            PlantedBug.named("after N is raised, empty replicas answer reads")
                    .in(
                            "ClusterStates",
                            "recovery().ownersChange(both, gained)",
                            "recovery().ownersChange(both, next.changesN() ? new BitSet() : gained)")
                    .in(
                            "ClusterStates",
                            "recovery().ownersChange(owned, moving)",
                            "recovery().ownersChange(owned, state.changesN() ? new BitSet() : moving)")
                    .breaks("I4", "I6", "I8")
                    .inProfile("swarm")
                    .failsTest("StoreQuorumTest", "largerN_copiesExistingData_beforeNewOwnersServeReads"),
            PlantedBug.named("a former owner keeps its records")
                    .in("FormerRecords", "if (!data.replica().owns(key)) {", "if (partition < 0) {")
                    .breaks("PURGE")
                    .inProfile("swarm")
                    .failsTest("StoreQuorumTest", "smallerN_formerOwnersDeleteTheirRecords"));
}
