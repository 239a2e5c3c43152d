package io.dynamo.storage.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.StorageFailedException;
import io.dynamo.api.Store;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Opens a data directory that a newer version has written. */
class NewerDirectoryIT {
    private static final byte[] IDENTITY = "identity".getBytes(UTF_8);

    @TempDir
    Path temporary;

    @Test
    void directory_ofANewerFormat_isRefusedAndKeepsItsData() {
        Path directory = temporary.resolve("data");
        try (DynamoNode node = open(directory)) {
            notes(node).put("kept", "value");
            notes(node).put("deleted", "value");
            notes(node).delete("deleted");
        }
        String identity;
        List<String> before;
        try (StorageEngine engine = Engines.open(directory)) {
            identity = new String(engine.get(KeySpace.META, IDENTITY), UTF_8);
            setIdentity(engine, identity.replaceAll("format=\\d+", "format=99"));
            // This release would take such a record for damage.
            WriteBatch unknown = new WriteBatch().put(KeySpace.RECORDS, new byte[] {-1}, new byte[] {99});
            Engines.write(engine, unknown, Durability.SYNC);
            before = contents(engine);
        }

        assertThatThrownBy(() -> open(directory))
                .isInstanceOf(StorageFailedException.class)
                .hasMessageContainingAll(
                        "the data directory was written by a newer release: it has format 99",
                        "start the release that wrote it, or a later one")
                .hasMessageNotContaining("empty");

        try (StorageEngine engine = Engines.open(directory)) {
            assertThat(contents(engine)).isEqualTo(before);
            assertThat(engine.detectedRollback()).isEmpty();
            setIdentity(engine, identity);
            Engines.write(engine, new WriteBatch().delete(KeySpace.RECORDS, new byte[] {-1}), Durability.SYNC);
        }
        try (DynamoNode node = open(directory)) {
            assertThat(notes(node).keys()).containsExactly("kept");
            assertThat(notes(node).get("kept").value()).contains("value");
        }
    }

    private static void setIdentity(StorageEngine engine, String identity) {
        Engines.write(engine, new WriteBatch().put(KeySpace.META, IDENTITY, identity.getBytes(UTF_8)), Durability.SYNC);
    }

    /** Returns every key and value of every key space. */
    private static List<String> contents(StorageEngine engine) {
        HexFormat hex = HexFormat.of();
        List<String> all = new ArrayList<>();
        for (KeySpace space : KeySpace.values()) {
            try (StorageEngine.Scan scan = engine.scan(space, new byte[0], null)) {
                scan.forEachRemaining(entry ->
                        all.add(space + " " + hex.formatHex(entry.getKey()) + " " + hex.formatHex(entry.getValue())));
            }
        }
        return all;
    }

    private static Store<String> notes(DynamoNode node) {
        return node.store("notes", Codec.utf8(), Reconciler.siblings());
    }

    @Test
    void directory_withAKeySpaceOfANewerVersion_isRefused() throws RocksDBException {
        Path directory = temporary.resolve("data");
        open(directory).close();
        String database = directory.resolve("db").toString();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (Options options = new Options();
                RocksDB db = RocksDB.open(
                        database,
                        RocksDB.listColumnFamilies(options, database).stream()
                                .map(ColumnFamilyDescriptor::new)
                                .toList(),
                        handles)) {
            handles.add(db.createColumnFamily(new ColumnFamilyDescriptor("future".getBytes(UTF_8))));
            handles.forEach(ColumnFamilyHandle::close);
        }

        assertThatThrownBy(() -> open(directory))
                .hasMessageContainingAll("future", "a newer version has written this directory: start that version");
    }

    private static DynamoNode open(Path directory) {
        return DynamoNode.open(DynamoConfig.empty()
                .with("storage.engine", "rocksdb")
                .with("storage.rocksdb.path", directory)
                .with("cluster.partitions", 8)
                .with("request.timeout", "10s"));
    }
}
