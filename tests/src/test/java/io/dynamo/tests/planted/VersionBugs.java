package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in dots, merging, last write wins and expiry. */
final class VersionBugs {

    private VersionBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("an actor is used again after a restart")
                    .in("Replica", "own == null || !incarnation.hasCreated(own) || record", "own == null || record")
                    .breaks("I9")
                    .inProfile("swarm")
                    .failsTest("MintingTest", "restartedNode_neverReusesAnActor"),
            PlantedBug.named("two starts of a node within ten seconds share an incarnation")
                    .in(
                            "IncarnationStore",
                            "Incarnation.of(millis, Incarnation.tagOf(member), random.nextLong())",
                            "Incarnation.of(millis / 10_000 * 10_000, Incarnation.tagOf(member), 0)")
                    .breaks("I9")
                    .inProfile("swarm")
                    .failsTest("MintingTest", "cleanStop_nextStartStillDrawsANewIncarnation"),
            PlantedBug.named("a failed commit does not end the incarnation")
                    .in("Replica", "incarnations.endCurrent(failure);", "")
                    .breaks("I9")
                    .inProfile("swarm")
                    .failsTest("MintingTest", "failedCommit_endsTheIncarnation_andNothingUnsavedIsAcknowledged"),
            PlantedBug.named("a merge keeps only one of the siblings that both sides hold")
                    .in("VersionSet", "kept.add(versions[i].merge(other.versions[j]));", """
                        if (kept.isEmpty()) {
                            kept.add(versions[i]);
                        }
                        """)
                    .breaks("I1", "I6")
                    .inProfile("swarm"),
            PlantedBug.named("a blind put replaces the versions of its coordinator")
                    .in("WriteRequest", "withTombstoneMetadata(coordinator.replica(), key, command),", """
        new WriteCommand(command.id(), command.blind() ? coordinator.replica().peek(key).context() : command.seen(),
                command.blind(), command.seenTimestamp(), command.value(), command.expiry(), command.attempt(), false, 0, null,
                command.lifetime(), command.precedence()),
        """)
                    .breaks("I1", "I6")
                    .inProfile("swarm")
                    .failsTest("ContextTest", "blindPut_becomesASiblingOfExistingValues"),
            PlantedBug.named("a version vector is truncated to three entries")
                    .in("Truncation", "if (after.context().entries() <= entriesMax) {", """
                        if (after.context().entries() > 3) {
                            return oldestExcessEntries(after, 3, actor -> true);
                        }
                        if (after.context().entries() <= entriesMax) {
                        """)
                    .breaks("I3")
                    .inProfile("swarm")
                    .failsTest("MintingTest", "restartedNode_neverReusesAnActor"),
            PlantedBug.named("a last-write-wins read returns the last response")
                    .in(
                            "ReadRequest",
                            "merged = merged.merge(set);",
                            "merged = store.lastWriteOnly() ? set : merged.merge(set);")
                    .breaks("I6")
                    .inProfile("swarm")
                    .failsTest("LastWriteWinsTest", "lww_staleReplicaRespondsLast_readReturnsTheWinner"),
            PlantedBug.named("a last-write-wins replica keeps only the winner")
                    .in(
                            "Replica",
                            "record.merge(received)",
                            "record.merge(store.lastWriteOnly()"
                                    + " ? record.set().merge(received).lastWriteOnly() : received)")
                    .breaks("I1", "I4", "I6", "I12")
                    .inProfile("swarm")
                    .failsTest("LastWriteWinsTest", "lww_winnerReplacedByALowerTimestamp_earlierLoserSurvives"),
            PlantedBug.named("siblings expire one by one")
                    .in("SiblingExpiry", "return sinceMillis < endMillis;", "return false;")
                    .breaks("I1", "I6")
                    .inProfile("swarm")
                    .failsTest("SiblingExpiryTest", "siblings_expireWithTheLast_forEveryReader"),
            PlantedBug.named("an older sibling outlives the value that has overruled it")
                    .in("SiblingExpiry", "endsMissed(chosen, lifetime) || ", "")
                    .in(
                            "SiblingExpiry",
                            "return shorter.isBinding() && writtenMillis(sibling) < endMillis;",
                            "return false;")
                    .breaks("ONLY_ABSENT")
                    .inProfile("swarm")
                    .failsTest(
                            "ExpiredValueStaysGoneTest", "briefValue_putOnFallbacks_endsWithTheValueThatItHasMissed"),
            PlantedBug.named("a later life of a key extends an expired value")
                    .in("SiblingExpiry", "return sinceMillis < endMillis;", "return true;")
                    .breaks("I5")
                    .inProfile("swarm")
                    .failsTest("ExpiredValueStaysGoneTest", "plainValue"),
            PlantedBug.named("a last-write-wins delete removes what it has not seen")
                    .in("WriteCommands", "removesOnlySeen ? precedenceBelow(observed) : 0", "0")
                    .breaks("I12")
                    .inProfile("swarm")
                    .failsTest("LastWriteWinsTest", "lww_deleteWithAContext_removesOnlyWhatItsReadHasSeen"),
            PlantedBug.named("a dropped sibling is never restored")
                    .in("VersionSet", "versions[i].merge(other.versions[j])", "versions[i]")
                    .breaks("I4")
                    .inProfile("swarm")
                    .failsTest("SiblingExpiryTest", "droppedSibling_isRestoredByAntiEntropy"),
            PlantedBug.named("a node trusts its own wrong clock for expiry")
                    .in("MedianClock", "> skewMillisMax ? median : own", "> skewMillisMax ? own : own")
                    .breaks("I1", "I5", "I6")
                    .inProfile("swarm")
                    .failsTest("ClockSkewTest", "memberThatIsDown_keepsItsVote"),
            PlantedBug.named("an expired winner uncovers the version that lost")
                    .in("NodeByteStore", "set.lastWriteOnly()", """
                        VersionSet.of(set.context(), set.versions().stream()
                                .filter(one -> !one.isExpiredAt(node.runtime().wallMillis()))
                                .toList()).lastWriteOnly()
                        """)
                    .breaks("I12")
                    .inProfile("swarm")
                    .failsTest("ExpiryTest", "lastWriteWins_expiredWinner_staysTheWinner"),
            PlantedBug.named("an expired value is read until it is overwritten")
                    .in("NodeByteStore", "visible.asOf(nowMillis)", "visible")
                    .breaks("I5")
                    .inProfile("swarm")
                    .failsTest("ExpiryTest", "value_isFoundUntilItExpires"),
            PlantedBug.named("a replica extends the lifetime of a version that it stores")
                    .in("Replica", "record.merge(received)", """
                        record.merge(VersionSet.of(received.context(), received.versions().stream()
                                .map(one -> one.expiresAtMillis() == 0 ? one : new Version(
                                        one.dot(), one.timestamp(), one.expiresAtMillis() + 1_000, one.writeId(), one.value()))
                                .toList()))
                        """)
                    .breaks("I9")
                    .inProfile("swarm")
                    .failsTest("ExpiryTest", "expiry_isSetByTheCoordinator_andReplicatedUnchanged"));
}
