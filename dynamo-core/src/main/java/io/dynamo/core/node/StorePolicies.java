package io.dynamo.core.node;

import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.NodeSettings.StoreDurability;
import io.dynamo.core.config.NodeSettings.StoreSettings;
import io.dynamo.core.datadir.StoreDefinitions;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.tombstone.PurgeLane;
import io.dynamo.core.tombstone.PurgePolicy;
import io.dynamo.core.tombstone.Tombstones;
import io.dynamo.core.versioning.Truncation;
import io.dynamo.spi.Durability;
import io.dynamo.spi.internal.RestoreLimits;
import java.time.Duration;

/** Derives each store's policy, and the purge policy, from store definitions and settings. Thread-safe. */
final class StorePolicies {

    private final NodeSettings settings;
    private final Durability defaultDurability;
    private final StoreDefinitions definitions;
    private final RestoreLimits restoreLimits;

    StorePolicies(
            NodeSettings settings,
            StoreDefinitions definitions,
            Durability defaultDurability,
            RestoreLimits restoreLimits) {
        this.settings = settings;
        this.defaultDurability = defaultDurability;
        this.definitions = definitions;
        this.restoreLimits = restoreLimits;
    }

    /**
     * Returns the policy for {@linkplain Tombstones purging} tombstones and obsolete version-vector entries. Their
     * minimum age is the longest time for which a message, a session token or a retried write can refer to an old
     * version. Write ids are kept for twice their retention, and may come from a clock that is {@code clock.skew-max}
     * ahead.
     */
    PurgePolicy purgePolicy() {
        NodeSettings.Requests requests = settings.requests();
        long minAgeMillis = Math.max(
                Math.max(
                        requests.messageLifetime().toMillis(),
                        requests.sessionLifetime().toMillis()),
                2 * requests.idTtl().toMillis() + requests.clockSkewMax().toMillis());
        return new PurgePolicy(
                minAgeMillis,
                /* isPurgeEnabled= */ PurgeLane.everyNanos(settings.antiEntropy()) > 0,
                settings.antiEntropy().purgeEntries().orElse(0), // obsolete entries before a vector is pruned; 0: never
                store -> policy(store).lastWriteOnly());
    }

    /**
     * Estimates how long a tombstone stays: until it has the minimum age, and then for one message lifetime, for which
     * a purge waits. Returns zero if purging is off.
     */
    Duration tombstoneLifetime() {
        PurgePolicy purge = purgePolicy();
        return purge.isPurgeEnabled()
                ? settings.requests().messageLifetime().plusMillis(purge.millis())
                : Duration.ZERO;
    }

    StorePolicy policy(String name) {
        StoreSettings store = settings.store(name);
        Durability durability = store.durability()
                .map(chosen -> chosen == StoreDurability.SYNC ? Durability.SYNC : Durability.BUFFERED)
                .orElse(defaultDurability);
        NodeSettings.Limits limits = settings.limits();
        return new StorePolicy(
                name,
                new RecordPolicy(
                        durability,
                        definitions.of(name).mode() == StoreMode.LWW,
                        store.clockTruncation().orElse(Truncation.OFF),
                        /* isRaised= */ false, // only a single request can raise the durability
                        store.writeBuffer().orElse(0)),
                store.durability().filter(StoreDurability.ONE_OF_N::equals).isPresent(),
                store.blindPut(),
                limits.siblingsMax(),
                limits.siblingsWarn(),
                limits.recordBytesMax(),
                restoreLimits);
    }
}
