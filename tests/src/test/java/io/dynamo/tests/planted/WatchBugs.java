package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in watches. */
final class WatchBugs {
    private WatchBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("a watch reads only when it is woken")
                    .in("KeyWatch", "session == seen ? retryAtNanos :", "session == seen ? Long.MAX_VALUE / 2 :")
                    .breaks("WATCH")
                    .inProfile("regions"),
            PlantedBug.named("a watch passes on no delete")
                    .in(
                            "KeyWatch",
                            "Arrays.equals(hash(read), shown)",
                            "read.values().isEmpty() || Arrays.equals(hash(read), shown)")
                    .breaks("WATCH")
                    .inProfile("swarm"),
            PlantedBug.named("a watch reads one replica, without a session")
                    .in("KeyWatch", "get(Option.session(session))", "get(Option.r(1))")
                    .breaks("BACK")
                    .inProfile("regions")
                    .failsTest("MovingWatcherTest", "deletedValue_staysAway_afterASiteThatNeverHadIt"));
}
