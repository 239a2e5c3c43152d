package io.dynamo.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that other users of the machine cannot read a data directory. */
@EnabledOnOs(OS.LINUX)
class DirectoryPermissionsIT {
    @TempDir
    private Path directory;

    @Test
    void newDirectory_isClosed() throws IOException {
        Engines.open(directory.resolve("data")).close();

        assertThat(mode("data")).isEqualTo("700");
        assertThat(mode("data/db")).isEqualTo("700");
    }

    @Test
    void existingDirectory_isClosed_withItsDamagedDatabases() throws IOException {
        Engines.open(directory).close();
        create("755", "", "db", "damaged-1");

        Engines.open(directory).close();

        assertThat(new String[] {mode(""), mode("db"), mode("damaged-1")}).containsOnly("700");
    }

    @Test
    void volumeOfAGroup_staysOpenToThatGroup() throws IOException {
        create("2775", "", "db", "lost+found");

        Engines.open(directory).close();

        assertThat(new String[] {mode(""), mode("db")}).containsOnly("2770");
    }

    @Test
    void directoryWithOtherContent_keepsItsMode_butTheDataIsClosed() throws IOException {
        create("755", "", "www");

        Engines.open(directory).close();

        assertThat(new String[] {mode(""), mode("www"), mode("db")}).containsExactly("755", "755", "700");
    }

    private void create(String mode, String... names) throws IOException {
        for (String name : names) {
            Files.setAttribute(
                    Files.createDirectories(directory.resolve(name)), "unix:mode", Integer.parseInt(mode, 8));
        }
    }

    private String mode(String name) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(directory.resolve(name), "unix:mode") & 07777);
    }
}
