package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in the purge of tombstones and the pruning of version vectors. */
final class PurgeBugs {

    private PurgeBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("a vote to purge is answered before it is synced")
                    .in("Tombstones", "batch.requireDurability(Durability.SYNC);", "")
                    .breaks("I5")
                    .inProfile("swarm")
                    .failsTest("PurgeTest", "vote_isSynced"),
            PlantedBug.named("a purge removes a record that has changed since the vote")
                    .in("Tombstones", "record.digest(item.key()).equals(item.digest())", "true")
                    .in("Tombstones", "isDue(item.key(), record)", "true")
                    .breaks("I1", "I5", "I6")
                    .inProfile("swarm")
                    .failsTest("PurgeTest", "writeBeforeTheOrder_isKept"),
            PlantedBug.named("an expiring value is dropped before it expires")
                    .in(
                            "ExpiringValues",
                            "return set.nextDropMillis(policy.hasLosers(key, set));",
                            "return set.nextDropMillis(policy.hasLosers(key, set)) == DueQueue.NEVER ? DueQueue.NEVER : 1;")
                    .in("ExpiringValues", "record.asOf(nowMillis,", "record.asOf(Long.MAX_VALUE - 1,")
                    .breaks("I1", "I5", "I6")
                    .inProfile("swarm")
                    .failsTest("PurgeTest", "expiredRecord_isPurgedOnEveryPrimary_onlyAfterItsExpiry"),
            PlantedBug.named("pruning restarts the counter of an actor that is in use")
                    .in(
                            "ObsoleteEntries",
                            "EndedIncarnations.endedBefore(set.context(), nowMillis - policy.millis())",
                            "set.context()")
                    .in("ObsoleteEntries", "actors.stream().noneMatch(current::hasCreated)", "true")
                    .in("KnownIncarnations", "known.startedMillis() == Incarnation.startedMillis(actor)", "false")
                    .in("StoredRecord", "current != null && current.hasCreated(actor)", "false")
                    .in("StoredRecord", "own != null && rest.context().highestCounter(own) == 0 ? null : own", "own")
                    .breaks("I9")
                    .inProfile("swarm")
                    .failsTest("VectorPruningTest", "entryOfARunningNode_withoutALiveVersion_keepsItsCounter"),
            PlantedBug.named("the entries of a replaced directory are pruned as soon as the next one has written")
                    .in("EndedIncarnations", "ends.put(actor, incarnation.nextStartMillis());", "ends.put(actor, 0L);")
                    .in("PurgeRequestHandler", "item.isPurge() || mayPrune", "true")
                    .breaks("I3")
                    .inProfile("memory")
                    .failsTest("ReplacedDirectoryTest", "entriesOfReplacedDirectories_arePruned_onlyWhenOldEnough"),
            PlantedBug.named("the entry of a live version is pruned")
                    .in("ObsoleteEntries", ".only(actor -> !set.hasLiveVersionOf(actor))", "")
                    .in("ObsoleteEntries", ".filter(actor -> !set.hasLiveVersionOf(actor))", "")
                    .in("VersionSet", "hasLiveVersionOf(actor) || stays.test(actor)", "stays.test(actor)")
                    .breaks("I1", "I3", "I5", "I6", "BROKEN", "THREW")
                    .inProfile("swarm")
                    .failsTest("VectorPruningTest", "entryOfALiveVersion_stays"),
            PlantedBug.named("entries are pruned while their writes may still be retried")
                    .in("ObsoleteEntries", "nowMillis - policy.millis()", "nowMillis")
                    .in(
                            "ObsoleteEntries",
                            "sorted.get(policy.entries() - 1) + policy.millis()",
                            "sorted.get(policy.entries() - 1)")
                    .in("PurgeRequestHandler", "item.isPurge() || mayPrune", "true")
                    .breaks("I3")
                    .inProfile("swarm")
                    .failsTest(
                            "VectorPruningTest",
                            "entriesOfEndedIncarnations_arePrunedOnEveryPrimary_onlyWhenOldEnough"));
}
