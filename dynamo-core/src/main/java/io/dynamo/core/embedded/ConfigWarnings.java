package io.dynamo.core.embedded;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.NodeSettings.Member;
import io.dynamo.core.config.NodeSettings.StoreDurability;
import io.dynamo.core.config.NodeSettings.StoreSettings;
import io.dynamo.spi.Address;
import java.util.ArrayList;
import java.util.List;

/** Finds settings that are valid, but probably a mistake. They are logged when a node opens. */
final class ConfigWarnings {

    private ConfigWarnings() {}

    /**
     * Returns the warnings for a node.
     *
     * @param bound the address at which it listens
     * @param isInMemory whether its storage engine has no disk
     */
    static List<String> of(NodeSettings settings, Address bound, boolean isInMemory) {
        List<String> warnings = new ArrayList<>();
        ports(settings, bound, warnings);
        if (isInMemory) {
            settings.stores().forEach((name, store) -> durability(name, store, warnings));
        }
        return warnings;
    }

    /** Warns if other nodes use another port. This is not an error, as a network may map ports. */
    private static void ports(NodeSettings settings, Address bound, List<String> warnings) {
        List<Member> members = settings.cluster().members();
        for (Member member : members) {
            boolean isSelf = member.id().equals(settings.nodeId());
            if (members.size() > 1 && isSelf && member.address().port() != bound.port()) {
                warnings.add(
                        "it listens on port " + bound.port() + ", but cluster.members tells the other nodes to use "
                                + member.address() + ": they cannot reach it unless the port is mapped");
            }
        }
    }

    /**
     * Warns if a store asks for synced writes. This is not an error, as one configuration may serve several engines.
     */
    private static void durability(String name, StoreSettings store, List<String> warnings) {
        String chosen = store.durability()
                .filter(durability -> durability != StoreDurability.BUFFERED)
                .map(durability -> ".durability = " + (durability == StoreDurability.SYNC ? "sync" : "one-of-n"))
                .orElse("");
        int durable = store.defaults().durable().orElse(0);
        if (!chosen.isEmpty() || durable > 0) {
            warnings.add("stores." + name + (chosen.isEmpty() ? ".durable = " + durable : chosen)
                    + " asks for a disk, but this storage engine has none: writes are acknowledged in memory");
        }
    }
}
