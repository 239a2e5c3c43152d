package io.dynamo.client;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.spi.Address;
import io.dynamo.testsupport.FreePorts;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
class NodeResolverIT {

    @Test
    void idleChannel_whoseHostNameLeadsNowhere_reconnectsToTheReportedIp() throws IOException {
        Address node = new Address("localhost", FreePorts.inARow(1));
        Server moved = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.2", node.port()))
                .build()
                .start();
        DynamoConfig config = DynamoConfig.empty().with("client.seeds", "localhost:" + node.port());
        Channels channels = new Channels(ClientSettings.read(config), null);
        try {
            ManagedChannel channel = channels.channelTo(node);
            channels.reconnect();
            patiently("a failure").until(() -> channels.mayHaveMoved(node));

            channels.reportIp(node, "127.0.0.2");

            patiently("a connection").until(() -> {
                channels.reconnect();
                return channel.getState(false) == ConnectivityState.READY;
            });
            assertThat(channel.authority()).isEqualTo("localhost:" + node.port());
        } finally {
            channels.close();
            moved.shutdownNow();
        }
    }
}
