package io.dynamo.storage.rocksdb;

import static io.dynamo.storage.rocksdb.Engines.bytes;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testsupport.Golden;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Checks which format the engine writes, and that it distinguishes the formats of a newer RocksDB from damage. */
class FileFormatIT {
    /** A table file ends with its format version and a magic number. */
    private static final int VERSION_FROM_END = Integer.BYTES + Long.BYTES;

    @TempDir
    Path directory;

    @BeforeEach
    void writeTable() {
        try (StorageEngine engine = Engines.open(directory)) {
            Engines.write(engine, new WriteBatch().put(KeySpace.RECORDS, bytes("k"), bytes("v")), Durability.SYNC);
        }
        // Recovery turns the log into a table file.
        Engines.open(directory).close();
    }

    @Test
    void sequenceFile_matchesItsGoldenBytes(@TempDir Path empty) throws IOException {
        try (SequenceFile file = SequenceFile.open(
                empty.resolve("sequence"), SequenceFile.Reading.unusable(SequenceFile.State.MISSING))) {
            file.write(7, 9);
        }

        Golden.check("sequence", Files.readAllBytes(empty.resolve("sequence")));
    }

    @Test
    void sequenceFile_ofAnotherFormat_isRefused_andIsNotDamage() throws IOException {
        Path file = directory.resolve("sequence");
        String content = Files.readString(file, ISO_8859_1);
        Files.writeString(file, content.replace("DYNASEQ1", "DYNASEQ2"), ISO_8859_1);

        assertThatThrownBy(this::read)
                .hasMessageContaining("the format of another version")
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.isDamage()).isFalse());
    }

    @Test
    void table_hasAFormatThatOlderVersionsCanRead() throws IOException {
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(table())).order(LITTLE_ENDIAN);
        assertThat(content.getInt(content.limit() - VERSION_FROM_END)).isEqualTo(6);
    }

    @Test
    void table_ofANewerFormat_isNotDamageAndStaysIntact() throws IOException {
        for (int version = 9; version < 100; version += 10) {
            setFormat(version);
            assertThatThrownBy(this::read).isInstanceOfSatisfying(StorageException.class, FileFormatIT::assertTooNew);
        }
        setFormat(6);
        read();
    }

    @Test
    void table_ofANewerFormat_isNotDamageForTheScrubbersReader() throws IOException {
        setFormat(9);
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            assertThatThrownBy(() -> reader.open(table().toString()))
                    .isInstanceOfSatisfying(
                            RocksDBException.class, e -> assertTooNew(RocksDbErrors.failed("check", directory, e)));
        }
    }

    @Test
    void table_withAnImplausibleFormat_isDamage() throws IOException {
        IntStream flipped = IntStream.of(7, 8, 16, 30, 31).map(bit -> 6 ^ (1 << bit));
        for (int version : IntStream.concat(IntStream.of(0, 2, 4, 5), flipped).toArray()) {
            setFormat(version);
            assertThatThrownBy(this::read)
                    .as("format %s", version)
                    .isInstanceOfSatisfying(
                            StorageException.class,
                            e -> assertThat(e.isDamage()).isTrue());
        }
    }

    @Test
    void manifest_withAnIntactRecordOfANewerFormat_isNotDamage() throws IOException {
        byte[] typeAndUnknownTag = {1, 99};
        CRC32C checksum = new CRC32C();
        checksum.update(typeAndUnknownTag);
        ByteBuffer record = ByteBuffer.allocate(8)
                .order(LITTLE_ENDIAN)
                .putInt(Integer.rotateRight((int) checksum.getValue(), 15) + 0xa282ead8) // RocksDB masks checksums.
                .putShort((short) 1)
                .put(typeAndUnknownTag);
        Path current = directory.resolve("db/CURRENT");
        Files.write(
                current.resolveSibling(Files.readString(current).strip()), record.array(), StandardOpenOption.APPEND);

        assertThatThrownBy(this::read).isInstanceOfSatisfying(StorageException.class, FileFormatIT::assertTooNew);
    }

    private static void assertTooNew(StorageException e) {
        assertThat(e.getMessage()).contains("org.rocksdb:rocksdbjni").doesNotContainIgnoringCase("corrupt", "damage");
        assertThat(e.isDamage()).isFalse();
    }

    private void read() {
        try (StorageEngine engine = Engines.open(directory)) {
            assertThat(engine.get(KeySpace.RECORDS, bytes("k"))).isEqualTo(bytes("v"));
        }
    }

    private Path table() throws IOException {
        return Engines.files(directory, ".sst").get(0);
    }

    private void setFormat(int version) throws IOException {
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(table())).order(LITTLE_ENDIAN);
        Files.write(
                table(),
                content.putInt(content.limit() - VERSION_FROM_END, version).array());
    }
}
