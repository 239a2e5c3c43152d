package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that nodes that were never closed do not keep the process alive, because their threads are daemons. */
@Tag("nightly")
class ForgottenNodeIT {

    private static final int NODES = 3;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"memory, in-process", "rocksdb, grpc"})
    void process_thatNeverClosedItsNodes_ends(String engine, String transport) {
        int port = FreePorts.inARow(NODES);
        List<String> arguments = List.of("-cp", classPath(), Forgetful.class.getName(), engine, transport, "" + port);
        try (ChildProcess process = new ChildProcess(directory, ChildProcess.java(arguments))) {
            assertThat(process.exitCode()).as(process::output).isZero();
            assertThat(process.output())
                    .contains("read: one")
                    .contains("nodes that serve gRPC: " + (transport.equals("grpc") ? NODES : 0));
        }
    }

    private static String classPath() {
        return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    }

    /** Opens three nodes, uses them, and returns without closing anything. */
    static final class Forgetful {
        private Forgetful() {}

        public static void main(String[] args) {
            int port = Integer.parseInt(args[2]);
            LocalCluster cluster = DynamoNode.local(
                    NODES,
                    DynamoConfig.empty()
                            .with("storage.engine", args[0])
                            .with("storage.rocksdb.path", "data")
                            // Generous: the machine may be busy.
                            .with("request.timeout", "10s")
                            .with("transport.type", args[1])
                            .with("transport.grpc.port", port));
            List<DynamoNode> nodes = cluster.nodes();
            nodes.get(0).store("notes", Codec.utf8(), Reconciler.siblings()).put("k", "one", Context.none());
            System.out.println("read: "
                    + nodes.get(1)
                            .store("notes", Codec.utf8(), Reconciler.siblings())
                            .get("k")
                            .value()
                            .orElse("(nothing)"));
            long serving = IntStream.range(port, port + NODES)
                    .filter(Forgetful::isListening)
                    .count();
            System.out.println("nodes that serve gRPC: " + serving);
        }

        private static boolean isListening(int port) {
            try (Socket socket = new Socket("127.0.0.1", port)) {
                return socket.isConnected();
            } catch (IOException e) {
                return false;
            }
        }
    }
}
