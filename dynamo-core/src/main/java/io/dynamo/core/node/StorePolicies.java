package io.dynamo.core.node;

import io.dynamo.api.admin.RestoreLimits;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.NodeSettings.StoreDurability;
import io.dynamo.core.config.NodeSettings.StoreSettings;
import io.dynamo.core.datadir.StoreDefinitions;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.tombstone.PurgeLane;
import io.dynamo.core.tombstone.PurgePolicy;
import io.dynamo.core.versioning.Truncation;
import io.dynamo.spi.Durability;
import java.time.Duration;

/** Derives the policy of each store, and that of purging, from its definition and the configuration. Thread-safe. */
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
     * Returns how old a tombstone must be before it is purged, and how long an incarnation must have ended before its
     * entries are pruned. By then no frame, no session and no retried write may refer to older versions. The id of a write may
     * be ahead of its timestamp by {@code clock.skew-max}.
     */
    PurgePolicy purgePolicy() {
        NodeSettings.Requests requests = settings.requests();
        long millis = Math.max(
                Math.max(
                        requests.messageLifetime().toMillis(),
                        requests.sessionLifetime().toMillis()),
                2 * requests.idTtl().toMillis() + requests.clockSkewMax().toMillis());
        return new PurgePolicy(
                millis,
                PurgeLane.everyNanos(settings.antiEntropy()) > 0,
                settings.antiEntropy().purgeEntries().orElse(0),
                store -> policy(store).lastWriteOnly());
    }

    /** Returns about how long a tombstone stays: its age, and the wait of a purge round. Zero if nothing is purged. */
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
                        false,
                        store.writeBuffer().orElse(0)),
                store.durability().filter(StoreDurability.ONE_OF_N::equals).isPresent(),
                store.blindPut(),
                limits.siblingsMax(),
                limits.siblingsWarn(),
                limits.recordBytesMax(),
                restoreLimits);
    }
}
