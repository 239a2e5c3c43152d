package io.dynamo.testkit.planted;

import java.util.List;

/** Bugs in how members join and leave, and in how N changes. */
final class PlantedGrowingBugs {

    private PlantedGrowingBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("writes need no quorum of the next owners")
                    .in(
                            "coordinator/PreferenceLists",
                            "isWrite ? PreferenceList.moving(routing, store, partition) : null",
                            "null")
                    .breaks("I4", "I6", "I8", "I1")
                    .foundBy("growing", 245),
            PlantedBug.named("a new owner serves reads before it has its data")
                    .in(
                            "membership/ClusterStates",
                            "recovery().ownersChange(both, gained)",
                            "recovery().ownersChange(both, new BitSet())")
                    .in(
                            "membership/ClusterStates",
                            "recovery().ownersChange(owned, moving)",
                            "recovery().ownersChange(owned, new BitSet())")
                    .breaks("I4", "I6", "I8", "I1")
                    .foundBy("growing", 9),
            PlantedBug.named("a raised N counts 'not found' of replicas that are still empty")
                    .in(
                            "membership/ClusterStates",
                            "recovery().ownersChange(both, gained)",
                            "recovery().ownersChange(both, next.changesN() ? new BitSet() : gained)")
                    .in(
                            "membership/ClusterStates",
                            "recovery().ownersChange(owned, moving)",
                            "recovery().ownersChange(owned, state.changesN() ? new BitSet() : moving)")
                    .breaks("I4", "I6", "I8")
                    .foundBy("growing", 76),
            PlantedBug.named("a former owner keeps deleted records that the others purge")
                    .in("node/FormerRecords", "if (!data.replica().owns(key)) {", "if (partition < 0) {")
                    .breaks("PURGE")
                    .foundBy("growing", 5));
}
