package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a server whose standard output and standard error go to a full pipe. */
@Tag("nightly")
@EnabledOnOs(OS.LINUX)
class BlockedLogIT {

    private static final String ON_A_FULL_PIPE =
            "mkfifo log; exec 3<>log; dd if=/dev/zero of=log bs=4096 oflag=nonblock; exec \"$@\" >&3 2>&3";

    private final int port = FreePorts.inARow(1);

    @TempDir
    private Path directory;

    @Test
    void server_starts_serves_andStopsOnSigterm() {
        try (ChildProcess node = serve("storage.engine=memory")) {
            causeWarnings(3);

            assertThat(node.stop()).as("128 + SIGTERM").isEqualTo(143);
        }
    }

    /** The JDK writes its warnings about native code and {@code Unsafe} directly to the pipe. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void server_thatMakesTheJdkWarn_starts_andServes(boolean isUnsafeDenied) {
        List<String> java = new ArrayList<>(command("storage.engine=rocksdb"));
        if (isUnsafeDenied) {
            java.add(1, "--sun-misc-unsafe-memory-access=deny");
        }
        try (ChildProcess node = onAFullPipe(java)) {
            causeWarnings(3);

            assertThat(node.stop()).as("128 + SIGTERM").isEqualTo(143);
        }
    }

    @Test
    void server_thatCannotStart_exits() {
        try (ChildProcess node = serve("storage.engine=none")) {
            assertThat(node.exitCode()).isEqualTo(1);
        }
    }

    @Test
    void log_thatIsReadAgain_reportsWhatWasDropped_andContinues() {
        try (ChildProcess node = serve("storage.engine=memory")) {
            causeWarnings(1_100);
            try (ChildProcess reader = new ChildProcess(directory, List.of("cat", "log"))) {
                reader.awaitOutput("bytes of output were dropped");
                node.stop();

                assertThat(reader.exitCode()).isZero();
                assertThat(reader.output()).contains(DynamoJar.OPEN).endsWith("Node a has stopped\n");
            }
        }
    }

    private ChildProcess serve(String engine) {
        return onAFullPipe(command(engine));
    }

    private List<String> command(String engine) {
        return DynamoJar.command(
                List.of(
                        engine,
                        "transport.grpc.port=" + port,
                        "request.timeout=10s",
                        "advanced.limits.siblings-warn=1"),
                "serve");
    }

    private ChildProcess onAFullPipe(List<String> java) {
        List<String> command = new ArrayList<>(List.of("sh", "-c", ON_A_FULL_PIPE, "sh"));
        command.addAll(java);
        return new ChildProcess(directory, command);
    }

    /** Makes the node log lines of more than 1,000 bytes each. */
    private void causeWarnings(int count) {
        DynamoConfig config = DynamoConfig.empty()
                .with("client.seeds", "127.0.0.1:" + port)
                .with("client.timeout", "10s")
                .with("client.connect-timeout", "30s");
        try (DynamoClient client = DynamoClient.connect(config)) {
            Store<String> notes = client.store("notes", Codec.utf8(), Reconciler.siblings());
            for (int i = 0; i < 2 * count; i++) {
                notes.put("k".repeat(1_000) + i / 2, "v" + i, Context.none());
            }
        }
    }
}
