package io.dynamo.transport.service;

import com.google.protobuf.MessageLite;
import io.dynamo.api.WriteId;
import io.dynamo.api.admin.Health;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.mapping.ErrorMapper.OtherClusterException;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.internal.operation.Failures;
import io.dynamo.proto.Mode;
import io.dynamo.spi.Address;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.internal.ByteStore;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates the gRPC services that a node offers to clients, and holds what they share: the node itself, and the overload
 * control ({@link Admission}) that queues their calls and sheds (refuses) those that wait too long.
 */
public final class RemoteServices {

    /** How often the calls that have waited too long are refused. Refusing them in batches is cheaper. */
    private static final long REFUSAL_INTERVAL_MILLIS = 20;

    /** Waiting calls may use the heap size divided by this. */
    private static final int HEAP_PARTS = 16;

    private final Executor loop;
    private final Admission admission;
    private final TopService top;
    private final ClientLongPolls longPolls =
            new ClientLongPolls(this, Runtime.getRuntime().maxMemory() / ClientLongPolls.HEAP_PARTS);
    private volatile @Nullable ClientService service; // the node; null until it has started

    /**
     * Creates the services. They refuse every call until {@link #open}.
     *
     * @param timer schedules a task on the event loops that read the clients' calls
     * @param loop runs a task on those event loops
     * @param setPaused stops or resumes new calls on the connection from an address; must not block
     */
    public RemoteServices(ScheduledExecutorService timer, Executor loop, BiConsumer<Object, Boolean> setPaused) {
        Executor later = task -> {
            var unused = timer.schedule(task, REFUSAL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        };
        this.admission = new Admission(
                System::nanoTime,
                later,
                Runtime.getRuntime().maxMemory() / HEAP_PARTS,
                new FloodControl((connection, isPaused) -> {
                    if (connection instanceof CallsService stream) {
                        stream.setPaused(isPaused);
                    } else {
                        setPaused.accept(connection, isPaused);
                    }
                }),
                nanos -> node().hasAwaitedPrimaryWithin(nanos));
        this.loop = loop;
        this.top = new TopService(this, timer);
    }

    /**
     * Returns the services, to be added to a gRPC server.
     *
     * @param connectedIp returns the IP address of this node's connection to a member, if it has one; must not block
     */
    public List<ServerServiceDefinition> services(Function<Address, Optional<String>> connectedIp) {
        return List.of(
                AdmittedCall.withConnectionContext(new KeyValueService(this, admission)),
                AdmittedCall.withConnectionContext(new BatchesService(this)),
                top.bindService(),
                new AdminService(this, connectedIp).bindService());
    }

    /** Returns the service for {@code DynamoClient} streams. The guard checks each call in a stream. */
    public ServerServiceDefinition streams(CallsService.Guard guard) {
        return CallsService.of(new KeyValueService(this, admission), new BatchesService(this), guard, loop);
    }

    /** Starts serving clients. */
    public void open(ClientService node) {
        service = node;
    }

    /** Returns whether clients should send requests to this node: it is open, live and serving. */
    public boolean isServing() {
        ClientService open = service;
        if (open == null) {
            return false;
        }
        Health health = open.health();
        return health.live() && health.serving();
    }

    /** Returns the node, if it is open and belongs to the given cluster: NAME, NAME/ID, or empty for any. */
    ClientService node(String cluster) {
        ClientService open = node();
        if (!cluster.isEmpty()
                && !cluster.equals(open.cluster())
                && !open.cluster().startsWith(cluster + "/")) {
            throw new OtherClusterException(cluster, open.cluster());
        }
        return open;
    }

    /** Opens a store of the node. Its requests complete on the event loop that answers the client. */
    ByteStore store(String cluster, String name, Mode mode) {
        return node(cluster).store(name, MembershipMapper.mode(mode), loop);
    }

    /** Returns the node, or throws {@link IllegalStateException} if it is not open yet. */
    public ClientService node() {
        ClientService open = service;
        if (open == null) {
            throw new IllegalStateException("the node is still starting: retry later");
        }
        return open;
    }

    /** Serves a call other than a put or delete, once it is admitted. {@code timeoutMillis} is 0 for none. */
    <A> void admit(
            MessageLite request,
            int timeoutMillis,
            StreamObserver<A> answer,
            Function<AdmittedCall, CompletionStage<A>> work) {
        admission.offer(new AdmittedCall(admission, loop, request, timeoutMillis, answer) {
            @Override
            CompletionStage<?> serve() {
                return Failures.attempt(() -> work.apply(this))
                        .whenComplete((response, failure) -> reply(answer, response, failure));
            }

            @Override
            public void refuse() {
                countShed();
                answer.onError(ErrorMapper.notBegun());
            }
        });
    }

    /** Sends the response or the error of a call other than a put or delete. */
    static <A> void reply(StreamObserver<A> answer, A response, @Nullable Throwable failure) {
        if (failure == null) {
            answer.onNext(response);
            answer.onCompleted();
        } else {
            answer.onError(ErrorMapper.ofRead(failure));
        }
    }

    ClientLongPolls longPolls() {
        return longPolls;
    }

    Executor loop() {
        return loop;
    }

    WriteId newWriteId() {
        return node().newWriteId();
    }

    void countShed() {
        ClientService open = service;
        if (open != null) {
            open.countShed();
        }
    }
}
