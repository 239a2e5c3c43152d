package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in syncs and the write buffer. */
final class DurabilityBugs {

    private DurabilityBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("a write is acknowledged before it is synced")
                    .in(
                            "CommitQueue",
                            "engine.write(batch.writes, batch.durability,",
                            "engine.write(batch.writes, io.dynamo.spi.Durability.BUFFERED,")
                    .breaks("I1", "I6", "I8")
                    .inProfile("swarm"),
            PlantedBug.named("a record that is staged but not durable is acknowledged at once")
                    .in(
                            "UncommittedRecords",
                            "if (uncommitted == null || (uncommitted.isBuffered() && uncommitted.batch().isAccepted)) {",
                            "if (uncommitted == null || !uncommitted.batch().rendezvous.get()) {")
                    .breaks("I1", "I6", "I8")
                    .inProfile("swarm")
                    .failsTest("MintingTest", "duplicateOfAStagedWrite_isNotAcknowledgedBeforeItIsDurable"),
            PlantedBug.named("the write buffer has no bound")
                    .in("WriteBuffer", "if (before >= max) {", "if (before >= 100 * max) {")
                    .breaks("I11")
                    .inProfile("swarm")
                    .failsTest("WriteBufferTest", "write_atTheBufferLimit_waitsForTheDisk"),
            PlantedBug.named("the write buffer acknowledges a batch that the engine has refused")
                    .in("CommitQueue", "!batch.isEnded() || batch.failure() == null;", "true;")
                    .breaks("I1", "I6", "I8")
                    .inProfile("swarm")
                    .failsTest("WriteBufferTest", "write_thatTheEngineRefuses_isNotAcknowledged"),
            PlantedBug.named("a durable write is acknowledged from the write buffer")
                    .in("RecordPolicy", "entriesMax, true, 0)", "entriesMax, true, aheadMax)")
                    .breaks("I8")
                    .inProfile("swarm")
                    .failsTest("WriteBufferTest", "durableWrite_waitsForTheDisk"),
            PlantedBug.named("with one-of-n, the chosen replica is not asked to sync")
                    .in("WriteRequest", "|| peer == syncReplica;", "|| peer == syncReplica && peer.isSelf();")
                    .breaks("I8")
                    .inProfile("swarm")
                    .failsTest("OneOfNTest", "write_isSyncedByOneReplica_andNotByItsCoordinator"));
}
