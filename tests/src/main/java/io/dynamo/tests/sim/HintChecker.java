package io.dynamo.tests.sim;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Slice;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.VersionSetCodec;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testkit.internal.VirtualCluster;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a fallback deletes a hint only after the primary has the record on disk (HINT, Dynamo §4.6). It sees every
 * batch that a node writes. It decodes the bytes itself, so that an error in the product's codec cannot hide a
 * violation.
 */
final class HintChecker {

    private static final int AFTER_CHECKSUM = 1 + Integer.BYTES;
    private static final int ACTOR = 3 * Long.BYTES;

    private final VirtualCluster cluster;
    private final boolean isSynced;
    private final DotLedger ledger;
    private final BiFunction<String, String, CausalContext> pruned;
    private final Consumer<String> violated;
    private final Map<String, Integer> lives = new TreeMap<>();
    private final Map<String, Long> storedNanos = new TreeMap<>();

    /**
     * @param pruned returns the version-vector entries that a node has pruned or purged from a key
     */
    HintChecker(
            VirtualCluster cluster,
            boolean isSynced,
            DotLedger ledger,
            BiFunction<String, String, CausalContext> pruned,
            Consumer<String> violated) {
        this.cluster = cluster;
        this.isSynced = isSynced;
        this.ledger = ledger;
        this.pruned = pruned;
        this.violated = violated;
    }

    /** A stored hint: the primaries that missed the record, and the record. */
    record Hint(List<String> targets, VersionSet set) {}

    static Hint parse(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes).position(AFTER_CHECKSUM + Long.BYTES);
        int count = in.get();
        List<String> targets = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            byte[] target = new byte[in.get()];
            in.get(target);
            targets.add(new String(target, StandardCharsets.UTF_8));
        }
        int set = in.position() + 1 + (in.get() == 0 ? 0 : ACTOR);
        return new Hint(targets, VersionSetCodec.decode(new Slice(bytes, set, bytes.length - set)));
    }

    /**
     * Returns how often a node stored a first hint for a key. Each time it may create siblings, because it knows
     * nothing of those that it created before.
     */
    int lives(String key) {
        return lives.getOrDefault(key, 0);
    }

    /** Checks a batch that a node writes to its disk. */
    void stored(String fallback, WriteBatch batch) {
        for (WriteBatch.Change change : batch.changes()) {
            if (change.space() == KeySpace.HINTS) {
                byte[] value = change.value();
                Hint after = value == null ? new Hint(List.of(), VersionSet.EMPTY) : parse(value);
                StoredKey key = StoredKey.parse(change.key());
                ledger.enter(fallback, key.toString(), after.set());
                byte[] before = cluster.machine(fallback).disk.visibleValue(KeySpace.HINTS, change.key());
                if (before == null && value != null) {
                    lives.merge(key.toString(), 1, Integer::sum);
                }
                keep(fallback, key.toString(), before == null ? null : parse(before), after);
                if (before != null && value == null) {
                    ledger.handedOff(fallback, key.toString(), parse(before).set());
                }
                if (before != null) {
                    parse(before).targets().stream()
                            .filter(target -> !after.targets().contains(target))
                            .forEach(target ->
                                    handedOff(fallback, key, parse(before).set(), target));
                }
            }
        }
    }

    /** Records since when the current hint exists for each primary. */
    private void keep(String fallback, String key, @Nullable Hint before, Hint after) {
        List<String> same = before != null && before.set().equals(after.set()) ? before.targets() : List.of();
        for (String target : after.targets()) {
            if (!same.contains(target)) {
                storedNanos.put(
                        name(fallback, target, key, after.set()),
                        cluster.scheduler().nowNanos());
            }
        }
    }

    /** Includes the context, because the write of a newer hint may fail and leave the old one. */
    private static String name(String fallback, String target, String key, VersionSet set) {
        return fallback + " " + target + " " + key + " " + set.context();
    }

    private void handedOff(String fallback, StoredKey key, VersionSet set, String target) {
        // Without syncing, a crash may have destroyed the primary's copy after it was acknowledged.
        if (!isSynced || !cluster.ids().contains(target) || !cluster.members().isPrimary(target, key, fallback)) {
            return;
        }
        if (target.equals(fallback)) {
            // It is a primary: the same batch makes the hint its own record.
            return;
        }
        if (cluster.machine(target).wipes > 0
                && cluster.machine(target).wipedNanos
                        >= storedNanos.getOrDefault(name(fallback, target, key.toString(), set), 0L)) {
            // The primary had the record and lost it with its whole disk.
            return;
        }

        byte[] record = cluster.machine(target).disk.syncedValue(KeySpace.RECORDS, key.bytes());
        if (!Disks.decode(KeySpace.RECORDS, record)
                .context()
                .join(pruned.apply(target, key.toString()))
                .covers(set.context())) {
            violated.accept("HINT " + key + ": " + fallback + " deletes the hint for " + target
                    + ", whose disk does not have the record");
        }
    }
}
