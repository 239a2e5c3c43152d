package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import io.dynamo.transport.grpc.Issued;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** With the JVM options of docs/versions.md, a node with TLS survives the unloading of another copy of Netty. */
@Tag("nightly")
@EnabledOnOs(value = OS.LINUX, disabledReason = "it looks for the native libraries in /proc")
class NettyUnloadIT {

    @Test
    void node_withTheDocumentedOptions_keepsItsNetwork(@TempDir Path folder) throws Exception {
        Issued ca = Issued.authority("ca");
        Files.writeString(folder.resolve("trust.pem"), ca.pem());
        ca.issue("a", "client server IP:127.0.0.1").write(folder);
        List<String> arguments = new ArrayList<>(Pattern.compile("-Dio\\.grpc\\.netty[\\w.]+=true")
                .matcher(Files.readString(Path.of("../docs/versions.md")))
                .results()
                .map(MatchResult::group)
                .toList());
        arguments.addAll(List.of("-XX:SoftRefLRUPolicyMSPerMB=0", "-cp", System.getProperty("java.class.path")));
        arguments.addAll(List.of(Program.class.getName(), Integer.toString(FreePorts.inARow(1))));

        try (ChildProcess program = new ChildProcess(folder, ChildProcess.java(arguments))) {
            assertThat(program.exitCode()).as(program.output()).isZero();
        }
    }

    static final class Program {
        @SuppressWarnings("try") // the node is used only through the network
        public static void main(String[] args) throws Exception {
            try (DynamoNode node = DynamoNode.open(
                    tls("transport.grpc.tls").with("storage.engine", "memory").with("transport.grpc.port", args[0]))) {
                put(args[0]);
                long ownLibraries = countNativeLibraries();
                WeakReference<ClassLoader> other = loadAnotherNetty();
                ChildProcess.patiently("the unloading").until(() -> {
                    System.gc();
                    return other.get() == null && countNativeLibraries() == ownLibraries;
                });
                put(args[0]);
            }
        }

        private static WeakReference<ClassLoader> loadAnotherNetty() throws Exception {
            List<URL> jars = new ArrayList<>();
            for (String entry : System.getProperty("java.class.path").split(":")) {
                jars.add(Path.of(entry).toUri().toURL());
            }
            try (var loader = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
                // The thread takes its thread-locals with it, which would keep the class loader alive.
                Thread thread = new Thread(() -> {
                    initialize(loader, Epoll.class);
                    initialize(loader, OpenSsl.class);
                });
                thread.setUncaughtExceptionHandler((failed, cause) -> {
                    cause.printStackTrace();
                    System.exit(1);
                });
                thread.start();
                thread.join();
                return new WeakReference<>(loader);
            }
        }

        private static void initialize(ClassLoader loader, Class<?> type) {
            try {
                Class.forName(type.getName(), /* initialize= */ true, loader);
            } catch (ClassNotFoundException e) {
                throw new AssertionError(e);
            }
        }

        private static long countNativeLibraries() throws Exception {
            return Files.readAllLines(Path.of("/proc/self/maps")).stream()
                    .filter(line -> line.contains("shaded_netty"))
                    .count();
        }

        private static void put(String port) {
            DynamoConfig config =
                    tls("client.tls").with("client.seeds", "127.0.0.1:" + port).with("client.timeout", "10s");
            try (DynamoClient client = DynamoClient.connect(config)) {
                client.store("notes", Codec.utf8(), Reconciler.lastWriteWins()).put("k", "v");
            }
        }

        private static DynamoConfig tls(String section) {
            return DynamoConfig.empty()
                    .with(section + ".cert", "cert.pem")
                    .with(section + ".key", "key.pem")
                    .with(section + ".trust", "trust.pem");
        }
    }
}
