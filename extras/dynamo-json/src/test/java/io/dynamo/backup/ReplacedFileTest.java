package io.dynamo.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.dynamo.api.Dynamo;
import io.dynamo.api.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A scheduled backup replaces the file during a restore: by renaming, or in place as shell redirection does. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "replaces an open file")
class ReplacedFileTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void exactRestore_keepsWhatItHasRestored(boolean isInPlace, @TempDir Path directory) throws IOException {
        Path file = directory.resolve("backup");
        Path empty = directory.resolve("empty");
        try (LocalCluster cluster = Contents.cluster(1)) {
            Dynamo node = cluster.node("a");
            Contents.store(node, "files").put("k", Contents.bytes("x"));
            Backup.of(node).writeTo(file);
            Contents.store(node, "files").delete("k");
            Backup.of(node).writeTo(empty);
            Restore restore = Restore.from(file).store("files").exact().onProgress(progress -> {
                if (progress.total() > 0) {
                    assertDoesNotThrow(() -> isInPlace
                            ? Files.write(file, Files.readAllBytes(empty))
                            : Files.copy(empty, file, StandardCopyOption.REPLACE_EXISTING));
                }
            });

            if (isInPlace) {
                assertThatThrownBy(() -> restore.into(node)).hasMessageContaining("was modified during the restore");
            } else {
                assertThat(restore.into(node).problems()).isEmpty();
            }
            assertThat(Contents.of(node, "files")).containsOnlyKeys("k");
        }
    }
}
