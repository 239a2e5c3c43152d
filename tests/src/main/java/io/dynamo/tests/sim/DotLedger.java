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
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.Message;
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
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Records every version that nodes send or store, by its dot. Checks that a dot never identifies two writes (I9). */
final class DotLedger {

    final List<String> violations = new ArrayList<>();
    private final TreeMap<Dot, Version> byDot = new TreeMap<>();
    private final Map<WriteId, List<Dot>> byWrite = new TreeMap<>();
    private final Map<String, List<CausalContext>> handedOff = new TreeMap<>();
    private final Map<String, List<Version>> expiring = new TreeMap<>();
    private final Map<String, List<Version>> byValue = new TreeMap<>();
    private final Map<String, List<Version>> byKey = new TreeMap<>();
    private final Map<Dot, Long> firstSeenMillis = new TreeMap<>();
    private final CoordinationChecker coordinationChecker;
    private final LongSupplier latestWallMillis;

    DotLedger(CoordinationChecker coordinationChecker) {
        this(coordinationChecker, () -> 0);
    }

    /**
     * @param latestWallMillis returns the time of the wall clock that is furthest ahead
     */
    DotLedger(CoordinationChecker coordinationChecker, LongSupplier latestWallMillis) {
        this.coordinationChecker = coordinationChecker;
        this.latestWallMillis = latestWallMillis;
    }

    /** Records the versions in a frame. */
    void sent(String from, String to, Frame frame) {
        Envelope envelope = MessageFrame.open(frame);
        Message message = envelope.message();
        if (message instanceof CoordinatePutRequest put) {
            coordinationChecker.forwarded(from, to, envelope.request(), put, nameOf(put.store(), put.key()));
        } else if (message instanceof CoordinatePutResponse answer) {
            coordinationChecker.answered(from, to, envelope.request(), answer);
        } else if (message instanceof GetReplicaRequest get && get.newerThan().isEmpty()) {
            coordinationChecker.looked(from, nameOf(get.store(), get.key()));
        } else if (message instanceof PutReplicaRequest put) {
            // The node that creates a version is the first to send or store it.
            enter(from, nameOf(put.store(), put.key()), put.set());
        } else if (message instanceof GetReplicaResponse get) {
            enter(from, "?", get.set());
        } else if (message instanceof Handshake) {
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

    /** Records the versions that a node sent, stored or returned. */
    void enter(String node, String key, VersionSet set) {
        for (Version version : set.versions()) {
            Version before = byDot.putIfAbsent(version.dot(), version);
            if (before == null) {
                enterWrite(node, key, version);
            } else if (before != version && !before.equals(version) && !isExpired(before, version)) {
                violations.add("I9 " + describe(key, version) + ": dot " + version.dot() + " also identifies "
                        + describe(key, before) + ", writes " + version.writeId() + " and " + before.writeId());
            }
        }
    }

    /** Returns whether a version is the tombstone that a replica stores in place of an expired value. */
    private static boolean isExpired(Version value, Version version) {
        return value.expiresAtMillis() != 0 && value.asTombstone().equals(version);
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
            expiring.computeIfAbsent(TestValues.keyIn(version.value()), ignored -> new ArrayList<>(1))
                    .add(version);
            firstSeenMillis.put(version.dot(), latestWallMillis.getAsLong());
        }
        byte[] value = version.value();
        if (value != null) {
            byValue.computeIfAbsent(
                            TestValues.keyIn(value) + "#" + TestValues.numberIn(value), ignored -> new ArrayList<>(1))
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

    /** Returns whether a dot is known: of a version, or of the repeat of a write, whether there was one or not. */
    boolean knows(Dot dot) {
        return byDot.containsKey(dot)
                || byWrite.keySet().stream().anyMatch(id -> Dot.ofRepeat(id).equals(dot));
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
        List<Version> all = byKey.getOrDefault(key, List.of());
        return all.subList(all.indexOf(version) + 1, all.size());
    }

    /** Returns the versions of a write. */
    List<Version> versionsOf(String key, int number) {
        return byValue.getOrDefault(key + "#" + number, List.of());
    }

    /** Returns when an expiring version was first seen, by the wall clock that is furthest ahead. */
    long firstSeenMillis(Dot dot) {
        return firstSeenMillis.getOrDefault(dot, 0L);
    }

    List<Dot> dotsOf(WriteId id) {
        return byWrite.getOrDefault(id, List.of());
    }
}
