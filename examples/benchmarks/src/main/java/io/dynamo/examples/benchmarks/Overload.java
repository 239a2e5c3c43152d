package io.dynamo.examples.benchmarks;

import com.google.protobuf.ByteString;
import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.inspect.EventSubscription;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.client.DynamoClient;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.Seen;
import io.dynamo.client.proto.WriteResponse;
import io.dynamo.proto.MemberStatus;
import io.dynamo.proto.Mode;
import io.dynamo.testsupport.FreePorts;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the goodput of three nodes under ten times the load that they can serve. The nodes run in a second process,
 * with gRPC and RocksDB. The callers never slow down, whatever the nodes answer.
 *
 * <p>The last write wins in the store. Siblings would pile up, and make each phase slower than the one before.
 */
public final class Overload {

    private static final String STORE = "load";
    private static final int NODES = 3;
    private static final int CONNECTIONS = 24;
    private static final int OPEN_CALLS_MAX = 24_000;
    private static final int OPEN_CALLS_AT_PEAK = 192;
    private static final int BATCH_MAX = 480;
    private static final int DEADLINE_SECONDS = 2;
    private static final int KEYS = 20_000;
    private static final int PEAK_SECONDS = 5;
    private static final int RECOVERY_SECONDS = 5;

    private enum End {
        SUCCEEDED,
        REFUSED,
        FAILED
    }

    /** Puts a value through one of its connections. */
    private interface Callers extends AutoCloseable {
        void put(int connection, String key, Consumer<End> ended);

        @Override
        void close();
    }

    // Stubs are called on the thread that sends their calls. Another would outrun it, and they would expire unsent.

    @SuppressWarnings("deprecation") // gRPC 1.80 lacks the replacement.
    private final EventLoopGroup loop = new NioEventLoopGroup(1, new DefaultThreadFactory("clients", true));

    private final Map<End, Long> ends = new ConcurrentHashMap<>();
    private final AtomicInteger open = new AtomicInteger();
    private final Callers callers;
    private long sent;

    private Overload(boolean usesStubs, int firstPort, int valueBytes) {
        byte[] value = new byte[valueBytes];
        ThreadLocalRandom.current().nextBytes(value);
        callers = usesStubs ? new Stubs(loop, firstPort, value) : new Clients(firstPort, value);
    }

    /**
     * Prints a CSV line for each second, and a summary.
     *
     * @param args the callers ({@code stubs} of gRPC, or {@code clients}), the seconds of overload (30), the bytes of a
     *     value (1024), and a command that starts the process of the nodes, such as {@code taskset -c 0}
     * @throws Exception if the nodes cannot be started
     */
    public static void main(String[] args) throws Exception {
        String kind = args.length > 0 ? args[0] : "stubs";
        if (!List.of("stubs", "clients").contains(kind)) {
            throw new IllegalArgumentException("callers = " + kind + "; allowed: stubs or clients");
        }
        int seconds = args.length > 1 ? Integer.parseInt(args[1]) : 30;
        int valueBytes = args.length > 2 ? Integer.parseInt(args[2]) : 1_024;
        int port = FreePorts.inARow(NODES);
        List<String> command = new ArrayList<>(Arrays.stream(args).skip(3).toList());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Nodes.class.getName(), "" + port));
        Process nodes =
                new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
        try (BufferedReader said = nodes.inputReader(StandardCharsets.UTF_8)) {
            var unused = said.lines().filter("ready"::equals).findFirst().orElseThrow();
            new Overload(kind.equals("stubs"), port, valueBytes).measure(seconds);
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
        callers.close();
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
            long succeeded = take(End.SUCCEEDED);
            long refused = take(End.REFUSED);
            long failed = take(End.FAILED);
            System.out.println(phase + "," + (sent - sentBefore) + "," + succeeded + "," + refused + "," + failed);
            total += succeeded;
        }
        return (double) total / seconds;
    }

    private long take(End end) {
        return Objects.requireNonNullElse(ends.remove(end), 0L);
    }

    private void put() {
        open.incrementAndGet();
        callers.put(
                (int) (sent++ % CONNECTIONS),
                "key" + ThreadLocalRandom.current().nextInt(KEYS),
                end -> {
                    ends.merge(end, 1L, Long::sum);
                    open.decrementAndGet();
                });
    }

    /** Unary calls, as other languages make them. Each connection leads to one node. */
    private static final class Stubs implements Callers {
        private final List<ManagedChannel> channels = new ArrayList<>();
        private final ByteString value;

        Stubs(EventLoopGroup loop, int firstPort, byte[] value) {
            this.value = ByteString.copyFrom(value);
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

        @Override
        public void put(int connection, String key, Consumer<End> ended) {
            ClientCall<PutRequest, WriteResponse> call = channels.get(connection)
                    .newCall(
                            KeyValueGrpc.getPutMethod(),
                            CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS));
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ended.accept(
                                    switch (status.getCode()) {
                                        case OK -> End.SUCCEEDED;
                                        case RESOURCE_EXHAUSTED -> End.REFUSED;
                                        default -> End.FAILED;
                                    });
                        }
                    },
                    new Metadata());
            call.request(1);
            call.sendMessage(PutRequest.newBuilder()
                    .setStore(STORE)
                    .setMode(Mode.MODE_LWW)
                    .setKey(key)
                    .setValue(value)
                    .setSeen(Seen.newBuilder().setBlind(true))
                    .build());
            call.halfClose();
        }

        @Override
        public void close() {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    /** Asynchronous puts of {@link DynamoClient}s with default settings. Each has a stream to every node. */
    private static final class Clients implements Callers {
        private final List<DynamoClient> clients = new ArrayList<>();
        private final List<AsyncStore<byte[]>> stores = new ArrayList<>();
        private final byte[] value;

        Clients(int firstPort, byte[] value) {
            this.value = value;
            for (int i = 0; i < CONNECTIONS; i++) {
                DynamoClient client = DynamoClient.connect("127.0.0.1:" + firstPort);
                clients.add(client);
                stores.add(client.store(STORE, Codec.bytes(), Reconciler.lastWriteWins())
                        .async());
            }
        }

        @Override
        public void put(int connection, String key, Consumer<End> ended) {
            var unused = stores.get(connection)
                    .put(key, value, Context.none())
                    .whenComplete((done, failure) -> ended.accept(endOf(failure)));
        }

        private static End endOf(@Nullable Throwable failure) {
            if (failure == null) {
                return End.SUCCEEDED;
            }
            boolean isRefused =
                    failure instanceof OverloadedException refusal && refusal.outcome() == Outcome.NOT_APPLIED;
            return isRefused ? End.REFUSED : End.FAILED;
        }

        @Override
        public void close() {
            clients.forEach(DynamoClient::close);
        }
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
                    var unused = EventSubscription.open(node, event -> {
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
