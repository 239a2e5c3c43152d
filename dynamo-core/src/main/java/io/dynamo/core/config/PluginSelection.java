package io.dynamo.core.config;

import io.dynamo.internal.Library;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.internal.ConfigUnits;
import java.util.List;

/**
 * A plug-in that the configuration selects, with its settings.
 *
 * @param name the name of the plug-in, for example {@code rocksdb}
 * @param chosenBy the setting that selects it, with value and origin, for messages
 */
public record PluginSelection(String name, PluginConfig config, String chosenBy) {

    /** Returns the error message for a missing plug-in, given the names of those that were found. */
    public String notFoundMessage(List<String> found) {
        String remedy = switch (name) {
            case "rocksdb" -> "add the dependency io.dynamo:dynamo-storage-rocksdb:" + Library.VERSION;
            case "grpc" -> "add the dependency io.dynamo:dynamo-transport-grpc:" + Library.VERSION;
            default ->
                "nearest known: " + ConfigUnits.nearest(name, found)
                        + "; correct the name, or add the jar of the plug-in";
        };
        return chosenBy + "; found on the class path: " + String.join(", ", found) + "; " + remedy
                + ". If jars are merged into one, their files in META-INF/services must be merged too";
    }
}
