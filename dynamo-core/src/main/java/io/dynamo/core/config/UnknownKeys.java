package io.dynamo.core.config;

import io.dynamo.spi.ConfigUnits;
import java.util.LinkedHashSet;
import java.util.Set;

/** Detects unknown settings, and suggests the known ones with the most similar names. */
final class UnknownKeys {

    /** The prefix of top-level keys other than {@code dynamo}. */
    static final String BESIDE = ".";

    private static final String ROOT = "dynamo";

    private UnknownKeys() {}

    /** Returns the known name that is most similar to a foreign top-level key. */
    static String nearestBeside(String key) {
        Set<String> known = new LinkedHashSet<>();
        known.add(ROOT);
        for (SettingDefinition<?> one : Schema.ALL) {
            known.add(one.name().substring(0, one.name().indexOf('.')));
        }
        String nearest = ConfigUnits.nearest(key, known);
        return nearest.equals(ROOT) ? ROOT : ROOT + "." + nearest;
    }

    /** Returns whether a setting is known. Settings of plug-ins always are: the selected plug-in checks its own. */
    static boolean isKnown(String name) {
        return isPlugin(name, Schema.STORAGE_ENGINE)
                || isPlugin(name, Schema.TRANSPORT_TYPE)
                || Schema.ALL.stream().anyMatch(setting -> setting.matches(name));
    }

    /** Returns the most similar known setting or section, with wildcards filled in from the unknown name. */
    static String nearest(String unknown) {
        if (unknown.matches("seeds?")) {
            return "cluster.seeds for a member, client.seeds for a client";
        }
        String[] given = unknown.split("\\.", -1);
        // In stores.durability the name of the store is missing: it is not a store called durability.
        boolean endsInSetting = Schema.ALL.stream().anyMatch(one -> one.name().endsWith("." + given[given.length - 1]));
        int names = endsInSetting ? given.length - 1 : given.length;
        Set<String> known = new LinkedHashSet<>();
        for (SettingDefinition<?> setting : Schema.ALL) {
            String[] parts = setting.name().split("\\.", -1);
            StringBuilder name = new StringBuilder();
            for (int i = 0; i < parts.length; i++) {
                boolean wild = parts[i].equals("NAME") || parts[i].equals("INDEX");
                boolean fill = wild && i < names && !given[i].isEmpty();
                name.append(i == 0 ? "" : ".").append(fill ? given[i] : parts[i]);
                known.add(name.toString());
            }
        }
        known.remove(unknown); // a section that was given a value
        return ConfigUnits.nearest(unknown, known);
    }

    private static boolean isPlugin(String name, SettingDefinition<String> choice) {
        String section = choice.name().substring(0, choice.name().indexOf('.') + 1);
        return name.startsWith(section)
                && name.indexOf('.', section.length()) > 0
                && !name.startsWith(choice.name() + ".");
    }
}
