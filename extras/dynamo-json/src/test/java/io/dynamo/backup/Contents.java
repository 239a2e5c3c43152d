package io.dynamo.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Shows the keys of a store with their siblings, as text. */
final class Contents {
    private Contents() {}

    static Store<byte[]> store(Dynamo dynamo, String name) {
        return dynamo.store(
                name, Codec.bytes(), name.startsWith("lww") ? Reconciler.lastWriteWins() : Reconciler.siblings());
    }

    /** Each character of the text is one byte. */
    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** A value that expires is followed by its time. */
    static Map<String, Set<String>> of(Dynamo dynamo, String name) {
        Map<String, Set<String>> all = new TreeMap<>();
        store(dynamo, name).scan("").forEach(entry -> {
            Set<String> values = new TreeSet<>();
            for (int i = 0; i < entry.read().siblings().size(); i++) {
                String value = new String(entry.read().siblings().get(i), StandardCharsets.ISO_8859_1)
                        + entry.read().expiresAt().map(end -> " until " + end).orElse("");
                assertThat(values.add(value))
                        .as("%s is in %s once", value, entry.key())
                        .isTrue();
            }
            all.put(entry.key(), values);
        });
        return all;
    }

    static LocalCluster cluster(int nodes, String... settings) {
        DynamoConfig config =
                DynamoConfig.empty().with("cluster.partitions", "8").with("request.timeout", "10s");
        for (int i = 0; i < settings.length; i += 2) {
            config = config.with(settings[i], settings[i + 1]);
        }
        return DynamoNode.local(nodes, config);
    }
}
