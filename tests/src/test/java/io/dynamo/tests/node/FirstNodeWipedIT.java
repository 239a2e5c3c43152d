package io.dynamo.tests.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testsupport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first node of the README has no seeds, so it bootstraps a second cluster when it loses its data. */
@Tag("nightly")
class FirstNodeWipedIT {

    private static final Pattern SETTING = Pattern.compile("[a-z]+\\.[a-z]+ = (\"[^\"]+\"|\\[\"[^\"]+\"])");
    private static final ConditionFactory SOON = Awaitility.await().atMost(Duration.ofSeconds(30));

    @TempDir
    Path folder;

    @Test
    void advice_copiedIntoTheConfiguration_bringsTheDataBack() throws Exception {
        int port = FreePorts.inARow(2);
        DynamoConfig none = DynamoConfig.empty();
        DynamoConfig second = none.with("node.id", "b").with("cluster.seeds", "127.0.0.1:" + port);
        try (DynamoNode a = open(none, "a", port);
                DynamoNode b = open(second, "b", port + 1)) {
            SOON.until(() -> a.health().ready() && b.health().ready());
            pages(a).put("home", "kept", Context.none());
        }

        try (DynamoNode wiped = open(none, "wiped", port);
                DynamoNode b = open(second, "b", port + 1)) {
            SOON.until(() -> wiped.health().problem().contains("an empty data directory"));
            List<String> advice = SETTING.matcher(wiped.health().problem())
                    .results()
                    .map(setting -> "dynamo." + setting.group())
                    .toList();
            assertThat(advice).as(wiped.health().problem()).isNotEmpty();
            SOON.untilAsserted(() -> assertThat(b.health().problem()).contains("node a of cluster", "its log"));
            wiped.close();

            DynamoConfig advised = DynamoConfig.load(Files.write(folder.resolve("advised.conf"), advice));
            try (DynamoNode a = open(advised, "empty", port)) {
                SOON.until(() -> a.health().ready() && b.health().ready());
                assertThat(a.status().getMembersList()).hasSize(2);
                assertThat(pages(a).get("home").siblings()).containsExactly("kept");
            }
        }
    }

    private DynamoNode open(DynamoConfig config, String directory, int port) {
        return DynamoNode.open(config.with("storage.engine", "rocksdb")
                .with("storage.rocksdb.path", folder.resolve(directory).toString())
                .with("transport.type", "grpc")
                .with("transport.grpc.port", port));
    }

    private static Store<String> pages(DynamoNode node) {
        return node.store("pages", Codec.utf8(), Reconciler.siblings());
    }
}
