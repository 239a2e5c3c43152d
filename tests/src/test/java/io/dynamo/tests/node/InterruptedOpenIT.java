package io.dynamo.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.client.DynamoClient;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InterruptedOpenIT {

    @Test
    void open_onAnInterruptedThread_saysSo_andCanBeRetried(@TempDir Path directory) {
        DynamoConfig config = DynamoConfig.empty().with("storage.rocksdb.path", directory);
        DynamoNode.open(config.with("storage.rocksdb.path", directory.resolve("loads-the-library")))
                .close();

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> DynamoNode.open(config).close()).hasMessageContaining("thread was interrupted");
        } finally {
            Thread.interrupted();
        }

        DynamoNode.open(config).close();
    }

    @Test
    void open_interruptedWhileItsSeedIsSilent_saysSo() throws Exception {
        DynamoConfig config = DynamoConfig.empty()
                .with("node.id", "a")
                .with("storage.engine", "memory")
                .with("transport.grpc.port", 0);

        assertInterruptible(seed -> DynamoNode.open(config.with("cluster.seeds", seed)), "node a was opening");
    }

    @Test
    void connect_interruptedWhileItsSeedIsSilent_saysSo() throws Exception {
        assertInterruptible(DynamoClient::connect, "the client was connecting");
    }

    private static void assertInterruptible(Function<String, Dynamo> start, String activity) throws Exception {
        try (ServerSocket seed = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            seed.setSoTimeout(60_000);
            FutureTask<Boolean> keepsTheFlag = new FutureTask<>(() -> {
                String address = "127.0.0.1:" + seed.getLocalPort();
                assertThat(catchThrowable(() -> start.apply(address).close()))
                        .hasMessageContaining("interrupted while " + activity);
                return Thread.interrupted();
            });
            Thread starting = new Thread(keepsTheFlag);
            starting.start();
            try (Socket unanswered = seed.accept()) {
                starting.interrupt();

                assertThat(keepsTheFlag.get(1, TimeUnit.MINUTES)).isTrue();
            }
        }
    }
}
