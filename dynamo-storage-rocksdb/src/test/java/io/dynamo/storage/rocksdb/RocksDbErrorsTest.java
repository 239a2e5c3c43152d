package io.dynamo.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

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

    @ParameterizedTest
    @ValueSource(strings = {"checksum", "corruption", "LOCKERS", "Permission denied", "unsupported format_version 9"})
    void nameOfTheDirectory_changesNoDiagnosis(String name) {
        for (String error : List.of("LOCK: No locks available", "7.log: No space left", "7.sst: Input/output error")) {
            assertThat(messageIn(name, error))
                    .isEqualTo(messageIn("shop", error).replace("shop", name));
        }
    }

    private static String messageIn(String directory, String error) {
        Path path = Path.of("data", directory);
        return RocksDbErrors.failed("opening", path, new RocksDBException(path.resolve("db") + "/" + error))
                .getMessage();
    }

    @Test
    void damage_withTranslatedSystemMessages_isRecognized(@TempDir Path directory) throws IOException {
        Predicate<String> isDamage = message -> RocksDbErrors.failed("read", directory, new RocksDBException(message))
                .isDamage();
        Path file = directory.resolve("000012.sst");
        String opening = "While open a file for random read: " + file;
        assertThat(isDamage).accepts(opening + ": Datei oder Verzeichnis nicht gefunden");

        Files.createFile(file);
        assertThat(isDamage).rejects(opening + ": Zu viele offene Dateien");
    }

    @Test
    void ioError_thatRocksDbReportsAsCorruption_isNotDamage() {
        String error = "Can't access /7.sst: IO error: while stat a file for size: 7.sst: Input/output error";
        Status status = new Status(Status.Code.Corruption, Status.SubCode.None, error);
        assertThat(RocksDbErrors.failed("opening", Path.of("data"), new RocksDBException(error, status))
                        .isDamage())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "While pread offset 0 len 53: 7.sst: Eingabe-/Ausgabefehler",
                "While fdatasync: 7.log: Input/output error"
            })
    void ioError_isNotDamage(String error) {
        assertThat(RocksDbErrors.failed("read", Path.of("data"), new RocksDBException(error))
                        .isDamage())
                .isFalse();
    }
}
