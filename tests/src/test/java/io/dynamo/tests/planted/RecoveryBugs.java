package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in the recovery from a lost or restored disk. */
final class RecoveryBugs {

    private RecoveryBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("a recovering node answers reads")
                    .in("ReplicaRequestHandler", "return services.recovery().hasLost(partition);", "return false;")
                    .breaks("I6")
                    .inProfile("returns")
                    .failsTest("DiskLossRecoveryTest", "wipedNode_acceptsWrites_andRefusesReadsUntilRecovered"),
            PlantedBug.named("a recovering node copies from only one primary")
                    .in(
                            "PartitionRecovery",
                            "stopAwaiting(partition, attempt.peer());",
                            "List.copyOf(awaitedPeersOf(partition)).forEach(any -> stopAwaiting(partition, any));")
                    .breaks("I1", "I6")
                    .inProfile("returns")
                    .failsTest("DiskLossRecoveryTest", "recovery_whileExchangesWithOnePrimaryFail_waitsForThatPrimary"),
            PlantedBug.named("a failed exchange counts towards recovery")
                    .in(
                            "ExchangeResult",
                            "return state == State.EQUAL || state == State.COMPLETE || state == State.TAKEN;",
                            "return true;")
                    .breaks("I1", "I6")
                    .inProfile("returns")
                    .failsTest("DiskLossRecoveryTest", "recovery_whileExchangesWithOnePrimaryFail_waitsForThatPrimary"),
            PlantedBug.named("a crash ends the recovery")
                    .in("RecoveryState", "put(next.bytes())", "put(Progress.DONE.bytes())")
                    .breaks("I1", "I6")
                    .inProfile("returns")
                    .failsTest("DiskLossRecoveryTest", "crashDuringRecovery_nodeRestartsAsRecovering"),
            PlantedBug.named("a rollback that the engine has detected is ignored")
                    .in(
                            "RolledBackStorage",
                            "String rollback = engine.detectedRollback().orElse(\"\");",
                            "engine.acknowledgeRollback(); String rollback = \"\";")
                    .in("DirectoryHighWaterMarks", "known == null", "true")
                    .breaks("I1", "I6")
                    .inProfile("swarm")
                    .failsTest("RestoredDirectoryTest", "rolledBackDisk_refusesReads_untilRecovered"),
            PlantedBug.named("members do not recognise an old copy of a data directory")
                    .in("DirectoryHighWaterMarks", "known == null", "true")
                    .breaks("I1", "I5", "I6")
                    .inProfile("returns")
                    .failsTest("RestoredDirectoryTest", "restoredCopy_isDetectedByPeers_andRecovers"),
            PlantedBug.named("a snapshot that has forgotten a purge is merged without consent")
                    .in("StaleDiskDetector", "return isNew || services.settings().acceptsSnapshot();", "return true;")
                    .breaks("I5")
                    .inProfile("swarm")
                    .failsTest("SnapshotTest", "snapshot_refusesToServe_andDeletesNothing"),
            PlantedBug.named("an accepted snapshot loses its records")
                    .in(
                            "StaleDiskDetector",
                            "MetaKey.REFUSED_SNAPSHOT.delete(new WriteBatch())",
                            "MetaKey.REFUSED_SNAPSHOT.delete(new WriteBatch())"
                                    + ".deleteRange(io.dynamo.spi.KeySpace.RECORDS, new byte[1], new byte[] {-1})")
                    .breaks("I1", "I4", "I6")
                    .inProfile("swarm")
                    .failsTest("SnapshotTest", "twoSnapshots_thatAreDetectedLate_keepTheWritesThatTheyAcknowledged"));
}
