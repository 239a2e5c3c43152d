package io.dynamo.examples.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.spi.Durability;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testkit.contract.StorageEngineContract;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The slow engine must keep the contract of every storage engine. */
@Tag("deep")
class SlowStorageEngineTest extends StorageEngineContract {

    @Override
    protected StorageEngine open(Path directory) {
        return slow(Duration.ofNanos(20_000));
    }

    private static StorageEngine slow(Duration delay) {
        PluginConfig config = new PluginConfig("storage.memory", Map.of());
        return new SlowStorageEngine(
                new MemoryStorageProvider().configure(config).open(), () -> delay);
    }

    @Test
    void write_takesLonger() {
        Duration delay = Duration.ofMillis(50);
        try (StorageEngine tested = slow(delay)) {
            long began = System.nanoTime();
            write(tested, new WriteBatch(), Durability.BUFFERED);
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(delay);
        }
    }
}
