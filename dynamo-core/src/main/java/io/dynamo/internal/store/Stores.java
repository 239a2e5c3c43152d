package io.dynamo.internal.store;

import io.dynamo.api.Claims;
import io.dynamo.api.ClaimsProvider;
import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.document.Document;
import io.dynamo.internal.claim.StoreClaims;
import io.dynamo.internal.observe.CallObserver;
import io.dynamo.internal.observe.Calls;
import io.dynamo.internal.operation.Environment;
import io.dynamo.internal.operation.OperationLimit;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.internal.update.FailedUpdates;
import io.dynamo.internal.update.StoreWriter;
import io.dynamo.internal.watch.Watches;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.spi.internal.ByteStore;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Opens the stores of one node or client, and holds the limits that they share. Thread-safe. */
public final class Stores {
    /** The codec that a restore uses for documents. The application may have the same store open with another codec. */
    public static final Codec<Document> RESTORED_DOCUMENTS = Codec.of(Document.CODEC::encode, Document.CODEC::decode);

    /** Matches the names that a store may have. */
    public static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    final Watches watches;
    /** The indexes that this node or client has declared, as store/generation/field. */
    final Set<String> declaredIndexes = ConcurrentHashMap.newKeySet();

    public final Environment environment;
    private final FailedUpdates failedUpdates = new FailedUpdates();
    private final BiFunction<String, StoreMode, ByteStore> openByteStore;
    private final Map<String, TypedStore<?>> opened = new ConcurrentHashMap<>();
    private volatile @Nullable CallObserver observer;
    private volatile @Nullable SharedStatus status;

    /** Implemented by the {@code admin()} of nodes and clients, which keeps it out of their public types. */
    public interface Owner extends ClaimsProvider {
        Stores openedStores();

        @Override
        default Claims openClaims(String store) {
            return openedStores().claims(store);
        }
    }

    /** Returns the stores of a node or client, or of a wrapper that delegates to one. */
    public static Stores of(Dynamo dynamo) {
        if (!(dynamo.admin() instanceof Owner owner)) {
            throw new IllegalArgumentException(
                    "dynamo has the class " + dynamo.getClass().getName() + "; allowed: a DynamoNode or DynamoClient");
        }
        return owner.openedStores();
    }

    /**
     * Creates the stores.
     *
     * @param clusterMillis the wall clock of the cluster, for write ids
     * @param warn logs a warning, with an exception only if its stack trace is of interest
     * @param byName opens a store as bytes; throws if its mode (last-write-wins or siblings) is another one
     */
    public Stores(
            NodeRuntime runtime,
            OperationLimit limit,
            LongSupplier clusterMillis,
            BiConsumer<String, @Nullable Throwable> warn,
            BiFunction<String, StoreMode, ByteStore> byName) {
        this.environment = new Environment(runtime, limit, clusterMillis);
        this.watches = new Watches(runtime, warn);
        this.openByteStore = byName;
    }

    /** See {@link io.dynamo.api.Dynamo#store}. */
    @SuppressWarnings("unchecked") // the same codec object has the same type
    public <V> Store<V> open(String name, Codec<V> codec, Reconciler<V> reconciler) {
        checkName(Objects.requireNonNull(name, "name"));
        Objects.requireNonNull(codec, "codec");
        Objects.requireNonNull(reconciler, "reconciler");
        StoreMode mode = reconciler == Reconciler.<V>lastWriteWins() ? StoreMode.LWW : StoreMode.SIBLINGS;
        // Backups, restores and the command line have their own cache keys, as their codec is not the application's.
        String cacheKey =
                isRaw(codec, reconciler) ? name + "/" + mode : codec == RESTORED_DOCUMENTS ? name + "/restore" : name;
        TypedStore<?> typed = opened.get(cacheKey);
        if (typed == null || typed.store.codec() != codec || typed.store.reconciler() != reconciler) {
            // A client waits for a node here, so the map must not be locked.
            ByteStore bytes = openByteStore.apply(name, mode);
            ConfiguredReconciler.check(name, bytes.reconciler(), codec, reconciler);
            if (codec == Document.CODEC || codec == AddWinsCart.CODEC) {
                bytes.declareDocuments();
            } else if (codec == StoreClaims.CODEC) {
                bytes.declareClaims();
            }
            // Each drop of a store raises its generation. After a drop, the cached store is replaced, because the new
            // one may have another codec and reconciler.
            typed = opened.compute(
                    cacheKey,
                    (same, known) -> known != null && known.store.bytes().generation() >= bytes.generation()
                            ? known
                            : create(bytes, name, codec, reconciler));
        }
        if (typed.store.codec() != codec || typed.store.reconciler() != reconciler) {
            throw new IllegalStateException("store " + name
                    + " is open with another codec or reconciler; keep them in constants and pass the same objects");
        }
        return (Store<V>) typed;
    }

    /** See {@link Claims#open}. */
    public Claims claims(String name) {
        return new StoreClaims(TypedStore.of(open(name, StoreClaims.CODEC, Reconciler.siblings())).writer, calls(name));
    }

    /** Returns whether values are neither decoded nor merged, as by backups and the command line. */
    static boolean isRaw(Codec<?> codec, Reconciler<?> reconciler) {
        return codec == Codec.bytes()
                && (reconciler == Reconciler.lastWriteWins() || reconciler == Reconciler.siblings());
    }

    private <V> TypedStore<V> create(ByteStore bytes, String name, Codec<V> codec, Reconciler<V> reconciler) {
        StoreHandle<V> store = new StoreHandle<>(environment, bytes, name, codec, reconciler);
        return new TypedStore<>(this, store, new StoreWriter<>(store, failedUpdates), calls(name));
    }

    Calls calls(String name) {
        return new Calls(name, () -> observer);
    }

    /** Reports all further calls of the application to an observer. */
    public void observe(CallObserver observer) {
        this.observer = observer;
    }

    /** Sets the admin of the node or client, which is created after its stores. */
    public void useAdmin(ClusterAdmin admin) {
        this.status = new SharedStatus(admin);
    }

    CompletionStage<ClusterStatus> status() {
        return Objects.requireNonNull(status, "status").next();
    }

    /** Wraps a store for remote clients; see {@link io.dynamo.spi.ClientService#store}. */
    public ByteStore serve(String name, ByteStore bytes, Executor answers) {
        return new ServedStore(environment, bytes, name, answers);
    }

    /** Returns the number of open watches that cannot deliver values at present. */
    public int failingWatches() {
        return watches.failingCount();
    }

    /** Ends the watches and finishes the accepted calls; see {@link Environment#close}. */
    public boolean close(long limitNanos) {
        return environment.close(limitNanos);
    }

    /** Asks a node for a store's generation, which each drop raises. The mode UNDECIDED avoids creating the store. */
    long generation(String name) {
        return openByteStore.apply(name, StoreMode.UNDECIDED).generation();
    }

    /** Throws if a store cannot have this name. */
    public static void checkName(String name) {
        if (!NAME.matcher(Objects.requireNonNull(name, "store")).matches()) {
            throw new IllegalArgumentException(
                    "store '" + name + "'; a name has 1 to 64 letters, digits, dashes or underscores");
        }
    }

    /** Returns an id that cannot be guessed from others. */
    public WriteId newWriteId() {
        return environment.newWriteId();
    }
}
