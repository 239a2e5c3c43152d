package io.dynamo.core.replica;

import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.api.inspect.LocalRecord.ClockEntry;
import io.dynamo.api.inspect.LocalRecord.LocalVersion;
import io.dynamo.api.inspect.NodeEvent.RecordChanged;
import io.dynamo.core.datadir.StoreDefinitions;
import io.dynamo.core.events.EventSink;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Emits events for the hints and the watched records that a commit has changed. Thread-safe. */
public final class RecordEvents {

    private final EventSink sink;
    private final StoreDefinitions stores;
    // Maps an actor to the id of the member that created it.
    private final Function<Actor, String> members;

    RecordEvents(EventSink sink, StoreDefinitions stores, Function<Actor, String> members) {
        this.sink = sink;
        this.stores = stores;
        this.members = members;
    }

    /** Emits the events of a batch that the engine has written. */
    void emitCommitted(CommitBatch batch, Replica replica) {
        batch.events.forEach(Runnable::run);
        if (sink.isWatching()) {
            for (StoredKey key : new LinkedHashSet<>(batch.keys)) {
                sink.emitToWatchers(key.name(), (node, at) -> new RecordChanged(node, at, replica.localRecord(key)));
            }
        }
    }

    /** Returns the key as the application passed it, without store and partition. */
    public static String keyText(StoredKey key) {
        return new String(key.key(), StandardCharsets.UTF_8);
    }

    LocalRecord toLocalRecord(StoredKey key, StoredRecord record) {
        VersionSet set = record.set();
        List<ClockEntry> clock = new ArrayList<>();
        // Detached dots are writes that were seen out of sequence, so the version vector does not cover them.
        List<ClockEntry> detached = new ArrayList<>();
        set.context().vector().forEach(dot -> clock.add(entry(dot)));
        set.context().detached().forEach(dot -> detached.add(entry(dot)));
        return new LocalRecord(
                key.store(),
                keyText(key),
                localVersions(set, stores.of(key.store()).mode() == StoreMode.LWW),
                clock,
                detached,
                record.hint().targets());
    }

    private List<LocalVersion> localVersions(VersionSet set, boolean isLastWriteOnly) {
        List<Version> visible = (isLastWriteOnly ? set.lastWriteOnly() : set).versions();
        long[] endMillis = set.dropMillis(isLastWriteOnly);
        List<LocalVersion> versions = new ArrayList<>();
        List<Version> leftovers = isLastWriteOnly ? List.of() : Leftovers.in(set);
        for (Version stored : set.versions()) {
            boolean isLeftover = leftovers.contains(stored);
            Version version = isLeftover ? stored.asTombstone() : stored;
            versions.add(new LocalVersion(
                    entry(version.dot()),
                    Instant.ofEpochMilli(HybridClock.millis(version.timestamp())),
                    Optional.ofNullable(version.value()).map(byte[]::clone),
                    /* withheldBytes= */ Optional.empty(),
                    isLeftover ? Optional.empty() : expiry(version, endMillis[versions.size()]),
                    /* isOverruled= */ !visible.contains(stored)));
        }
        return versions;
    }

    private static Optional<Instant> expiry(Version version, long endMillis) {
        if (version.isExpiryTombstone()) {
            // An expiry that a sibling has chosen is not stored, and the time of the write is the only known bound.
            return Optional.of(
                    Instant.ofEpochMilli(Math.max(version.expiresAtMillis(), HybridClock.millis(version.timestamp()))));
        }
        return version.isTombstone() || endMillis == Long.MAX_VALUE
                ? Optional.empty()
                : Optional.of(Instant.ofEpochMilli(endMillis));
    }

    private ClockEntry entry(Dot dot) {
        return new ClockEntry(members.apply(dot.actor()), dot.actor().toString(), dot.counter());
    }
}
