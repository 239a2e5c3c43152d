package io.dynamo.transport.grpc;

import com.google.common.util.concurrent.Uninterruptibles;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.service.RemoteServices;
import io.dynamo.internal.runtime.Threads;
import io.dynamo.spi.Address;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.Transport.Receiver;
import io.dynamo.spi.TransportProvider.Identity;
import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Owns everything that exists while a transport is open: threads, server, and the connections to other nodes. */
final class GrpcEndpoint {

    /**
     * Logs each connection that does not speak HTTP/2, at INFO and with a stack trace, so untrusted callers could fill
     * the disk. Held here, because java.util.logging forgets the filter of a logger that is not referenced.
     */
    private static final Logger CONNECTIONS =
            Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerTransport.connections");

    /** Logs each attempt to reach a host whose name is unknown, with a stack trace. {@link Destination} logs the first one. */
    private static final Logger CHANNELS = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

    static {
        limit(CONNECTIONS, Level.WARNING);
        limit(CHANNELS, Level.SEVERE);
    }

    /**
     * Each call whose deadline expires at the client resets its stream. So the limit must lie far above the calls that
     * a busy client gives up in a second, and only end a flood.
     */
    private static final int RESETS_MAX = 20_000;

    private static final int RESETS_WINDOW_SECONDS = 1;
    static final int HANDSHAKE_SECONDS_MAX = 5;
    /**
     * Half of gRPC's shortest keepalive interval, so that no caller is refused because its pings are slightly early.
     */
    private static final int PERMITTED_KEEPALIVE_SECONDS = 5;

    private static final int IDLE_MINUTES_MAX = 5;
    private static final int HEALTH_SECONDS = 1;
    private static final long CLOSE_MILLIS_MAX = 900;
    /** Room in a message beside its largest frame: the encoding, and other frames of the same batch. */
    private static final int BATCH_BYTES_EXTRA = 128 << 10;

    private final GrpcSettings settings;
    private final Identity identity;
    /** Log lines about peers, which this node knows by address. */
    private final LogOnce log = new LogOnce();

    /** Log lines about callers. They choose the names that they send, so they have a limit of their own. */
    private final LogOnce callers = new LogOnce();

    private final FrameStreamService frameStreamService;
    private final EventLoops loops;
    private final ScheduledThreadPoolExecutor slow;
    /** Has at most one thread per seed. */
    private final ExecutorService seedLookups;

    private final Credentials credentials;
    private final FrameStreamServer frames;
    private final HealthStatusManager health = new HealthStatusManager();
    private final RemoteServices clients;
    private final Dialer dialer;
    private final SeedNames seedNames;
    private final Server server;
    private final ConcurrentHashMap<Address, Destination> peers = new ConcurrentHashMap<>();
    private volatile boolean closed;

    GrpcEndpoint(GrpcSettings settings, Identity identity, int protocol, Receiver receiver) {
        this.settings = settings;
        this.identity = identity;
        credentials = new Credentials(settings.tls(), log, callers);
        frameStreamService = FrameStreamService.carrying(settings.queueBytesMax());
        loops = new EventLoops(identity.node(), settings.ioThreads(), credentials::watch);
        clients = new RemoteServices(loops.clients(), loops::answer, loops.callLimits()::setPaused);
        slow = slowThread(identity.node());
        frames = new FrameStreamServer(identity, settings.tls().enabled(), receiver, callers, loops.callLimits());
        seedLookups = Executors.newCachedThreadPool(Threads.daemons("dynamo-grpc-" + identity.node() + "-lookup"));
        seedNames = new SeedNames(seedLookups, InetAddress::getAllByName);
        dialer = new Dialer(settings, identity, protocol, loops, credentials);
        server = server();
    }

    /** Binds the server's port. If that fails, closes this endpoint. */
    Address listen() {
        try {
            server.start();
        } catch (Error e) {
            close();
            throw e;
        } catch (IOException | RuntimeException e) {
            close();
            Throwable cause = e.getCause() == null ? e : e.getCause();
            IOException reason = e instanceof IOException io ? io : new IOException(e);
            throw new UncheckedIOException(
                    "cannot listen on " + settings.bind() + ":" + settings.port() + " (transport.grpc.bind and port): "
                            + (cause.getMessage() == null ? cause : cause.getMessage()),
                    reason);
        }
        if (settings.tls().enabled()) {
            long millis = settings.tls().reload().toMillis();
            var unused = slow.scheduleWithFixedDelay(credentials::reload, millis, millis, TimeUnit.MILLISECONDS);
        }
        return new Address(settings.host(), server.getPort());
    }

    /** Starts serving clients, if the settings allow them. */
    void serve(ClientService node) {
        if (settings.clients()) {
            clients.open(node);
            updateHealth();
            var unused = loops.next()
                    .scheduleWithFixedDelay(this::updateHealth, HEALTH_SECONDS, HEALTH_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Updates the status of gRPC's standard health service, which load balancers query. */
    private void updateHealth() {
        health.setStatus(
                KeyValueGrpc.SERVICE_NAME, clients.isServing() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    }

    Destination peer(Address to) {
        Destination known = peers.get(to);
        if (known != null) {
            return known;
        }
        Destination peer =
                peers.computeIfAbsent(to, address -> new Destination(address, loops, dialer, frameStreamService, log));
        if (closed) {
            peer.close();
        }
        return peer;
    }

    /** Returns why there is no connection to an address; empty if there is one, or nothing is known. */
    String problem(Address to) {
        Destination known = peers.get(to);
        return known == null ? "" : known.problem();
    }

    boolean isRefusedBy(Address to) {
        Destination known = peers.get(to);
        return known != null && known.isRefused();
    }

    /** Closes everything at once, and waits less than a second for that. Does not wait if called on an event loop. */
    void close() {
        closed = true;
        frames.close();
        peers.values().forEach(Destination::close);
        slow.shutdownNow();
        seedLookups.shutdownNow();
        // On a separate thread, because gRPC waits here for its event loops, and the caller may be running on one.
        Thread closing = Threads.daemons("dynamo-grpc-" + identity.node() + "-close")
                .newThread(() -> {
                    server.shutdownNow();
                    loops.close();
                });
        closing.start();
        if (loops.isCurrent()) {
            return;
        }
        // If a receiver blocks its event loop, the remaining steps complete after it returns.
        Uninterruptibles.joinUninterruptibly(closing, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    private Server server() {
        AccessControl access = new AccessControl(settings.rights(), clients::node);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(settings.bind(), settings.port()), credentials.server())
                .directExecutor()
                .addTransportFilter(access)
                .fallbackHandlerRegistry(new UnknownCalls())
                .addService(ServerInterceptors.intercept(
                        ServerServiceDefinition.builder(frameStreamService.service())
                                .addMethod(frameStreamService.frames(), frames)
                                .build(),
                        access))
                // No decompression, so that a small message cannot expand into a huge one.
                .decompressorRegistry(DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false));
        List<ServerServiceDefinition> services = new ArrayList<>(List.of(
                health.getHealthService().bindService(),
                ProtoReflectionServiceV1.newInstance().bindService()));
        if (settings.clients()) {
            updateHealth();
            services.addAll(
                    clients.services(to -> Optional.ofNullable(peers.get(to)).map(Destination::ip)));
            builder.addService(clients.streams(access));
        }
        services.forEach(service ->
                builder.addService(MalformedRequests.refusedBy(ServerInterceptors.intercept(service, access))));
        return harden(loops.carry(builder)).build();
    }

    private NettyServerBuilder harden(NettyServerBuilder builder) {
        builder.addTransportFilter(credentials.filter())
                .flowControlWindow(Dialer.WINDOW_BYTES)
                .maxInboundMessageSize(settings.queueBytesMax() + BATCH_BYTES_EXTRA)
                .maxInboundMetadataSize(GrpcTransport.METADATA_BYTES_MAX)
                .maxConcurrentCallsPerConnection(CallLimits.CALLS_PER_CONNECTION_MAX)
                .maxRstFramesPerWindow(RESETS_MAX, RESETS_WINDOW_SECONDS)
                .handshakeTimeout(HANDSHAKE_SECONDS_MAX, TimeUnit.SECONDS)
                .keepAliveTime(settings.keepalive().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(settings.keepaliveTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveTime(PERMITTED_KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .maxConnectionIdle(IDLE_MINUTES_MAX, TimeUnit.MINUTES);
        if (settings.tls().enabled()) {
            // Nodes replace their connections at half this age. Clients must too, to show a renewed certificate before
            // the old one expires.
            builder.maxConnectionAge(2 * settings.tls().maxAge().toMillis(), TimeUnit.MILLISECONDS)
                    .maxConnectionAgeGrace(1, TimeUnit.MINUTES);
        }
        return builder;
    }

    /** Creates the executor for tasks that may wait for a disk. It has no thread while it is idle. */
    private static ScheduledThreadPoolExecutor slowThread(String node) {
        ScheduledThreadPoolExecutor executor =
                new ScheduledThreadPoolExecutor(1, Threads.daemons("dynamo-grpc-" + node + "-slow"));
        executor.setKeepAliveTime(5, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Drops what a node's own threads log below a level, unless the application has configured the logger. */
    private static void limit(Logger logger, Level level) {
        if (logger.getFilter() == null) {
            logger.setFilter(line -> logger.getLevel() != null
                    || line.getLevel().intValue() >= level.intValue()
                    || !Thread.currentThread().getName().startsWith("dynamo-grpc-"));
        }
    }

    List<Address> resolve(Address seed) {
        return seedNames.resolve(seed);
    }
}
