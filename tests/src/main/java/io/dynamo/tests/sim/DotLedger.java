package io.dynamo.tests.sim;

import io.dynamo.api.WriteId;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Slice;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.VersionSetCodec;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.spi.Frame;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testkit.internal.VirtualCluster;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Records every version that nodes send or store, by its dot. Checks that a dot never identifies two writes (I9). */
final class DotLedger {

    final List<String> violations = new ArrayList<>();
    private final TreeMap<Dot, Version> byDot = new TreeMap<>();
    private final Map<WriteId, List<Dot>> byWrite = new TreeMap<>();
    private final Map<String, List<CausalContext>> handedOff = new TreeMap<>();
    private final Map<String, List<Version>> expiring = new TreeMap<>();
    private final Map<String, List<Version>> byValue = new TreeMap<>();
    private final Map<String, List<Version>> byKey = new TreeMap<>();
    private final Map<Dot, List<Version>> successors = new LinkedHashMap<>();
    private final Map<Dot, Integer> numbers = new TreeMap<>();
    private final Map<Dot, VersionSet> firstRecords = new TreeMap<>();
    private final Map<Dot, String> creators = new TreeMap<>();
    private final Set<Dot> rejectedDots = new TreeSet<>();
    // The key of each read, by coordinator and request.
    private final Map<String, String> reads = new LinkedHashMap<>();
    private final CoordinationChecker coordinationChecker;

    DotLedger(CoordinationChecker coordinationChecker) {
        this.coordinationChecker = coordinationChecker;
    }

    /** Records the versions in a frame. */
    void sent(String from, String to, Frame frame) {
        Envelope envelope = MessageFrame.open(frame);
        Message message = envelope.message();
        if (message instanceof GetReplicaRequest get) {
            reads.put(from + "/" + envelope.request(), nameOf(get.store(), get.key()));
        }
        if (message instanceof CoordinatePutRequest put) {
            coordinationChecker.forwarded(from, to, envelope.request(), put, nameOf(put.store(), put.key()));
        } else if (message instanceof CoordinatePutResponse answer) {
            coordinationChecker.answered(from, to, envelope.request(), answer);
        } else if (message instanceof CoordinateBatchRequest batch) {
            for (CoordinatePutRequest put : batch.puts()) {
                coordinationChecker.forwarded(from, to, envelope.request(), put, nameOf(put.store(), put.key()));
            }
        } else if (message instanceof CoordinateBatchResponse answer) {
            coordinationChecker.answered(from, to, envelope.request(), answer.fates());
        } else if (message instanceof GetReplicaRequest get) {
            coordinationChecker.looked(from, nameOf(get.store(), get.key()));
        } else if (message instanceof PutReplicaRequest put) {
            // The node that creates a version is the first to send or store it.
            enter(from, nameOf(put.store(), put.key()), put.set());
        } else if (message instanceof BatchReplicaRequest batch && batch.isWrite()) {
            batch.entries().forEach(entry -> enter(from, nameOf(batch.store(), entry.key()), entry.set()));
        } else if (message instanceof GetReplicaResponse get) {
            enter(from, reads.getOrDefault(to + "/" + envelope.request(), "?"), get.set());
        } else if (message instanceof Heartbeat) {
            coordinationChecker.heartbeat(from);
        }
    }

    private static String nameOf(String store, byte[] key) {
        return store + "/" + new String(key, StandardCharsets.UTF_8);
    }

    /** Decodes the version set of a stored record: format, checksum, a flag, the actor if the flag is set, the set. */
    static VersionSet setIn(byte[] record) {
        int from = record[5] == 0 ? 6 : 30;
        return VersionSetCodec.decode(new Slice(record, from, record.length - from));
    }

    /** Returns what readers see of a record: where the last write wins, replicas keep the losers, too. */
    static VersionSet visible(String store, VersionSet set) {
        return store.equals(VirtualCluster.LWW_STORE) ? set.lastWriteOnly() : set;
    }

    /** Records the versions in a batch that a node writes to its disk. */
    void stored(String node, WriteBatch batch) {
        for (WriteBatch.Change change : batch.changes()) {
            byte[] value = change.value();
            if (change.space() == KeySpace.RECORDS && value != null) {
                StoredKey key = StoredKey.parse(change.key());
                enter(node, nameOf(key.store(), key.key()), setIn(value));
            }
        }
    }

    /** Records the dots in a batch that a disk has rejected. A later write may cover them, though none was sent. */
    void rejected(WriteBatch batch) {
        for (WriteBatch.Change change : batch.changes()) {
            byte[] value = change.value();
            if (change.space() == KeySpace.RECORDS && value != null) {
                setIn(value).versions().forEach(version -> rejectedDots.add(version.dot()));
            }
        }
    }

    /** Records the versions that a node sent, stored or returned. */
    void enter(String node, String key, VersionSet set) {
        for (Version version : set.versions()) {
            Version before = byDot.putIfAbsent(version.dot(), version);
            if (before == null) {
                firstRecords.put(version.dot(), set);
                creators.put(version.dot(), node);
                dotsOf(version.writeId())
                        .forEach(attempt -> successors
                                .computeIfAbsent(version.dot(), dot -> new ArrayList<>())
                                .add(byDot.get(attempt)));
                versions(key).stream()
                        .filter(earlier -> set.isReplaced(earlier.dot())
                                || earlier.writeId().equals(version.writeId()))
                        .forEach(earlier -> successors
                                .computeIfAbsent(earlier.dot(), dot -> new ArrayList<>())
                                .add(version));
                enterWrite(node, key, version);
            } else if (before != version && !before.equals(version) && !isSameWrite(before, version)) {
                violations.add("I9 " + describe(key, version) + ": dot " + version.dot() + " also identifies "
                        + describe(key, before) + ", writes " + version.writeId() + " and " + before.writeId());
            }
        }
    }

    /**
     * A replica drops an expired value. A retry that reads the key again may get another timestamp and other tombstone
     * metadata.
     */
    private static boolean isSameWrite(Version first, Version other) {
        return first.writeId().equals(other.writeId())
                && first.expiresAtMillis() == other.expiresAtMillis()
                && (other.isExpiryTombstone() || Objects.equals(first.content(), other.content()))
                && (first.isRetry()
                        || (first.timestamp() == other.timestamp()
                                && (other.isExpiryTombstone()
                                        || Objects.equals(first.tombstoneMetadata(), other.tombstoneMetadata()))));
    }

    private void enterWrite(String node, String key, Version version) {
        List<Dot> dots = byWrite.computeIfAbsent(version.writeId(), ignored -> new ArrayList<>(1));
        for (Dot dot : dots) {
            if (dot.actor().sameIncarnation(version.dot().actor()) && !hasHandedOff(node, key, dot)) {
                violations.add("I3 " + describe(key, version) + ": one incarnation executed write " + version.writeId()
                        + " twice, as " + dot + " and " + version.dot());
            }
        }
        dots.add(version.dot());
        byKey.computeIfAbsent(key, ignored -> new ArrayList<>()).add(version);
        if (version.expiresAtMillis() != 0) {
            expiring.computeIfAbsent(key, ignored -> new ArrayList<>(1)).add(version);
        }
        byte[] value = version.value();
        if (value != null) {
            numbers.put(version.dot(), TestValues.numberIn(value));
            byValue.computeIfAbsent(key + "#" + numberOf(version), ignored -> new ArrayList<>(1))
                    .add(version);
        }
        String wrong = coordinationChecker.executed(node, version.writeId(), key);
        if (!wrong.isEmpty()) {
            violations.add("I3 " + describe(key, version) + ": " + wrong);
        }
    }

    /**
     * Records that a fallback has delivered and deleted all hints of a key. If it then reaches no replica of the key,
     * it may execute the same write again, to stay writeable (traps T31).
     */
    void handedOff(String node, String key, VersionSet set) {
        handedOff
                .computeIfAbsent(node + "/" + key, ignored -> new ArrayList<>(1))
                .add(set.context());
    }

    private boolean hasHandedOff(String node, String key, Dot dot) {
        return handedOff.getOrDefault(node + "/" + key, List.of()).stream().anyMatch(context -> context.contains(dot));
    }

    private static String describe(String key, Version version) {
        byte[] value = version.value();
        return value == null ? key + ": a delete" : TestValues.describe(value);
    }

    /** Returns the known versions of an actor. */
    Collection<Version> createdBy(Actor actor) {
        return byDot.subMap(new Dot(actor, 1), true, new Dot(actor, Long.MAX_VALUE - 1), true)
                .values();
    }

    /** Returns whether a dot is known: of a version, or of the retry of a write, whether there was one or not. */
    boolean knows(Dot dot) {
        return byDot.containsKey(dot)
                || rejectedDots.contains(dot)
                || byWrite.keySet().stream().anyMatch(id -> Dot.ofRetry(id).equals(dot));
    }

    /** Returns the dots of deletes whose write ids no client knows. */
    List<Dot> deletesOtherThan(Collection<WriteId> known) {
        List<Dot> dots = new ArrayList<>();
        byWrite.forEach((id, created) -> {
            Version first = byDot.get(created.get(0));
            if (first != null && first.value() == null && !known.contains(id)) {
                dots.addAll(created);
            }
        });
        return dots;
    }

    /** Returns one version of each put that was executed twice. */
    List<Version> executedTwice() {
        List<Version> versions = new ArrayList<>();
        for (List<Dot> dots : byWrite.values()) {
            Version first = dots.size() < 2 ? null : byDot.get(dots.get(0));
            if (first != null && !first.isTombstone()) {
                versions.add(first);
            }
        }
        return versions;
    }

    /** Returns the versions of a key that have an expiry time. */
    List<Version> expiring(String key) {
        return expiring.getOrDefault(key, List.of());
    }

    /** Returns the versions of a key that were first seen after one of them. */
    List<Version> after(String key, Version version) {
        List<Version> all = versions(key);
        return all.subList(all.indexOf(version) + 1, all.size());
    }

    /** Returns the versions of a write. */
    List<Version> versionsOf(String key, int number) {
        return byValue.getOrDefault(key + "#" + number, List.of());
    }

    /** Returns all versions of a key, in the order in which they were first seen. */
    List<Version> versions(String key) {
        return byKey.getOrDefault(key, List.of());
    }

    /** Returns the number of the client's write that created a value; -1 for any other version. */
    int numberOf(Version version) {
        return numbers.getOrDefault(version.dot(), -1);
    }

    /** Returns the versions that were written after this one had been replaced, and the other attempts of its write. */
    List<Version> successorsOf(Version version) {
        return successors.getOrDefault(version.dot(), List.of());
    }

    /** Returns whether a context has a version, but no other write that has replaced it. */
    boolean isCurrentIn(CausalContext context, Version version) {
        return context.contains(version.dot())
                && successorsOf(version).stream()
                        .noneMatch(next -> !next.writeId().equals(version.writeId()) && context.contains(next.dot()));
    }

    /** Returns whether the writes of a context have replaced the first attempt of a write without seeing its retry. */
    boolean isOnlyFirstAttemptReplaced(String key, int number, CausalContext context) {
        List<Version> attempts = versionsOf(key, number).stream()
                .filter(version -> context.contains(version.dot()))
                .toList();
        // A write may cover the dot of a retry before that retry is created.
        return attempts.size() > 1
                && attempts.stream().allMatch(version -> version.isRetry() == isCurrentIn(context, version))
                && attempts.stream()
                        .flatMap(version -> successorsOf(version).stream())
                        .filter(next -> !attempts.contains(next) && context.contains(next.dot()))
                        .noneMatch(next -> hasDropped(
                                firstRecordOf(next),
                                Dot.ofRetry(attempts.getFirst().writeId())));
    }

    /** A coordinator that has only the retry keeps it, although its write may cover the first attempt. */
    private static boolean hasDropped(VersionSet record, Dot dot) {
        return record.context().contains(dot)
                && record.versions().stream().noneMatch(version -> version.dot().equals(dot));
    }

    /** Returns the record in which the coordinator of a version stored it. */
    VersionSet firstRecordOf(Version version) {
        return firstRecords.getOrDefault(version.dot(), VersionSet.EMPTY);
    }

    String creatorOf(Version version) {
        return creators.getOrDefault(version.dot(), "");
    }

    List<Dot> dotsOf(WriteId id) {
        return byWrite.getOrDefault(id, List.of());
    }
}
