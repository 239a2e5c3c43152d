package io.dynamo.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

class RocksDbErrorsTest {

    private static String message(Exception cause) {
        return RocksDbErrors.failed("opening", Path.of("data/a"), cause).getMessage();
    }

    @Test
    void missingPermission_isNotReportedAsDirectoryInUse() {
        assertThat(message(new RocksDBException("While open a file for lock: data/a/db/LOCK: Permission denied")))
                .contains("this process may not write there")
                .doesNotContain("another engine");
        assertThat(message(new RocksDBException("While open a file for lock: data/a/db/LOCK: Read-only file system")))
                .contains("this process may not write there");
        assertThat(message(new AccessDeniedException("data/a/db"))).contains("this process may not write there");
    }

    @Test
    void directoryInUse_isReported() {
        assertThat(message(new RocksDBException("While lock file: data/a/db/LOCK: Resource temporarily unavailable")))
                .contains("another engine or process has this directory open");
    }
}
