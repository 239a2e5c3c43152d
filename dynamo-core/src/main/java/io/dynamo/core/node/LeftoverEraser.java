package io.dynamo.core.node;

import io.dynamo.api.Expiry;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.replica.Leftovers;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Lifetime;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.internal.operation.Failures;
import io.dynamo.spi.internal.ByteStore.Attempt;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Deletes {@link Leftovers} with an ordinary write, and hides them from the reads that come first (ADR 0045). Nothing
 * waits for such a delete. If it fails, the record stays in the queue of its primaries. Thread-safe.
 */
public final class LeftoverEraser {
    private static final int IN_FLIGHT_MAX = 256;
    private static final WritePlan PLAN =
            new WritePlan(/* w= */ 1, /* pw= */ 0, /* durable= */ 0, TimeUnit.SECONDS.toNanos(5), /* trace= */ false);

    private final NodeServices services;
    private final LocalRequests requests;
    private final AtomicLong ids;
    private final Set<String> inFlight = new ConcurrentSkipListSet<>();

    LeftoverEraser(NodeServices services, LocalRequests requests) {
        this.services = services;
        this.requests = requests;
        this.ids = new AtomicLong(services.runtime().random("leftovers").nextLong());
    }

    /** Starts to delete the leftovers of a record that this node stores. */
    void erase(StoredKey key, VersionSet set) {
        var _ = erase(key.store(), services.stores().generation(key.store()), key.key(), set);
    }

    /**
     * Starts to delete the leftovers of a record, and returns it with tombstones in their place.
     *
     * @param generation the store's generation when the record was read
     * @param set the record, without expired values
     */
    public VersionSet erase(String store, long generation, byte[] key, VersionSet set) {
        List<Version> leftovers = Leftovers.in(set);
        if (leftovers.isEmpty()) {
            return set;
        }
        WriteCommand delete = delete(set, leftovers);
        String name = store + "/" + new String(key, StandardCharsets.UTF_8);
        if (inFlight.size() < IN_FLIGHT_MAX && inFlight.add(name)) {
            var _ = Failures.attempt(() -> requests.put(store, generation, key, delete, PLAN))
                    .whenComplete((_, _) -> inFlight.remove(name));
        }
        return VersionSet.of(
                set.context(),
                set.versions().stream()
                        .map(one -> leftovers.contains(one) ? delete.version(one.dot(), one.timestamp(), 0) : one)
                        .toList());
    }

    /** Builds a delete of the whole record if the key is absent, and otherwise of the leftovers alone. */
    private WriteCommand delete(VersionSet set, List<Version> leftovers) {
        WriteId id = new WriteId(services.clock().millis(), ids.incrementAndGet());
        Document.@Nullable Stamped cleared = Leftovers.history(set, leftovers)
                .map(history ->
                        history.clear().stamp(id, services.lowWatermark().writersMillis(), /* previous= */ null))
                .orElse(null);
        CausalContext seen = cleared != null
                ? set.context()
                : CausalContext.of(
                        List.of(), leftovers.stream().map(Version::dot).toList());
        return new WriteCommand(
                id,
                seen,
                /* blind= */ false,
                set.highestTimestamp(),
                /* value= */ null,
                Expiry.NEVER,
                Attempt.ANONYMOUS,
                /* restored= */ false,
                cleared == null ? 0 : cleared.sinceMillis(),
                cleared == null ? null : Document.CODEC.encode(cleared.document()),
                Lifetime.UNKNOWN,
                /* precedence= */ 0);
    }
}
