package io.dynamo.tests.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InterruptedOpenIT {

    @Test
    void open_onAnInterruptedThread_saysSo_andCanBeRetried(@TempDir Path directory) {
        DynamoConfig config = DynamoConfig.empty().with("storage.rocksdb.path", directory);
        DynamoNode.open(config.with("storage.rocksdb.path", directory.resolve("loads-the-library")))
                .close();

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> DynamoNode.open(config).close()).hasMessageContaining("thread was interrupted");
        } finally {
            Thread.interrupted();
        }

        DynamoNode.open(config).close();
    }
}
