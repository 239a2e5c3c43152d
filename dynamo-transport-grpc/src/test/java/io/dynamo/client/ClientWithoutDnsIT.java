package io.dynamo.client;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.spi.Address;
import io.dynamo.testsupport.FakeDns;
import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a client while DNS fails or hangs. Its node ends connections by age, as a node with TLS does. */
@Tag("nightly")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a named pipe")
class ClientWithoutDnsIT {

    private static final AtomicInteger CONNECTIONS = new AtomicInteger();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"fails", "hangs"})
    void reconnect_needsNoNameServer(String outage) {
        FakeDns.run(directory, Reconnect.class, outage);
    }

    static final class Reconnect {
        public static void main(String[] args) throws IOException {
            FakeDns.answer("127.0.0.1 a");
            ManagedChannel channel = channels().channelTo(new Address("a", serve().getPort()));
            call(channel);
            if (args[0].equals("fails")) {
                FakeDns.answer();
            } else {
                FakeDns.hang();
            }
            int before = CONNECTIONS.get();
            patiently("two renewals").until(() -> {
                call(channel);
                return CONNECTIONS.get() >= before + 2;
            });
            // After 30 minutes without a call, gRPC discards the resolver too.
            channel.enterIdle();
            call(channel);
        }
    }

    @Test
    void nameThatHangs_delaysNoOtherName_andHoldsOneThread() {
        FakeDns.run(directory, OneNameHangs.class);
    }

    static final class OneNameHangs {
        public static void main(String[] args) throws IOException {
            int port = serve().getPort();
            Channels channels = channels();
            Address stuck = new Address("stuck", port);
            FakeDns.hang();
            ManagedChannel first = channels.channelTo(stuck);
            patiently("a new channel").until(() -> {
                channels.reconnect();
                return first.isShutdown();
            });
            assertThat(channels.channelTo(stuck).getState(true)).isNotEqualTo(ConnectivityState.READY);
            Awaitility.await().during(Duration.ofMillis(300)).until(() -> FakeDns.lookups() == 1);

            FakeDns.answer("127.0.0.1 a");
            call(channels.channelTo(new Address("a", port)));
        }
    }

    private static Channels channels() {
        return new Channels(ClientSettings.read(DynamoConfig.empty().with("client.seeds", "a:1")), null);
    }

    private static void call(ManagedChannel channel) {
        var unused = HealthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(15, TimeUnit.SECONDS)
                .check(HealthCheckRequest.getDefaultInstance());
    }

    private static Server serve() throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .maxConnectionAge(1, TimeUnit.SECONDS)
                .addService(new HealthStatusManager().getHealthService())
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes connection) {
                        CONNECTIONS.incrementAndGet();
                        return connection;
                    }
                })
                .build()
                .start();
    }
}
