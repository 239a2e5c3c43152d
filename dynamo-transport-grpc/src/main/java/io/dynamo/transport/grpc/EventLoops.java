package io.dynamo.transport.grpc;

import io.dynamo.internal.runtime.Threads;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.DefaultEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.AbstractEventExecutor;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Owns the Netty event loops (threads) on which a node sends and receives. Cluster members and clients have separate
 * ones, so that member traffic never waits behind client traffic.
 */
final class EventLoops {

    private static final long CLOSE_MILLIS_MAX = 800;

    private final boolean epoll = Epoll.isAvailable();
    private final EventLoopGroup members;
    private final EventLoopGroup clients;
    private final List<EventExecutor> all = new ArrayList<>();
    private final UnaryOperator<Channel> watch;
    private final CallLimits callLimits = new CallLimits();

    /** {@code watch} is called with each new connection, accepted or outgoing, and must return it. */
    EventLoops(String node, int threads, UnaryOperator<Channel> watch) {
        this.watch = watch;
        members = newGroup("dynamo-grpc-" + node, threads);
        clients = newGroup("dynamo-grpc-" + node + "-clients", threads);
        members.forEach(all::add);
        clients.forEach(all::add);
    }

    @SuppressWarnings("deprecation") // gRPC 1.80 ships Netty 4.1, which lacks the successor of these groups.
    private EventLoopGroup newGroup(String name, int threads) {
        // Netty's own factory, because its threads have faster access to their buffer caches.
        ThreadFactory factory = Threads.withoutInheritance(new DefaultThreadFactory(name, /* daemon= */ true));
        // A conditional expression would have the type of their common superclass, which Netty 4.1 lacks.
        if (epoll) {
            return new EpollEventLoopGroup(threads, factory);
        }
        return new NioEventLoopGroup(threads, factory);
    }

    /** Starts all threads, which Netty would otherwise do at their first connection. */
    void start() {
        all.forEach(loop -> loop.execute(() -> {}));
    }

    /** Makes a server listen on these threads. */
    @SuppressWarnings("deprecation") // as above
    NettyServerBuilder configure(NettyServerBuilder server) {
        // gRPC registers accepted connections with this group, which forwards each to the loops of members or of
        // clients. Its own thread never starts.
        EventLoopGroup router = new DefaultEventLoopGroup(1) {
            @Override
            public ChannelFuture register(Channel connection) {
                callLimits.add(connection);
                return (ConnectionSorter.isMember(connection) ? members : clients).register(watch.apply(connection));
            }
        };
        return server.bossEventLoopGroup(members).workerEventLoopGroup(router).channelFactory(() -> {
            ServerChannel listener = epoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
            listener.pipeline().addLast(new ConnectionSorter());
            return listener;
        });
    }

    /** Returns an event loop for the traffic of members. */
    EventLoop nextMemberLoop() {
        return members.next();
    }

    ScheduledExecutorService clients() {
        return clients;
    }

    /**
     * Runs a task on an event loop. If the caller runs on another loop, the task is queued without waking the target,
     * and the wake-up follows after the caller's pending tasks. So many tasks submitted in a row share one wake-up.
     */
    void execute(EventLoop loop, Runnable task) {
        EventExecutor current = current();
        if (current == null || current == loop) {
            loop.execute(task);
        } else {
            ((AbstractEventExecutor) loop).lazyExecute(task);
            current.execute(() -> loop.execute(() -> {})); // the empty task wakes the target
        }
    }

    /** Runs a task on a client event loop, as {@link #execute} does. */
    void executeForClient(Runnable task) {
        execute(clients.next(), task);
    }

    CallLimits callLimits() {
        return callLimits;
    }

    /** Creates the socket of a connection to another member. */
    Channel newMemberConnection() {
        Channel connection = epoll ? new EpollSocketChannel() : new NioSocketChannel();
        connection.pipeline().addLast(ConnectionSorter.newMemberMarker());
        return watch.apply(connection);
    }

    /** Returns whether the caller runs on one of these threads. */
    boolean isCurrent() {
        return current() != null;
    }

    private @Nullable EventExecutor current() {
        for (EventExecutor loop : all) {
            if (loop.inEventLoop()) {
                return loop;
            }
        }
        return null;
    }

    /**
     * Runs the queued tasks, closes every socket and ends the threads. Waits briefly for that; must not be called on
     * one of these threads.
     */
    void close() {
        List<Future<?>> ends = List.of(shutDown(members), shutDown(clients));
        try {
            for (Future<?> end : ends) {
                end.await(CLOSE_MILLIS_MAX / 2);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Future<?> shutDown(EventLoopGroup group) {
        return group.shutdownGracefully(0, CLOSE_MILLIS_MAX / 2, TimeUnit.MILLISECONDS);
    }
}
