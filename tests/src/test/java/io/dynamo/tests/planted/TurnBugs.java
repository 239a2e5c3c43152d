package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in the ordering of updates (ADR 0078). */
final class TurnBugs {

    private TurnBugs() {}

    private static PlantedBug named(String name) {
        return PlantedBug.named(name).breaks("CHAIN");
    }

    static final List<PlantedBug> ALL = List.of(
            named("the sequencer accepts an update that has missed a version")
                    .in("Sequencer", "turn == null ? stored.countUnseenBy(seen) == 0 :", "turn == null ? true :"),
            named("each primary orders its own updates")
                    .in("SequencerSelection", "peer.distanceNanos() < distanceNanos", "peer.isSelf()")
                    .inProfile("calm"),
            named("a refused update keeps no turn")
                    .in("Sequencer", "turns.put(key, turn);", "")
                    .failsTest("TurnsSimTest", "slowFunction_getsItsTurn_besideFastOnes"),
            named("a refusal lacks a version that its caller has seen")
                    .in("Sequencer", "!write.isCaughtUp && !stored.context().covers(seen)", "false")
                    .failsTest("SequencerTest", "secondRun_seesAPut_thatOnlyTheFirstReadHasFound"),
            named("a new sequencer does not wait for the old one")
                    .in("Sequencer", "predecessor == null", "true")
                    .failsTest("TurnsSimTest", "updates_takeTurns_whileOneNodeStillTakesItselfForTheSequencer"),
            named("a batch creates a record out of turn")
                    .in("BatchWrite", "this.takesTurns = plan.takesTurn();", "this.takesTurns = false;")
                    .failsTest("TurnsSimTest", "putAllOfNewKeysBesideUpdates_comesBeforeOrAfterEach"));
}
