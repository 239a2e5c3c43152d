package io.dynamo.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dynamo.spi.StorageException;
import io.dynamo.testsupport.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loads RocksDB in a process whose temporary directory is mounted noexec. Needs the permission to mount one. */
@Tag("deep")
class NativeLibraryIT {

    @TempDir
    private Path directory;

    @Test
    void noexecTemporaryDirectory_errorNamesTheSettingThatFixesIt() throws Exception {
        Path noexec = Files.createDirectory(directory.resolve("noexec"));
        assumeTrue(
                Engines.run("mount", "-t", "tmpfs", "-o", "noexec", "tmpfs", noexec.toString()),
                "skipped: this user may not mount a file system");
        try (ChildProcess process = Engines.java(directory, noexec, OpenTwice.class, directory.toString())) {
            assertThat(process.exitCode()).as(process::output).isZero();
            assertThat(process.output())
                    .containsSubsequence("librocksdbjni", "noexec, set storage.rocksdb.native-directory");
        } finally {
            assertThat(Engines.run("umount", "-l", noexec.toString())).isTrue();
        }
    }

    /** Opens an engine without the setting, then with it. */
    static final class OpenTwice {
        private OpenTwice() {}

        public static void main(String[] args) {
            Path data = Path.of(args[0], "data");
            try {
                Engines.open(data).close();
            } catch (StorageException e) {
                System.out.println(e.getMessage());
            }
            Engines.open(data, "native-directory", args[0]).close();
        }
    }
}
