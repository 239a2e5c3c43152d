package io.dynamo.testkit.planted;

import java.util.List;

/** The bugs in the removal of deleted records, and of entries of runs that are over, that the simulator must find. */
final class PlantedPurgeBugs {

    private PlantedPurgeBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("a vote to purge is answered before it is synced")
                    .in("tombstone/Tombstones", "batch.raiseTo(Durability.SYNC);", "")
                    .breaks("I5")
                    .foundBy("deletes", 4),
            PlantedBug.named("an order to purge does not look at the record")
                    .in(
                            "tombstone/Tombstones",
                            "&& record.digest(one.key()).equals(one.digest())\n"
                                    + "                        && queue.isDue(one.key(), record.set(),"
                                    + " runtime.wallMillis())\n",
                            "\n")
                    .breaks("I1", "I5", "I6")
                    .foundBy("deletes", 6),
            PlantedBug.named("what expires is purged as soon as it is written")
                    .in("tombstone/PurgeQueue", "endMillis = Math.max(endMillis, version.expiresAtMillis());", "")
                    .in("tombstone/PurgeQueue", "return endMillis + policy.millis();", "return endMillis;")
                    .breaks("I5")
                    .foundBy("expiry", 105),
            PlantedBug.named("forgetting keeps the own actor and begins its counter anew")
                    .in(
                            "tombstone/ObsoleteEntries",
                            "EndedIncarnations.endedBefore(set.context(), nowMillis - policy.millis())",
                            "set.context()")
                    .in("tombstone/ObsoleteEntries", "actors.stream().noneMatch(present::drew)", "true")
                    .in("replica/StoredRecord", "present != null && present.drew(actor)", "false")
                    .in("replica/StoredRecord", "own != null && rest.context().highest(own) == 0 ? null : own", "own")
                    .breaks("I9")
                    .foundBy("deletes", 3),
            PlantedBug.named("an entry with a live dot is forgotten")
                    .in("tombstone/ObsoleteEntries", ".only(actor -> !set.hasLiveOf(actor))", "")
                    .in("tombstone/ObsoleteEntries", ".filter(actor -> !set.hasLiveOf(actor))", "")
                    .in("versioning/VersionSet", "hasLiveOf(actor) || stays.test(actor)", "stays.test(actor)")
                    .breaks("I1", "I3", "I5", "I6", "BROKEN", "THREW")
                    .foundBy("deletes", 17),
            PlantedBug.named("entries are forgotten while writes may be repeated")
                    .in("tombstone/ObsoleteEntries", "nowMillis - policy.millis()", "nowMillis")
                    .in(
                            "tombstone/ObsoleteEntries",
                            "sorted.get(policy.entries() - 1) + policy.millis()",
                            "sorted.get(policy.entries() - 1)")
                    .breaks("I3")
                    .foundBy("deletes", 23));
}
