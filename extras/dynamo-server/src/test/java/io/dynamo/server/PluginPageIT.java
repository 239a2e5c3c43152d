package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/plugins.md that build a plug-in and load it into the server. */
@Tag("nightly")
class PluginPageIT {

    private final int port = FreePorts.inARow(1);

    @TempDir
    private Path directory;

    @Test
    void serve_withThePluginOfThePage_storesItsDataThere() throws IOException {
        try (ChildProcess node = followThePage("request.timeout=10s");
                NodeClient client = new NodeClient("127.0.0.1:" + port)) {
            node.awaitOutput(DynamoJar.OPEN);
            client.add("alice", "book");

            assertThat(client.get("alice").items()).containsExactly("book");
            assertThat(directory.resolve("data")).doesNotExist();
            node.stop();
            assertThat(node.output()).endsWith("Node a has stopped\n").doesNotContain("ERROR");
        }
    }

    @Test
    void serve_withAPluginSettingOutOfRange_namesItsLimit() throws IOException {
        try (ChildProcess node = followThePage("storage.tree.max-records=1000001")) {
            assertThat(node.exitCode()).isNotZero();
            assertThat(node.output()).contains("storage.tree.max-records = 1000001", "from 1 to 1000000");
        }
    }

    private ChildProcess followThePage(String setting) throws IOException {
        PluginPageTest.save("provider", directory.resolve("TreeProvider.java"));
        String commands = Files.readString(PluginPageTest.PAGE).replaceFirst("(?s).*```sh\\R(.*?)\\R```.*", "$1");
        // The server replaces the shell, so that it receives the signal to stop.
        String script = commands.replace("\njava ", "\nexec java ") + " -Ddynamo.transport.grpc.port=" + port
                + " -Ddynamo." + setting;
        String path = "PATH=" + Path.of(System.getProperty("java.home"), "bin") + ":" + System.getenv("PATH");
        return new ChildProcess(
                directory, List.of("env", path, "SERVER=" + DynamoJar.JAR.getParent(), "sh", "-ec", script));
    }
}
