package io.dynamo.server;

import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.spi.Address;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.Durability;
import io.dynamo.spi.ForwardingStorageEngine;
import io.dynamo.spi.Frame;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.StorageProvider;
import io.dynamo.spi.Transport;
import io.dynamo.spi.TransportProvider;
import io.dynamo.spi.WriteBatch;
import io.dynamo.transport.grpc.GrpcTransportProvider;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults into the network and the disk of a node in this JVM. The node must use the transport and the engine
 * {@code faulty}, with {@code CLUSTER/NODE} as its storage path.
 */
public final class FaultyMachine {

    enum Fault {
        /** The caller kills the node. Its disk keeps the data. */
        CRASH,
        /** Each thread stops when it next sends, receives, writes or serves a client. Connections stay open. */
        FREEZE,
        /** Loses all messages from and to members. Clients still reach the node, as in the following faults. */
        ISOLATED,
        MUTED,
        DEAF,
        SLOW_NETWORK,
        FULL_DISK,
        SLOW_DISK,
        HUNG_DISK
    }

    private static final Map<String, FaultyMachine> MACHINES = new ConcurrentHashMap<>();
    private static final Executor SLOW_LINK =
            CompletableFuture.delayedExecutor(400, TimeUnit.MILLISECONDS, Runnable::run);
    private static final long SLOW_SYNC_SECONDS = 3;

    private final StorageEngine data = new MemoryStorageProvider()
            .configure(new PluginConfig("storage.memory", Map.of()))
            .open();
    private final ExecutorService writer = Executors.newSingleThreadExecutor();
    private final CompletableFuture<Void> healed = new CompletableFuture<>();
    private final AtomicReference<@Nullable String> hangingKey = new AtomicReference<>();
    private volatile @Nullable Fault fault;
    private volatile long readNanos;

    private FaultyMachine() {}

    static FaultyMachine of(String cluster, String node) {
        return at(cluster + "/" + node);
    }

    private static FaultyMachine at(String path) {
        return MACHINES.computeIfAbsent(path, any -> new FaultyMachine());
    }

    static void discardAll() {
        MACHINES.values().forEach(machine -> machine.writer.shutdownNow());
        MACHINES.clear();
    }

    /** Starts the only fault in this machine's life. */
    void inject(Fault injected) {
        fault = injected;
    }

    /** Makes each read of a record take this long. */
    void setReadTime(Duration time) {
        readNanos = time.toNanos();
    }

    /** Makes the next read of a key that contains this text hang until the machine is healed. */
    void hangNextRead(String keyPart) {
        hangingKey.set(keyPart);
    }

    void heal() {
        fault = null;
        healed.complete(null);
    }

    private void blockDuring(Fault blocking) {
        if (fault == blocking) {
            healed.join();
        }
    }

    private void carry(Fault losing, Runnable delivery) {
        blockDuring(Fault.FREEZE);
        if (fault == Fault.SLOW_NETWORK) {
            SLOW_LINK.execute(delivery);
        } else if (fault != losing && fault != Fault.ISOLATED) {
            delivery.run();
        }
    }

    private Transport.Receiver wrap(Transport.Receiver receiver) {
        return new Transport.Receiver() {
            @Override
            public void receive(Frame frame) {
                carry(Fault.DEAF, () -> receiver.receive(frame));
            }

            @Override
            public Transport.Receiver from(String node) {
                return wrap(receiver.from(node));
            }
        };
    }

    private Transport wrap(Transport grpc) {
        return proxy(Transport.class, (method, arguments) -> {
            if (method.getName().equals("start")) {
                return grpc.start(wrap((Transport.Receiver) arguments[0]));
            } else if (method.getName().equals("serve")) {
                return method.invoke(grpc, wrap((ClientService) arguments[0]));
            } else if (method.getName().equals("send") && fault != null) {
                carry(Fault.MUTED, () -> grpc.send((Address) arguments[0], (Frame) arguments[1]));
                return true;
            }
            return method.invoke(grpc, arguments);
        });
    }

    private ClientService wrap(ClientService node) {
        return proxy(ClientService.class, (method, arguments) -> {
            blockDuring(Fault.FREEZE);
            return method.invoke(node, arguments);
        });
    }

    private StorageEngine openDisk() {
        return new ForwardingStorageEngine() {
            @Override
            protected StorageEngine delegate() {
                return data;
            }

            @Override
            public boolean isInMemory() {
                return false;
            }

            @Override
            public byte @Nullable [] get(KeySpace space, byte[] key) {
                if (space == KeySpace.RECORDS) {
                    delayRead(key);
                }
                return data.get(space, key);
            }

            @Override
            public void write(
                    WriteBatch batch, Durability durability, Consumer<@Nullable StorageException> completion) {
                FaultyMachine.this.write(batch, durability, completion);
            }

            @Override
            public void close() {}
        };
    }

    private void delayRead(byte[] key) {
        if (readNanos > 0) {
            healed.copy()
                    .completeOnTimeout(null, readNanos, TimeUnit.NANOSECONDS)
                    .join();
        }
        String part = hangingKey.get();
        if (part != null
                && new String(key, StandardCharsets.ISO_8859_1).contains(part)
                && hangingKey.compareAndSet(part, null)) {
            healed.join();
        }
    }

    private void write(WriteBatch batch, Durability durability, Consumer<@Nullable StorageException> completion) {
        CompletableFuture<Void> synced = fault == Fault.SLOW_DISK
                ? healed.copy().completeOnTimeout(null, SLOW_SYNC_SECONDS, TimeUnit.SECONDS)
                : CompletableFuture.completedFuture(null);
        writer.execute(() -> {
            synced.join();
            blockDuring(Fault.FREEZE);
            blockDuring(Fault.HUNG_DISK);
            if (fault == Fault.FULL_DISK) {
                completion.accept(new StorageException("No space left on device", null));
            } else {
                data.write(batch, durability, completion);
            }
        });
    }

    private interface Interceptor {
        @Nullable
        Object call(Method method, Object[] arguments) throws ReflectiveOperationException;
    }

    private static <T> T proxy(Class<T> type, Interceptor interceptor) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    try {
                        return interceptor.call(method, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    /** Provides the machine's gRPC transport. */
    public static final class Grpc implements TransportProvider {
        @Override
        public String name() {
            return "faulty";
        }

        @Override
        public Transport create(PluginConfig config, TransportProvider.Identity identity) {
            return of(identity.cluster(), identity.node()).wrap(new GrpcTransportProvider().create(config, identity));
        }
    }

    /** Provides the machine's storage engine. */
    public static final class Disk implements StorageProvider {
        @Override
        public String name() {
            return "faulty";
        }

        @Override
        public Durability defaultDurability() {
            return Durability.SYNC;
        }

        @Override
        public StorageProvider.Opener configure(PluginConfig config) {
            return at(config.text("path", ""))::openDisk;
        }
    }
}
