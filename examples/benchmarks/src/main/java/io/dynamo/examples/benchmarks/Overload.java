package io.dynamo.examples.benchmarks;

import com.google.protobuf.ByteString;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.MemberStatus;
import io.dynamo.api.NodeEvent;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.Seen;
import io.dynamo.client.proto.WriteResponse;
import io.dynamo.testkit.FreePorts;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Measures the goodput of three nodes under ten times the load that they can serve. The nodes run in a second process,
 * with gRPC and RocksDB. The clients are plain gRPC stubs that never slow down, whatever the nodes answer.
 */
public final class Overload {

    private static final int NODES = 3;
    private static final int CONNECTIONS = 24;
    private static final int OPEN_CALLS_MAX = 24_000;
    private static final int OPEN_CALLS_AT_PEAK = 192;
    private static final int BATCH_MAX = 480;
    private static final int DEADLINE_SECONDS = 2;
    private static final int KEYS = 20_000;
    private static final int PEAK_SECONDS = 5;
    private static final int RECOVERY_SECONDS = 5;

    // Calls are made on the thread that sends them. Another thread would outrun it, and they would expire unsent.
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("clients", true), NioIoHandler.newFactory());
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final Map<Status.Code, AtomicLong> ends = new EnumMap<>(Status.Code.class);
    private final AtomicInteger open = new AtomicInteger();
    private final ByteString value;
    private long sent;

    private Overload(int firstPort, int valueBytes) {
        byte[] bytes = new byte[valueBytes];
        ThreadLocalRandom.current().nextBytes(bytes);
        value = ByteString.copyFrom(bytes);
        Arrays.stream(Status.Code.values()).forEach(code -> ends.put(code, new AtomicLong()));
        for (int i = 0; i < CONNECTIONS; i++) {
            channels.add(NettyChannelBuilder.forAddress(
                            "127.0.0.1", firstPort + i % NODES, InsecureChannelCredentials.create())
                    .eventLoopGroup(loop)
                    .channelType(NioSocketChannel.class)
                    .directExecutor()
                    .disableRetry()
                    .build());
        }
    }

    /**
     * Prints a CSV line for each second, and a summary.
     *
     * @param args the seconds of overload (30), the bytes of a value (1024), and a command that starts the process of
     *     the nodes, such as {@code taskset -c 0}
     * @throws Exception if the nodes cannot be started
     */
    public static void main(String[] args) throws Exception {
        int seconds = args.length > 0 ? Integer.parseInt(args[0]) : 30;
        int valueBytes = args.length > 1 ? Integer.parseInt(args[1]) : 1_024;
        int port = FreePorts.inARow(NODES);
        List<String> command = new ArrayList<>(Arrays.stream(args).skip(2).toList());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Nodes.class.getName(), "" + port));
        Process nodes =
                new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
        try (BufferedReader said = nodes.inputReader(StandardCharsets.UTF_8)) {
            var unused = said.lines().filter("ready"::equals).findFirst().orElseThrow();
            new Overload(port, valueBytes).measure(seconds);
            nodes.getOutputStream().close();
            said.lines().forEach(System.out::println);
        } finally {
            nodes.destroy();
        }
    }

    private void measure(int seconds) {
        System.out.println("phase,offered,succeeded,refused,failed");
        double cold = run("warm-up", seconds / 2, Double.MAX_VALUE, OPEN_CALLS_AT_PEAK);
        run("warm-up", seconds / 2, 10 * cold, OPEN_CALLS_MAX);
        run("warm-up", seconds, Double.MAX_VALUE, OPEN_CALLS_AT_PEAK);
        double before = run("peak", PEAK_SECONDS, Double.MAX_VALUE, OPEN_CALLS_AT_PEAK);
        double goodput = run("overload", seconds, 10 * before, OPEN_CALLS_MAX);
        run("recovery", RECOVERY_SECONDS, before / 2, OPEN_CALLS_MAX);
        double after = run("peak", PEAK_SECONDS, Double.MAX_VALUE, OPEN_CALLS_AT_PEAK);
        System.out.printf(
                Locale.ROOT,
                "puts a second: %.0f before, %.0f after, %.0f under overload (%.0f %% of the higher peak)%n",
                before,
                after,
                goodput,
                100 * goodput / Math.max(before, after));
        channels.forEach(ManagedChannel::shutdownNow);
    }

    /** Sends at a rate, as far as the limit of open calls allows, and returns the successful puts a second. */
    private double run(String phase, int seconds, double rate, int openMax) {
        long total = 0;
        for (int second = 0; second < seconds; second++) {
            long start = System.nanoTime();
            long sentBefore = sent;
            for (double passed = 0; passed < 1; passed = (System.nanoTime() - start) / 1e9) {
                int due =
                        (int) Math.min(rate * passed - (sent - sentBefore), Math.min(openMax - open.get(), BATCH_MAX));
                var unused = loop.submit(() -> IntStream.range(0, due).forEach(i -> put()))
                        .syncUninterruptibly();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
            }
            long succeeded = take(Status.Code.OK);
            long refused = take(Status.Code.RESOURCE_EXHAUSTED);
            long failed = ends.keySet().stream()
                    .filter(code -> code != Status.Code.OK && code != Status.Code.RESOURCE_EXHAUSTED)
                    .mapToLong(this::take)
                    .sum();
            System.out.println(phase + "," + (sent - sentBefore) + "," + succeeded + "," + refused + "," + failed);
            total += succeeded;
        }
        return (double) total / seconds;
    }

    private long take(Status.Code code) {
        return Objects.requireNonNull(ends.get(code)).getAndSet(0);
    }

    private void put() {
        ClientCall<PutRequest, WriteResponse> call = channels.get((int) (sent++ % CONNECTIONS))
                .newCall(
                        KeyValueGrpc.getPutMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS));
        open.incrementAndGet();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        Objects.requireNonNull(ends.get(status.getCode())).incrementAndGet();
                        open.decrementAndGet();
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(PutRequest.newBuilder()
                .setStore("load")
                .setKey("key" + ThreadLocalRandom.current().nextInt(KEYS))
                .setValue(value)
                .setSeen(Seen.newBuilder().setBlind(true))
                .build());
        call.halfClose();
    }

    /** The process of the nodes. */
    public static final class Nodes {

        private Nodes() {}

        /**
         * Runs the nodes until the standard input ends, and prints how often one of them doubted another.
         *
         * @param args the port of the first node
         * @throws IOException if a directory cannot be created
         */
        public static void main(String[] args) throws IOException {
            Path directory = Files.createTempDirectory("overload");
            DynamoConfig config = DynamoConfig.empty()
                    .with("storage.engine", "rocksdb")
                    .with("storage.rocksdb.path", directory.toString())
                    .with("transport.type", "grpc")
                    .with("transport.grpc.port", args[0]);
            try (LocalCluster cluster = DynamoNode.local(NODES, config)) {
                AtomicInteger doubts = new AtomicInteger();
                for (DynamoNode node : cluster.nodes()) {
                    var unused = node.listen(event -> {
                        if (event instanceof NodeEvent.MemberChanged change && change.to() != MemberStatus.State.UP) {
                            doubts.incrementAndGet();
                        }
                    });
                }
                System.out.println("ready");
                System.in.readAllBytes();
                System.out.println("members suspected or links lost: " + doubts);
            } finally {
                Directories.delete(directory);
            }
        }
    }
}
