package io.dynamo.storage.rocksdb;

import static io.dynamo.storage.rocksdb.Engines.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Searches the files for a value after {@link StorageEngine#eraseDeleted}. Random values are stored uncompressed. */
@Tag("deep")
class EraseIT {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Random random = new Random(1);

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "RECORDS, 100, false, .log",
        "RECORDS, 100, true, .sst",
        "RECORDS, 20000, true, .blob",
        "HINTS, 100, true, .sst"
    })
    void deletedAndReplacedValues_leaveEveryFile(KeySpace space, int size, boolean isFlushed, String suffix)
            throws IOException {
        byte[] deleted = value(size);
        byte[] replaced = value(size);
        byte[] kept = value(size);
        try (StorageEngine engine = Engines.open(directory)) {
            write(engine, new WriteBatch().put(space, bytes("a"), deleted).put(space, bytes("b"), replaced));
            write(engine, new WriteBatch().put(space, bytes("c"), kept));
            if (isFlushed) {
                assertThat(erase(engine)).succeedsWithin(LIMIT).isNull();
            }
            write(engine, new WriteBatch().delete(space, bytes("a")).put(space, bytes("b"), value(1)));
            assertThat(filesWith(deleted)).singleElement().asString().endsWith(suffix);

            assertThat(erase(engine)).succeedsWithin(LIMIT).isNull();

            assertThat(filesWith(deleted)).isEmpty();
            assertThat(filesWith(replaced)).isEmpty();
            assertThat(filesWith(kept)).hasSize(1);
            assertThat(engine.get(space, bytes("c"))).isEqualTo(kept);
            assertThat(erase(engine))
                    .as("with nothing to do")
                    .succeedsWithin(LIMIT)
                    .isNull();
        }
    }

    @Test
    void scanThatKeepsAnOldFile_delaysTheCompletion() throws IOException {
        byte[] deleted = value(100);
        try (StorageEngine engine = Engines.open(directory)) {
            write(engine, new WriteBatch().put(KeySpace.RECORDS, bytes("a"), deleted));
            assertThat(erase(engine)).succeedsWithin(LIMIT).isNull();
            CompletableFuture<@Nullable StorageException> erased;
            try (StorageEngine.Scan scan = engine.scan(KeySpace.RECORDS, new byte[0], /* to= */ null)) {
                write(engine, new WriteBatch().delete(KeySpace.RECORDS, bytes("a")));
                erased = erase(engine);

                assertThat(erased.copy().orTimeout(1, TimeUnit.SECONDS)).failsWithin(LIMIT);
                assertThat(scan.next().getValue()).isEqualTo(deleted);
            }
            assertThat(erased).succeedsWithin(LIMIT).isNull();
            assertThat(filesWith(deleted)).isEmpty();
        }
    }

    @Test
    void deletedKeys_leaveTheManifest() throws IOException {
        byte[] key = value(40);
        try (StorageEngine engine = Engines.open(directory)) {
            write(engine, new WriteBatch().put(KeySpace.META, bytes("identity"), value(1)));
            write(engine, new WriteBatch().put(KeySpace.RECORDS, key, value(1)));
            assertThat(erase(engine)).succeedsWithin(LIMIT).isNull();
            assertThat(filesWith(key)).anyMatch(file -> file.toString().contains("MANIFEST"));
            write(engine, new WriteBatch().delete(KeySpace.RECORDS, key));

            assertThat(erase(engine)).succeedsWithin(LIMIT).isNull();

            assertThat(filesWith(key)).isEmpty();
        }
    }

    @Test
    void scanThatKeepsAnOldBlobFile_delaysTheCompletion() throws Exception {
        byte[] deleted = value(100_000);
        try (StorageEngine engine = Engines.open(directory)) {
            WriteBatch photos = new WriteBatch().put(KeySpace.RECORDS, bytes("a"), deleted);
            IntStream.range(0, 300).forEach(i -> photos.put(KeySpace.RECORDS, bytes("b" + i), value(100_000)));
            write(engine, photos);
            assertThat(erase(engine)).succeedsWithin(LIMIT).isNull();
            write(engine, new WriteBatch().delete(KeySpace.RECORDS, bytes("a")));
            List<Path> old = blobFiles();

            CompletableFuture<@Nullable StorageException> erased = erase(engine);
            // The scan begins after the old tables have been replaced, while the blobs are being copied.
            while (!erased.isDone() && old.containsAll(blobFiles())) {
                Thread.sleep(1);
            }
            try (StorageEngine.Scan _ = engine.scan(KeySpace.RECORDS, new byte[0], /* to= */ null)) {
                erased.copy().completeOnTimeout(null, 1, TimeUnit.SECONDS).join();
                assertThat(erased.isDone() ? filesWith(deleted) : List.<Path>of())
                        .isEmpty();
            }

            assertThat(erased).succeedsWithin(LIMIT).isNull();
            assertThat(filesWith(deleted)).isEmpty();
        }
    }

    private List<Path> blobFiles() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("db"))) {
            return files.filter(file -> file.toString().endsWith(".blob")).toList();
        }
    }

    private byte[] value(int size) {
        byte[] value = new byte[size];
        random.nextBytes(value);
        return value;
    }

    private static void write(StorageEngine engine, WriteBatch batch) {
        Engines.write(engine, batch, Durability.SYNC);
    }

    private static CompletableFuture<@Nullable StorageException> erase(StorageEngine engine) {
        CompletableFuture<@Nullable StorageException> ended = new CompletableFuture<>();
        engine.eraseDeleted(ended::complete);
        return ended;
    }

    private List<Path> filesWith(byte[] value) throws IOException {
        String start = new String(value, 0, 32, StandardCharsets.ISO_8859_1);
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(start)) {
                    found.add(file);
                }
            }
        }
        return found;
    }
}
