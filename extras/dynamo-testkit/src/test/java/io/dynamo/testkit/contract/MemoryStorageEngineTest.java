package io.dynamo.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MemoryStorageEngineTest extends StorageEngineContract {

    @Override
    protected StorageEngine open(Path directory) {
        return engineOf(256 << 20);
    }

    @Test
    void write_pastTheLimit_failsNamingItAndAppliesNothing() {
        try (StorageEngine engine = engineOf(1_024)) {
            assertThat(put(engine, "a", 500)).isNull();
            StorageException failure = write(
                    engine,
                    new WriteBatch()
                            .delete(KeySpace.RECORDS, bytes("zzz"))
                            .put(KeySpace.META, bytes("m"), new byte[1])
                            .put(KeySpace.RECORDS, bytes("b"), new byte[600]));
            assertThat(failure).hasMessageContaining("storage.memory.max-bytes = 1024");
            assertThat(engine.get(KeySpace.META, bytes("m"))).isNull();
            assertThat(engine.get(KeySpace.RECORDS, bytes("b"))).isNull();
            assertThat(engine.statistics()).containsEntry("entries", 1L).containsEntry("bytes", 565L);
        }
    }

    @Test
    void write_replacingAtTheLimit_isAccepted() {
        try (StorageEngine engine = engineOf(1_024)) {
            assertThat(put(engine, "a", 900)).isNull();
            assertThat(put(engine, "a", 959)).isNull();
            assertThat(put(engine, "a", 960)).isNotNull();
            assertThat(engine.statistics()).containsEntry("bytes", 1_024L);
        }
    }

    @Test
    void write_onlyDeletesWhenFull_isAcceptedAndFreesMemory() {
        try (StorageEngine engine = engineOf(1_024)) {
            assertThat(put(engine, "a", 447)).isNull();
            assertThat(put(engine, "b", 447)).isNull();
            assertThat(put(engine, "c", 0)).isNotNull();
            assertThat(write(engine, new WriteBatch().delete(KeySpace.RECORDS, bytes("a"))))
                    .isNull();
            assertThat(put(engine, "c", 447)).isNull();
            assertThat(write(engine, new WriteBatch().deleteRange(KeySpace.RECORDS, bytes(""), bytes("z"))))
                    .isNull();
            assertThat(engine.statistics()).containsEntry("entries", 0L).containsEntry("bytes", 0L);
        }
    }

    @Test
    void provider_settings_areReadAndChecked() {
        MemoryStorageProvider provider = new MemoryStorageProvider();
        assertThat(provider.name()).isEqualTo("memory");
        assertThat(provider.defaultDurability()).isEqualTo(Durability.BUFFERED);
        PluginConfig good = new PluginConfig("storage.memory", Map.of("max-bytes", new Setting("2KiB", "test")));
        try (StorageEngine engine = provider.configure(good).open()) {
            assertThat(good.problems()).isEmpty();
            assertThat(engine.statistics()).containsEntry("bytes.max", 2_048L);
        }
        PluginConfig bad = new PluginConfig("storage.memory", Map.of("max-byte", new Setting("2KiB", "test")));
        provider.configure(bad);
        assertThat(bad.problems())
                .singleElement()
                .asString()
                .contains("max-byte = 2KiB", "nearest known: storage.memory.max-bytes");
    }

    private static @Nullable StorageException put(StorageEngine engine, String key, int size) {
        return write(engine, new WriteBatch().put(KeySpace.RECORDS, bytes(key), new byte[size]));
    }

    private static @Nullable StorageException write(StorageEngine engine, WriteBatch batch) {
        List<@Nullable StorageException> outcome = new ArrayList<>();
        engine.write(batch, Durability.BUFFERED, outcome::add);
        return outcome.get(0);
    }

    private static StorageEngine engineOf(int bytesMax) {
        Map<String, Setting> settings = Map.of("max-bytes", new Setting(bytesMax + "B", "test"));
        return new MemoryStorageProvider()
                .configure(new PluginConfig("storage.memory", settings))
                .open();
    }
}
