package io.dynamo.core.node;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.NodeSettings.Mode;
import io.dynamo.core.config.NodeSettings.StoreDurability;
import io.dynamo.core.config.NodeSettings.StoreSettings;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.tombstone.PurgeLane;
import io.dynamo.core.tombstone.PurgePolicy;
import io.dynamo.core.versioning.Truncation;
import io.dynamo.spi.Durability;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Derives the policy of each store, and that of purging, from the configuration. Thread: any. */
final class StorePolicies {

    private final NodeSettings settings;
    private final Durability defaultDurability;
    private final Map<String, StorePolicy> configured = new TreeMap<>();

    StorePolicies(NodeSettings settings, Durability defaultDurability) {
        this.settings = settings;
        this.defaultDurability = defaultDurability;
        settings.stores().forEach((name, store) -> configured.put(name, policy(name, store)));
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
        return purge.isNoted() ? settings.requests().messageLifetime().plusMillis(purge.millis()) : Duration.ZERO;
    }

    StorePolicy policy(String name) {
        StorePolicy known = configured.get(name);
        return known != null ? known : policy(name, settings.storeDefaults());
    }

    private StorePolicy policy(String name, StoreSettings store) {
        Durability durability = store.durability()
                .map(chosen -> chosen == StoreDurability.SYNC ? Durability.SYNC : Durability.BUFFERED)
                .orElse(defaultDurability);
        NodeSettings.Limits limits = settings.limits();
        return new StorePolicy(
                name,
                new RecordPolicy(
                        durability,
                        store.mode() == Mode.LWW,
                        store.clockTruncation().orElse(Truncation.OFF),
                        false,
                        store.writeBuffer().orElse(0)),
                store.durability().filter(StoreDurability.ONE_OF_N::equals).isPresent(),
                store.blindPut(),
                limits.siblingsMax(),
                limits.siblingsWarn(),
                limits.recordBytesMax());
    }
}
