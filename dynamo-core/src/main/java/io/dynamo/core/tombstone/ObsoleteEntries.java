package io.dynamo.core.tombstone;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.PerPartition;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.EndedIncarnations;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.versioning.VersionSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides when obsolete version-vector entries can be {@linkplain Tombstones pruned}. Each entry belongs to an
 * {@link Actor} of one {@link Incarnation}. An entry is obsolete if its incarnation has ended and none of the record's
 * current versions was written under it. Not thread-safe.
 *
 * <p>Primaries that have not pruned yet, and clients with old contexts, still send such entries. So the most recently
 * pruned entries are remembered and removed from everything received. They are kept in memory only: entries that
 * reappear after a restart are pruned again.
 */
final class ObsoleteEntries {

    private final PurgePolicy policy;
    private PerPartition<Map<StoredKey, CausalContext>> pruned = new PerPartition<>();

    ObsoleteEntries(PurgePolicy policy) {
        this.policy = policy;
    }

    /** Returns when {@code policy.entries()} obsolete entries will be old enough; {@link Long#MAX_VALUE} for never. */
    long dueMillis(VersionSet set) {
        if (!policy.isPurgeEnabled() || policy.entries() == 0 || set.context().entries() <= policy.entries()) {
            return Long.MAX_VALUE;
        }
        Map<Actor, Long> ends = EndedIncarnations.endTimes(set.context());
        List<Long> sorted = ends.keySet().stream()
                .filter(actor -> !set.hasLiveVersionOf(actor))
                .map(ends::get)
                .sorted()
                .toList();
        return sorted.size() < policy.entries() ? Long.MAX_VALUE : sorted.get(policy.entries() - 1) + policy.millis();
    }

    /** Returns the obsolete entries whose incarnations ended so long ago that no client still retries their writes. */
    CausalContext prunable(VersionSet set, long nowMillis) {
        return EndedIncarnations.endedBefore(set.context(), nowMillis - policy.millis())
                .only(actor -> !set.hasLiveVersionOf(actor));
    }

    /** Returns whether all of these entries may be pruned. False for entries under which this node still writes. */
    boolean mayPrune(VersionSet set, CausalContext entries, long nowMillis, @Nullable Incarnation current) {
        List<Actor> actors = entries.actors();
        return current != null
                && actors.stream().noneMatch(current::hasCreated)
                && prunable(set, nowMillis)
                        .only(new TreeSet<>(actors)::contains)
                        .equals(entries);
    }

    /** Remembers the last batch pruned in a partition. Entries of earlier batches may return, and are pruned again. */
    void pruned(int partition, Map<StoredKey, CausalContext> batch) {
        pruned.put(partition, batch);
    }

    /** Stops removing recently pruned entries from received records and contexts. */
    void forgetPruned() {
        pruned = new PerPartition<>();
    }

    /** Returns the entries of a key that were pruned in the last batch. */
    CausalContext lastPruned(StoredKey key) {
        Map<StoredKey, CausalContext> batch = pruned.get(key.partition());
        return batch == null ? CausalContext.EMPTY : batch.getOrDefault(key, CausalContext.EMPTY);
    }

    /** Removes recently pruned entries from a received record. */
    VersionSet without(StoredKey key, VersionSet set) {
        return set.without(lastPruned(key), actor -> false);
    }

    /** Removes recently pruned entries from a writer's context. */
    CausalContext without(StoredKey key, CausalContext seen) {
        CausalContext recent = lastPruned(key);
        return recent.isEmpty() ? seen : seen.without(recent, actor -> false);
    }
}
