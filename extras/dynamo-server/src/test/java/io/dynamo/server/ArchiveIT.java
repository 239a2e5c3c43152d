package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.internal.Library;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Installs the archive that the build has written, as the server's README describes. */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
class ArchiveIT {

    @Test
    void archive_readOnlyInAPathWithBlanks_andLinkedIntoThePath_servesPutsAndGets(@TempDir Path directory) {
        Path archive = Path.of("target", "dynamo-" + Library.VERSION + ".tar").toAbsolutePath();
        int port = FreePorts.inARow(1);
        String path = "PATH=\"$PWD/links:" + Path.of(System.getProperty("java.home"), "bin") + ":$PATH\"\n";
        Shell shell = new Shell(directory);
        shell.run("""
                mkdir 'my programs' links
                tar -xf '%s' -C 'my programs'
                ln -s ../"$(echo 'my programs'/dynamo-*)"/bin/dynamo links/dynamo
                chmod -R a-w 'my programs'
                # Root could write there anyway, and would leave a JVM behind that archives the classes.
                printf '#!/bin/sh\\nexit 1\\n' > links/mkdir; chmod +x links/mkdir
                """.formatted(archive));
        try (ChildProcess node = new ChildProcess(
                directory, List.of("sh", "-c", path + "exec dynamo serve -Ddynamo.transport.grpc.port=" + port))) {
            node.awaitOutput(DynamoJar.OPEN);

            shell.run(path + """
                    export DYNAMO_CLIENT_SEEDS=127.0.0.1:%d DYNAMO_CLIENT_TIMEOUT=10s
                    dynamo put notes todo 'buy tea'
                    'my programs'/dynamo-*/bin/dynamo get notes todo > value 2>&1
                    """.formatted(port));
        } finally {
            shell.run("chmod -R u+w 'my programs'");
        }
        assertThat(directory.resolve("value")).hasContent("buy tea");
        assertThat(directory.resolve("data/db")).isNotEmptyDirectory();
    }
}
