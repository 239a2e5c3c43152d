package io.dynamo.storage.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import java.nio.file.Path;
import java.util.ArrayList;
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
    @TempDir
    Path temporary;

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
