package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in the delivery of hints and missed writes. */
final class HandoffBugs {

    private HandoffBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("a hint is deleted when it is sent")
                    .in("Handoff", "inFlight.add(request);", """
                        inFlight.add(request);
                        if (!delivery.item().isMissedWrite()) {
                            pending.recordDelivery(delivery.item(), delivery.target().id());
                        }
                        """)
                    .breaks("HINT", "I1", "I6", "I8")
                    .inProfile("swarm"),
            PlantedBug.named("a hint is deleted although it changed during its delivery")
                    .in("PendingHandoffs", " || !record.set().equals(sent)", "")
                    .breaks("HINT", "I1", "I6", "I8")
                    .inProfile("swarm")
                    .failsTest("HandoffTest", "writeDuringDelivery_isKeptAndDeliveredLater"),
            PlantedBug.named("a hint is deleted when the first of its targets has it")
                    .in("PendingHandoffs", "record.hint().without(target)", "Hint.NONE")
                    .breaks("HINT", "I1", "I6", "I8")
                    .inProfile("swarm")
                    .failsTest("HandoffTest", "hintWithTwoTargets_isDeletedWhenBothHaveIt"),
            PlantedBug.named("a hint is deleted when only next primaries have it")
                    .in("Handoff", "primaries.isOrphaned(record.key())", "false")
                    .breaks("I1", "I8")
                    .inProfile("swarm")
                    .failsTest(
                            "OverlappingChangesTest",
                            "writeAfterRemovalOfItsOnlyPrimary_survivesAChangeOfTheNextPrimary"),
            PlantedBug.named("hints are not delivered after a restart")
                    .in("PendingHandoffs", "hints.addPartitionToRecount(partition);", "")
                    .breaks("HEAL", "I8")
                    .inProfile("swarm")
                    .failsTest("HandoffTest", "hint_survivesRestartOfItsFallback"),
            PlantedBug.named("missed writes are not recorded")
                    .in("WriteRequest", "if (!missed.isEmpty()) {", "if (missed.size() > 9) {")
                    .breaks("I4")
                    .inProfile("missed-writes")
                    .failsTest("MissedWritesTest", "missedWrite_isDeliveredWhenItsPrimaryReturns"),
            PlantedBug.named("a missed write counts as delivered when it is sent")
                    .in("Handoff", "inFlight.add(request);", """
                        inFlight.add(request);
                        if (delivery.item().isMissedWrite()) {
                            pending.recordDelivery(delivery.item(), delivery.target().id());
                        }
                        """)
                    .breaks("I4")
                    .inProfile("missed-writes")
                    .failsTest("MissedWritesTest", "lostAcknowledgement_leavesTheMissedWrite"),
            PlantedBug.named("a missed write counts as delivered although a later one was missed")
                    .in("PendingHandoffs", "missedWrites.isLatest(sent.key(), sent.number()) && ", "")
                    .breaks("I4")
                    .inProfile("missed-writes")
                    .failsTest("MissedWritesTest", "writeDuringTheHandoff_staysAMissedWrite"));
}
