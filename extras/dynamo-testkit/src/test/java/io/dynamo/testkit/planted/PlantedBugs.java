package io.dynamo.testkit.planted;

import java.util.List;

/** Lists the bugs that the simulator must find (ADR 0018). */
final class PlantedBugs {

    private PlantedBugs() {}

    static final List<PlantedBug> ALL = List.of(
            PlantedBug.named("an actor is used again after a restart")
                    .in("replica/Replica", "own == null || !incarnation.drew(own) || record", "own == null || record")
                    .breaks("I9")
                    .foundBy("swarm", 3),
            PlantedBug.named("a corrupt record is read as not found")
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
                    .foundBy("disks", 7),
            PlantedBug.named("read repair sends the last write only")
                    .in(
                            "coordinator/ReadRequest",
                            "merge(key, merged, store",
                            "merge(key, merged.lastWriteOnly(), store")
                    .in(
                            "coordinator/ReadRequest",
                            "key.key(), merged, false",
                            "key.key(), merged.lastWriteOnly(), false")
                    .breaks("I1", "I6")
                    .foundBy("swarm", 1),
            PlantedBug.named("merge drops all but one of the siblings that both sides hold")
                    .in("versioning/VersionSet", "kept.add(versions[i++]);", """
                        if (kept.isEmpty()) {
                            kept.add(versions[i]);
                        }
                        i++;
                        """)
                    .breaks("I1", "I6")
                    .foundBy("swarm", 1),
            PlantedBug.named("acknowledged before it is synced")
                    .in(
                            "replica/CommitQueue",
                            "engine.write(batch.writes, batch.durability,",
                            "engine.write(batch.writes, io.dynamo.spi.Durability.BUFFERED,")
                    .breaks("I1", "I6", "I8")
                    .foundBy("swarm", 1),
            PlantedBug.named("a retry mints again")
                    .in(
                            "coordinator/Coordinator",
                            "command.attempt() == Attempt.ANONYMOUS ? null : replica.remembered(key,"
                                    + " command.id())",
                            "null")
                    .breaks("I3")
                    .foundBy("swarm", 6),
            PlantedBug.named("a second coordinator is not told of the first")
                    .in("coordinator/ForwardRequest", "mayBeMintedElsewhere |= mayBeMinted;", "")
                    .breaks("I3")
                    .foundBy("swarm", 6),
            PlantedBug.named("a second coordinator that is told of the first does not look")
                    .in(
                            "coordinator/Coordinator",
                            "readThenMint(store, key, command, plan, result);",
                            "mint(store, key, command, plan, result);")
                    .breaks("I3")
                    .foundBy("swarm", 1),
            PlantedBug.named("a context of more than three entries forgets the oldest")
                    .in("versioning/Truncation", "if (after.context().entries() <= entriesMax) {", """
                        if (after.context().entries() > 3) {
                            return excess(after, 3, actor -> true);
                        }
                        if (after.context().entries() <= entriesMax) {
                        """)
                    .breaks("I3")
                    .foundBy("swarm", 1),
            PlantedBug.named("two runs of a node within ten seconds have one incarnation")
                    .in(
                            "datadir/IncarnationStore",
                            "Incarnation.of(Math.max(runtime.wallMillis(), last + 1), directory, random.nextLong())",
                            "Incarnation.of(Math.max(runtime.wallMillis(), last + 1) / 10_000 * 10_000, directory, 0)")
                    .breaks("I9")
                    .foundBy("swarm", 1),
            PlantedBug.named("not found outvotes a value")
                    .in(
                            "coordinator/ReadRequest",
                            "result.complete(new CoordinatedRead(merged, answered(), trace(), isGivenUp));",
                            """
                            int missing = 0;
                            for (ReplicaCall call : calls) {
                                missing += call.status == Status.NOT_FOUND ? 1 : 0;
                            }
                            result.complete(new CoordinatedRead(2 * missing >= answered().size() ? VersionSet.EMPTY : merged, answered(), trace(), false));
                            """)
                    .breaks("I6")
                    .foundBy("swarm", 1),
            PlantedBug.named("a quorum is enough for a session")
                    .in("coordinator/ReadRequest", "return session.isSatisfiedBy(merged);", "return true;")
                    .breaks("I7")
                    .foundBy("fallbacks", 5),
            PlantedBug.named("where the last write wins, the last answer wins")
                    .in(
                            "coordinator/ReadRequest",
                            "merged = merged.merge(set);",
                            "merged = store.lastWriteOnly() ? set : merged.merge(set);")
                    .breaks("I6")
                    .foundBy("swarm", 31),
            PlantedBug.named("a doubled reply counts twice towards W")
                    .in(
                            "coordinator/QuorumRequest",
                            "if (call.peer == from && call.isOpen()) {",
                            "if ((call.peer == from || this instanceof WriteRequest) && call.isOpen()) {")
                    .breaks("I1", "I6", "I8")
                    .foundBy("swarm", 7),
            PlantedBug.named("a blind put covers what its coordinator holds")
                    .in(
                            "coordinator/WriteRequest",
                            "command.seen(),",
                            "command.blind() ? home.replica().peek(key).context() : command.seen(),")
                    .breaks("I1", "I6")
                    .foundBy("swarm", 1),
            PlantedBug.named("a failed commit does not end the incarnation")
                    .in("replica/Replica", "incarnations.end(failure);", "")
                    .breaks("I9")
                    .foundBy("disks", 7),
            PlantedBug.named("what is staged already is acknowledged at once")
                    .in(
                            "replica/UncommittedRecords",
                            "if (uncommitted == null || uncommitted.isAhead()) {",
                            "if (uncommitted == null || !uncommitted.batch().met.get()) {")
                    .breaks("I1", "I6", "I8")
                    .foundBy("disks", 12),
            PlantedBug.named("where the last write wins, replicas keep the winner only")
                    .in(
                            "replica/Replica",
                            "record.merge(received)",
                            "record.merge(store.lastWriteOnly()"
                                    + " ? record.set().merge(received).lastWriteOnly() : received)")
                    .breaks("I1", "I4", "I6", "I12")
                    .foundBy("clocks", 74),
            PlantedBug.named("a forwarded write is NOT_APPLIED although it may have been minted")
                    .in("coordinator/ForwardRequest", "if (mayBeMinted) {", "if (tried.size() > coordinators.length) {")
                    .in(
                            "coordinator/ForwardRequest",
                            "return mayBeMinted ? Outcome.UNKNOWN : answer.outcome();",
                            "return answer.outcome();")
                    .in(
                            "coordinator/ForwardRequest",
                            "mayBeMinted ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;",
                            "Outcome.NOT_APPLIED;")
                    .in("coordinator/ForwardRequest", "RetryOutcomes.unknownOnFailure(mine, result)", "result")
                    .breaks("I8")
                    .foundBy("disks", 4),
            PlantedBug.named("read repair is left out")
                    .in(
                            "coordinator/ReadRequest",
                            "known == null || !call.isPrimary || known.merge(merged) == known",
                            "known == null || !known.isEmpty()")
                    .breaks("I4")
                    .foundBy("crashes", 4),
            PlantedBug.named("an answer does not end a silence")
                    .in("membership/ResponseTracker", "sinceNanos.set(NOTHING_WAITS);", "")
                    .breaks("VIEW")
                    .foundBy("swarm", 1),
            PlantedBug.named("who is suspected is never probed again")
                    .in(
                            "membership/DetectorState",
                            "return observations.nowNanos() < dueNanos\n",
                            "return dueNanos > 0\n")
                    .breaks("VIEW")
                    .foundBy("swarm", 11),
            PlantedBug.named("a digest leaves out what was seen")
                    .in(
                            "merkle/Digest",
                            "VersionSetCodec.encodeCausality(set)",
                            "VersionSetCodec.encodeCausality(VersionSet.of("
                                    + "io.dynamo.core.versioning.CausalContext.EMPTY, set.versions()))")
                    .breaks("I4")
                    .foundBy("repair", 486),
            PlantedBug.named("a failed commit leaves the trees as they are")
                    .in("antientropy/PartitionTrees", "if (hasFailed) {", "if (hasFailed && key == null) {")
                    .breaks("I4")
                    .foundBy("repair", 8),
            PlantedBug.named("the node that compares takes and does not give")
                    .in(
                            "antientropy/TreeRequestHandler",
                            "boolean wanted = lacks(set, request.known());",
                            "boolean wanted = false;")
                    .breaks("I4")
                    .foundBy("repair", 6),
            PlantedBug.named("who is suspected is not asked at all")
                    .in(
                            "coordinator/ReplicaPlan",
                            "return new ReplicaPlan(ordered.toArray(Peer[]::new), preferences.owners());",
                            "ordered.removeIf(Peer::isSuspected);return new ReplicaPlan(ordered.toArray(Peer[]::new),"
                                    + " Math.min(preferences.owners(), ordered.size()));")
                    .breaks("WRITEABLE")
                    .foundBy("swarm", 1),
            PlantedBug.named("a hint is let go when it is sent")
                    .in("handoff/Handoff", "open.add(request);", """
                        open.add(request);
                        if (!delivery.item().isMissedWrite()) {
                            pending.handedOver(delivery.item(), delivery.target().id());
                        }
                        """)
                    .breaks("HINT", "I1", "I6", "I8")
                    .foundBy("fallbacks", 1),
            PlantedBug.named("a missed write is settled when it is sent")
                    .in("handoff/Handoff", "open.add(request);", """
                        open.add(request);
                        if (delivery.item().isMissedWrite()) {
                            pending.handedOver(delivery.item(), delivery.target().id());
                        }
                        """)
                    .breaks("I4")
                    .foundBy("missed-writes", 41),
            PlantedBug.named("a missed write is settled although it has become more")
                    .in("handoff/PendingHandoffs", "replica.look(sent.key()).set().equals(sent.set()) && ", "")
                    .breaks("I4")
                    .foundBy("missed-writes", 66),
            PlantedBug.named("missed writes are not noted")
                    .in("coordinator/WriteRequest", "if (!missed.isEmpty()) {", "if (missed.size() > 9) {")
                    .breaks("I4")
                    .foundBy("missed-writes", 5),
            PlantedBug.named("a hint is let go although it has become more")
                    .in("handoff/PendingHandoffs", " || !record.set().equals(sent)", "")
                    .breaks("HINT", "I1", "I6", "I8")
                    .foundBy("fallbacks", 9),
            PlantedBug.named("a hint is let go when the first of its owners has it")
                    .in("handoff/PendingHandoffs", "record.hint().without(target)", "Hint.NONE")
                    .breaks("HINT", "I1", "I6", "I8")
                    .foundBy("fallbacks", 1),
            PlantedBug.named("what an earlier run kept for others is not looked for")
                    .in("handoff/PendingHandoffs", "hints.mayBeIn(partition);", "")
                    .breaks("HEAL", "I8")
                    .foundBy("fallbacks", 1),
            PlantedBug.named("a node that has lost its data answers readers")
                    .in(
                            "node/ReplicaRequestHandler",
                            "boolean isRecovering = shared.isRecovering(store, partition);",
                            "boolean isRecovering = false;")
                    .breaks("I6")
                    .foundBy("returns", 6),
            PlantedBug.named("who has lost its data catches up with one owner only")
                    .in(
                            "antientropy/PartitionRecovery",
                            "stopAwaiting(partition, with.peer());",
                            "List.copyOf(others(partition)).forEach(any -> stopAwaiting(partition, any));")
                    .breaks("I1", "I6")
                    .foundBy("returns", 5),
            PlantedBug.named("a comparison is one whatever came of it")
                    .in(
                            "antientropy/ExchangeResult",
                            "return state == State.EQUAL || state == State.COMPLETE || state == State.TAKEN;",
                            "return true;")
                    .breaks("I1", "I6")
                    .foundBy("returns", 105),
            PlantedBug.named("a crash ends catching up")
                    .in("datadir/RecoveryState", "KEY, next.bytes()", "KEY, Progress.DONE.bytes()")
                    .breaks("I1", "I6")
                    .foundBy("returns", 5),
            PlantedBug.named("the write buffer has no bound")
                    .in("replica/WriteBuffer", "if (before >= max) {", "if (before >= 100 * max) {")
                    .breaks("I11")
                    .foundBy("buffered", 22),
            PlantedBug.named("a sync that was asked for is acknowledged from the write buffer")
                    .in("replica/RecordPolicy", "entriesMax, true, 0)", "entriesMax, true, aheadMax)")
                    .breaks("I8")
                    .foundBy("buffered", 9),
            PlantedBug.named("one of N is to sync, and is not told")
                    .in("coordinator/WriteRequest", "|| peer == syncing;", "|| peer == syncing && peer.isSelf();")
                    .breaks("I8")
                    .foundBy("buffered", 11),
            PlantedBug.named("an expired winner makes way for the loser")
                    .in(
                            "client/StoreClient",
                            "isLastWriteOnly ? result.set().lastWriteOnly() : result.set();",
                            "isLastWriteOnly ? living(result.set()).lastWriteOnly() : result.set();")
                    .in("client/StoreClient", "    TypedReadResult<V> toRead(", """
                        private VersionSet living(VersionSet all) {
                            long now = node.runtime().wallMillis();
                            return VersionSet.of(
                                    all.context(),
                                    all.versions().stream().filter(one -> !one.isExpiredAt(now)).toList());
                        }

                        TypedReadResult<V> toRead(\
                        """)
                    .breaks("I12")
                    .foundBy("expiry", 4),
            PlantedBug.named("an expired value is read until it is overwritten")
                    .in("client/StoreClient", "visible.asOf(node.runtime().wallMillis())", "visible")
                    .breaks("I5")
                    .foundBy("expiry", 1),
            PlantedBug.named("who stores a version counts its lifetime anew")
                    .in("replica/Replica", "StoredRecord merged = record.merge(received)", """
                        List<Version> anew = new ArrayList<>();
                        for (Version one : received.versions()) {
                            long end = one.expiresAtMillis() == 0 ? 0 : one.expiresAtMillis() + 1_000;
                            anew.add(new Version(one.dot(), one.timestamp(), end, one.writeId(), one.value()));
                        }
                        StoredRecord merged = record.merge(VersionSet.of(received.context(), anew))\
                        """)
                    .in("replica/Replica", "import java.util.function.Consumer;", """
                        import java.util.ArrayList;
                        import java.util.List;
                        import java.util.function.Consumer;
                        """)
                    .breaks("I9")
                    .foundBy("expiry", 1));
}
