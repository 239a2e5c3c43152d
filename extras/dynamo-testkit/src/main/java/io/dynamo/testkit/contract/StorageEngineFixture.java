package io.dynamo.testkit.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageEngine.Scan;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** The base class of the storage engine contracts. It opens an engine for each test, and provides helper methods. */
public abstract class StorageEngineFixture {

    static final byte[] EMPTY = {};
    static final String[] NOTHING = {};

    /** The engine under test, opened before each test and closed after it. */
    protected StorageEngine engine;

    /** An empty temporary directory for each test. */
    @TempDir
    protected Path temporary;

    /**
     * Opens an engine.
     *
     * @param directory where the engine may keep its files; reopening the same directory must open the same data
     */
    protected abstract StorageEngine open(Path directory);

    @BeforeEach
    void openEngine() {
        engine = open(temporary.resolve("data"));
    }

    @AfterEach
    void closeEngine() {
        engine.close();
    }

    void put(String key, String value) {
        write(new WriteBatch().put(KeySpace.RECORDS, bytes(key), bytes(value)));
    }

    void write(WriteBatch batch) {
        write(engine, batch, Durability.BUFFERED);
    }

    /** Writes a batch, waits for its completion, and asserts that it has succeeded. */
    protected static void write(StorageEngine to, WriteBatch batch, Durability durability) {
        try {
            assertThat(outcome(to, batch, durability)).isNull();
        } catch (Exception e) {
            throw new AssertionError("the write did not complete", e);
        }
    }

    /**
     * Writes a batch and waits for its completion.
     *
     * @return the failure, whether the engine throws it or passes it to the completion; null on success
     * @throws Exception if there is no completion within 30 s
     */
    protected static @Nullable StorageException outcome(StorageEngine to, WriteBatch batch, Durability durability)
            throws Exception {
        CompletableFuture<@Nullable StorageException> done = new CompletableFuture<>();
        try {
            to.write(batch, durability, done::complete);
        } catch (StorageException thrown) {
            return thrown;
        }
        try {
            return done.get(30, SECONDS);
        } catch (ExecutionException e) {
            throw new AssertionError(e);
        }
    }

    @Nullable
    String value(String key) {
        byte[] value = engine.get(KeySpace.RECORDS, bytes(key));
        return value == null ? null : new String(value, UTF_8);
    }

    List<String> keys(KeySpace space, byte[] from, byte @Nullable [] to) {
        return entries(space, from, to).stream()
                .map(e -> new String(e.getKey(), UTF_8))
                .toList();
    }

    List<Map.Entry<byte[], byte[]>> entries(KeySpace space, byte[] from, byte @Nullable [] to) {
        List<Map.Entry<byte[], byte[]>> entries = new ArrayList<>();
        try (Scan scan = engine.scan(space, from, to)) {
            scan.forEachRemaining(entries::add);
        }
        return entries;
    }

    static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    static byte[] number(int number) {
        return ByteBuffer.allocate(4).putInt(number).array();
    }

    static String hex(byte @Nullable [] bytes) {
        return bytes == null ? "null" : HexFormat.of().formatHex(bytes);
    }
}
