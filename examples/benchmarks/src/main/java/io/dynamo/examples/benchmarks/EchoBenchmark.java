package io.dynamo.examples.benchmarks;

import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.Transport;
import io.dynamo.spi.TransportProvider.Identity;
import io.dynamo.transport.grpc.GrpcTransportProvider;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Measures echoes of 1 KiB per second between two gRPC transports in this JVM. */
@State(Scope.Benchmark)
@Warmup(iterations = 10, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
@SuppressWarnings("NullAway.Init") // JMH calls the set-up
public class EchoBenchmark {

    /** How many frames are under way. */
    @Param({"1", "32"})
    public int outstanding;

    private final Frame frame = Frame.of(new byte[1_024]);
    private final Semaphore room = new Semaphore(0);
    private final Transport client = open("client");
    private final Transport server = open("server");
    private Address serverAddress;

    private static Transport open(String node) {
        PluginConfig anyPort = new PluginConfig("transport.grpc", Map.of("port", new Setting("0", "code")));
        return new GrpcTransportProvider().create(anyPort, new Identity("echo", node));
    }

    @Setup
    public void start() {
        Address clientAddress = client.start(echo -> room.release());
        serverAddress = server.start(received -> server.send(clientAddress, received));
        room.release(outstanding);
    }

    @Benchmark
    public void echo() throws InterruptedException {
        if (!room.tryAcquire(10, TimeUnit.SECONDS) || !client.send(serverAddress, frame)) {
            throw new IllegalStateException("a frame was lost: " + client.problem(serverAddress));
        }
    }

    @TearDown
    public void close() {
        client.close();
        server.close();
    }
}
