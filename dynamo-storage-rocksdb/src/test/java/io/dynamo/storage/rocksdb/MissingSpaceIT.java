package io.dynamo.storage.rocksdb;

import static io.dynamo.storage.rocksdb.Engines.bytes;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** A database that lacks a key space has lost data, and is not opened. */
class MissingSpaceIT {

    @TempDir
    private Path folder;

    @BeforeEach
    void writeSomething() {
        try (StorageEngine engine = Engines.open(folder)) {
            Engines.write(
                    engine, new WriteBatch().put(KeySpace.RECORDS, bytes("key"), bytes("value")), Durability.SYNC);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("deep")
    void missingSpace_isRefusedByName(KeySpace space) throws Exception {
        drop(space);
        assertThatThrownBy(() -> Engines.open(folder))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(space.name().toLowerCase(Locale.ROOT));
    }

    private void drop(KeySpace space) throws RocksDBException {
        String path = folder.resolve("db").toString();
        List<ColumnFamilyDescriptor> families = new ArrayList<>();
        try (Options any = new Options()) {
            for (byte[] name : RocksDB.listColumnFamilies(any, path)) {
                families.add(new ColumnFamilyDescriptor(name));
            }
        }
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (DBOptions options = new DBOptions();
                RocksDB db = RocksDB.open(options, path, families, handles)) {
            for (ColumnFamilyHandle handle : handles) {
                if (new String(handle.getName(), StandardCharsets.UTF_8)
                        .equals(space.name().toLowerCase(Locale.ROOT))) {
                    db.dropColumnFamily(handle);
                }
            }
            handles.forEach(ColumnFamilyHandle::close);
        }
    }
}
