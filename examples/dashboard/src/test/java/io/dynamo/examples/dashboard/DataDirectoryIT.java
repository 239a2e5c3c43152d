package io.dynamo.examples.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.testsupport.ChildProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The demo stores its data in a temporary directory, and removes it when it ends. */
@Tag("nightly")
@EnabledOnOs(OS.LINUX)
class DataDirectoryIT {

    @TempDir
    Path temporary;

    @Test
    void data_ofARemovedNodeAndAfterCtrlC_isRemoved() throws IOException {
        try (ChildProcess demo = start(0)) {
            demo.awaitOutput("Ctrl-C stops");
            assertThat(demo.output()).contains("storage rocksdb").doesNotContain("check the path");
            Path data = directories().get(0);
            assertThat(data.resolve("d")).isNotEmptyDirectory();

            int port = Integer.parseInt(demo.output().replaceAll("(?s).*localhost:(\\d+).*", "$1"));
            assertThat(new ApiClient(port).delete("/api/nodes/D").status()).isEqualTo(202);
            ChildProcess.patiently("the removal of d").until(() -> Files.notExists(data.resolve("d")));

            demo.signal("INT");
            assertThat(demo.exitCode()).isEqualTo(130);
            assertThat(directories()).isEmpty();
        }
    }

    @Test
    void sigterm_duringStartup_leavesNoData() throws IOException {
        try (ChildProcess demo = start(0)) {
            ChildProcess.patiently("the directory").until(() -> !directories().isEmpty());

            assertThat(demo.stop()).isEqualTo(143);
            assertThat(directories()).isEmpty();
        }
    }

    @Test
    void portInUse_leavesNoData() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ChildProcess demo = start(taken.getLocalPort())) {
            assertThat(demo.exitCode()).isEqualTo(1);
            assertThat(directories()).isEmpty();
        }
    }

    @Test
    void platformWithoutRocksDb_isAdvisedToUseMemory() throws IOException {
        try (ChildProcess demo = start(0, "-Dos.arch=mips")) {
            assertThat(demo.exitCode()).isEqualTo(1);
            assertThat(demo.output()).contains("--storage memory").doesNotContain("\tat ");
            assertThat(directories()).isEmpty();
        }
    }

    @Test
    void configuredDirectory_isKept() {
        InProcessCluster.open(3, "rocksdb", DynamoConfig.empty().with("storage.rocksdb.path", temporary))
                .close();

        assertThat(temporary.resolve("a")).isNotEmptyDirectory();
    }

    private ChildProcess start(int port, String... properties) {
        List<String> arguments = new ArrayList<>(List.of(properties));
        arguments.addAll(List.of("-Djava.io.tmpdir=" + temporary, "-cp", System.getProperty("java.class.path")));
        arguments.addAll(List.of(Main.class.getName(), "--nodes=4", "--port=" + port));
        return new ChildProcess(temporary, ChildProcess.interruptible(ChildProcess.java(arguments)));
    }

    private List<Path> directories() throws IOException {
        try (Stream<Path> files = Files.list(temporary)) {
            return files.filter(file -> file.toFile().getName().startsWith("dynamo-dashboard-"))
                    .toList();
        }
    }
}
