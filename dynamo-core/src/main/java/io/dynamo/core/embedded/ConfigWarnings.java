package io.dynamo.core.embedded;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.NodeSettings.StoreDurability;
import io.dynamo.core.config.NodeSettings.StoreSettings;
import java.util.ArrayList;
import java.util.List;

/** Finds settings that are valid, but probably a mistake. They are logged when a node opens. */
final class ConfigWarnings {

    private ConfigWarnings() {}

    static List<String> find(NodeSettings settings, boolean isInMemory) {
        List<String> warnings = new ArrayList<>();

        if (isInMemory) {
            settings.stores().forEach((name, store) -> checkDurability(name, store, warnings));
        }
        return warnings;
    }

    /** Warns if a store asks for synced writes. It is no error: one configuration may serve several engines. */
    private static void checkDurability(String name, StoreSettings store, List<String> warnings) {
        String chosen = store.durability()
                .filter(durability -> durability != StoreDurability.BUFFERED)
                .map(durability -> ".durability = " + (durability == StoreDurability.SYNC ? "sync" : "one-of-n"))
                .orElse("");
        int durable = store.defaults().durable();
        if (!chosen.isEmpty() || durable > 0) {
            warnings.add("stores." + name + (chosen.isEmpty() ? ".durable = " + durable : chosen)
                    + " requires a disk, but this storage engine is not persistent: writes are acknowledged in memory");
        }
    }
}
