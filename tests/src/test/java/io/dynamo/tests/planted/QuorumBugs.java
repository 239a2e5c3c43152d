package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in quorum reads, read repair and quorum writes. */
final class QuorumBugs {

    private QuorumBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("a corrupt record is read as \"not found\"")
                    .in("replica/RecordReader", "return isOwn ?", """
                        if (isOwn) {
                            try {
                                return RecordCodec.decode(key, bytes);
                            } catch (StorageException corrupt) {
                                return StoredRecord.NONE;
                            }
                        }
                        return isOwn ?\
                        """)
                    .breaks("I1", "I6", "I8")
                    .inProfile("swarm")
                    .failsTest("ReadTest", "corruptRecord_isAnErrorNotAMissingKey"),
            PlantedBug.named("\"not found\" outvotes a value")
                    .in(
                            "ReadRequest",
                            "result.complete(new CoordinatedRead(merged, quorum.answered(), isConverged(), trace(), sessionExpired));",
                            """
                            int missing = 0;
                            for (ReplicaCall call : calls) {
                                missing += call.status == Status.NOT_FOUND ? 1 : 0;
                            }
                            result.complete(new CoordinatedRead(2 * missing >= quorum.answered().size() ? VersionSet.EMPTY : merged, quorum.answered(), isConverged(), trace(), false));
                            """)
                    .breaks("I6")
                    .inProfile("swarm")
                    .failsTest("ReadTest", "missingOnTheFastestReplica_doesNotWinOverAValue"),
            PlantedBug.named("a read ignores its session")
                    .in("ReadRequest", "return session.isSatisfiedBy(merged);", "return true;")
                    .breaks("I7")
                    .inProfile("swarm")
                    .failsTest("SessionTest", "readThroughAnotherNode_findsTheSessionsOwnWrite"),
            PlantedBug.named("read repair sends only the newest sibling")
                    .in("ReadRequest", "merge(key, merged, store", "merge(key, merged.lastWriteOnly(), store")
                    .in("ReadRequest", "key.key(), merged, false", "key.key(), merged.lastWriteOnly(), false")
                    .breaks("I1", "I6")
                    .inProfile("swarm")
                    .failsTest("ReadTest", "readRepair_coordinatorAndOthersStale_allConverge"),
            PlantedBug.named("read repair skips stale replicas")
                    .in(
                            "ReadRequest",
                            "known == null || !call.isPrimary || known.merge(merged) == known",
                            "known == null || !known.isEmpty()")
                    .breaks("I4")
                    .inProfile("swarm")
                    .failsTest("ReadTest", "readRepair_staleReplicaIsBroughtUpToDate"),
            PlantedBug.named("a duplicated acknowledgement counts twice towards W")
                    .in(
                            "QuorumRequest",
                            "if (call.peer == from && call.isOpen()) {",
                            "if ((call.peer == from || this instanceof WriteRequest) && call.isOpen()) {")
                    .breaks("I1", "I6", "I8")
                    .inProfile("swarm")
                    .failsTest("OutcomeTest", "put_acknowledgementArrivesTwice_countsOnce"),
            PlantedBug.named("a read after an outage ignores the nodes that hold writes")
                    .in("WriteHolders", "if (isSettled(list) ||", "if (true ||")
                    .breaks("I5", "I6")
                    .inProfile("healing"),
            PlantedBug.named("heartbeats do not report the writes that wait for handoff")
                    .in("HandoffReports", "!link.isRemoved() && isTarget(link, before, nowNanos)", "false")
                    .breaks("I5", "I6")
                    .inProfile("healing"),
            PlantedBug.named("a read does not wait for the nodes that hold writes")
                    .in("QuorumHold", "return awaitsHolders() && elapsedNanos <", "return false && elapsedNanos <")
                    .breaks("I5", "I6")
                    .inProfile("healing"),
            PlantedBug.named("a suspected replica is never asked")
                    .in(
                            "ReplicaPlan",
                            "return new ReplicaPlan(ordered.toArray(Peer[]::new), preferences.primaryCount());",
                            "ordered.removeIf(Peer::isSuspected);return new ReplicaPlan(ordered.toArray(Peer[]::new),"
                                    + " Math.min(preferences.primaryCount(), ordered.size()));")
                    .breaks("WRITEABLE")
                    .inProfile("swarm")
                    .failsTest("ClusterViewTest", "suspectedMember_isAskedByAWrite_thatNeedsIt"));
}
