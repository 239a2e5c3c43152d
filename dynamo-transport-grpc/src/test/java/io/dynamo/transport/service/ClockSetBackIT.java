package io.dynamo.transport.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.WriteId;
import io.dynamo.client.mapping.ApiMapper;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.Seen;
import io.dynamo.spi.ClientService;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/** Tests a node whose clock is set back right after it has created a write id. */
@Tag("deep")
class ClockSetBackIT {
    private final WriteId ahead = new WriteId(System.currentTimeMillis() + TimeUnit.HOURS.toMillis(1), 1);

    @Test
    void idFromTheFuture_isRefusedOnlyIfTheClientSentIt() throws Exception {
        ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
        RemoteServices services = new RemoteServices(loop, loop, (connection, isPaused) -> {});
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addServices(services.services(member -> Optional.empty()))
                .build()
                .start();
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        "127.0.0.1", server.getPort(), InsecureChannelCredentials.create())
                .build();
        try (LocalCluster cluster = DynamoNode.local(1, DynamoConfig.empty().with("request.timeout", "10s"))) {
            services.open(withIdsAhead(cluster.node("a")));
            KeyValueGrpc.KeyValueBlockingStub node = KeyValueGrpc.newBlockingStub(channel);
            PutRequest.Builder put = PutRequest.newBuilder()
                    .setStore("s")
                    .setKey("k")
                    .setSeen(Seen.newBuilder().setBlind(true));

            assertThat(ApiMapper.writeId(node.put(put.build()).getId())).isEqualTo(ahead);

            put.setName(ApiMapper.identity(ahead, false));
            assertThatThrownBy(() -> node.put(put.build())).hasMessageContaining("clock.skew-max");
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
            loop.shutdownNow();
        }
    }

    private ClientService withIdsAhead(DynamoNode node) throws ReflectiveOperationException {
        Object real = ReflectionSupport.invokeMethod(node.getClass().getDeclaredMethod("clientService"), node);
        return (ClientService) Proxy.newProxyInstance(
                ClientService.class.getClassLoader(),
                new Class<?>[] {ClientService.class},
                (proxy, method, arguments) ->
                        method.getName().equals("newWriteId") ? ahead : method.invoke(real, arguments));
    }
}
