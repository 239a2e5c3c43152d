package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in watches. */
final class WatchBugs {
    private WatchBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("a watch reads only when it is woken")
                    .in("WatchLoop", "Reason.RECHECK ? retryAtNanos :", "Reason.RECHECK ? Long.MAX_VALUE / 2 :")
                    .breaks("WATCH")
                    .inProfile("regions"),
            PlantedBug.named("a watch passes on no delete")
                    .in(
                            "KeyWatch",
                            "hash.equals(deliveredHash)",
                            "read.values().isEmpty() || hash.equals(deliveredHash)")
                    .breaks("WATCH")
                    .inProfile("swarm"),
            PlantedBug.named("a watch reads one replica, without a session")
                    .in("KeyReader", "get(Option.session(session))", "get(Option.r(1))")
                    .breaks("BACK")
                    .inProfile("regions")
                    .failsTest("MovingWatcherTest", "deletedValue_staysAway_afterASiteThatNeverHadIt"),
            PlantedBug.named("a group watch ignores the keys that a rescan lacks")
                    .in("GroupLoop", "keysNotYetFound.forEach(keys::rereadIfActive);", "")
                    .breaks("WATCH")
                    .failsTest("MovingWatcherTest", "deletedKeyOfAGroup_withoutWakeUps_goesAndStaysAway"),
            PlantedBug.named("a group watch forgets deleted keys")
                    .in("GroupKeys", "deleted.put(key.name, key);", "")
                    .breaks("BACK")
                    .failsTest("MovingWatcherTest", "deletedKeyOfAGroup_withoutWakeUps_goesAndStaysAway"),
            PlantedBug.named("a group watch believes every rescan")
                    .in("GroupKeys", "key.isReading || !isTrusted", "key.isReading")
                    .breaks("BACK")
                    .failsTest("MovingWatcherTest", "deletedKeyOfAGroup_withoutWakeUps_goesAndStaysAway"));
}
