package io.dynamo.core.embedded;

import io.dynamo.api.BackgroundWorkStatus;
import io.dynamo.api.ClusterAdmin;
import io.dynamo.api.ClusterView;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.EventSubscription;
import io.dynamo.api.Health;
import io.dynamo.api.NodeEvent;
import io.dynamo.api.NodeInspector;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.cart.UnionCart;
import io.dynamo.core.client.CallerTimeout;
import io.dynamo.core.client.StoreClient;
import io.dynamo.core.client.StoreDefinition;
import io.dynamo.core.client.TypedAsyncStore;
import io.dynamo.core.client.TypedStore;
import io.dynamo.core.client.UpdateQueue;
import io.dynamo.core.client.WriteIdGenerator;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.NodeSettings.Mode;
import io.dynamo.core.config.NodeSettings.StoreSettings;
import io.dynamo.core.handoff.HintQuota;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.NodeRuntime;
import io.dynamo.spi.WriteWindow;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link DynamoNode}: opens stores, reports health and figures, and closes the node. */
public final class EmbeddedNode implements DynamoNode {

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedNode.class);

    private static final int BYTE_STORES_MAX = 1_000;

    private static final Pattern STORE_NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    private final NodeCore core;
    private final Runnable release;
    private final ContextTokens tokens;
    private final WriteIdGenerator ids;
    private final WriteWindow writes;
    private final NodeInspector inspector;
    private final EmbeddedAdmin admin;
    private final ConcurrentSkipListMap<String, TypedStore<?>> opened = new ConcurrentSkipListMap<>();
    private final ConcurrentSkipListMap<String, TypedAsyncStore<byte[]>> asBytes = new ConcurrentSkipListMap<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /**
     * Creates the node.
     *
     * @param core the started node
     * @param release closes its storage, transport and threads
     */
    public EmbeddedNode(NodeCore core, Runnable release) {
        this.core = core;
        this.release = release;
        NodeSettings.Cluster cluster = core.settings().cluster();
        this.tokens = new ContextTokens(
                cluster.name(), cluster.secret(), core.settings().limits().contextBytesMax());
        this.ids = new WriteIdGenerator(core.runtime());
        this.writes = new WriteWindow(core.runtime()::nanoTime, core.runtime().answers());
        this.inspector = new EmbeddedInspector(core);
        this.admin = new EmbeddedAdmin(core);
    }

    @Override
    public String id() {
        return core.id();
    }

    @Override
    public <V> Store<V> store(String name, Codec<V> codec, Reconciler<V> reconciler) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(codec, "codec");
        Objects.requireNonNull(reconciler, "reconciler");
        checkName(name);
        StoreSettings settings = core.settings().store(name);
        if (settings.mode() == Mode.LWW && reconciler != Reconciler.<V>lastWriteWins()) {
            throw new IllegalArgumentException(
                    "stores." + name + ".mode is lww, so its reconciler must be Reconciler.lastWriteWins()");
        }
        StoreDefinition<V> definition = new StoreDefinition<>(name, codec, reconciler);
        TypedStore<V> fresh = new TypedStore<>(
                new StoreClient<>(core, definition, tokens, ids, writes),
                updateQueue("stamps-" + name),
                core.runtime());
        TypedStore<?> known = opened.putIfAbsent(name, fresh);
        return known == null ? fresh : sameType(known, definition);
    }

    static void checkName(String name) {
        if (!STORE_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "store '" + name + "'; a name has 1 to 64 letters, digits, dashes or underscores");
        }
    }

    private UpdateQueue updateQueue(String chance) {
        Lane lane = new Lane(core.runtime(), () -> {}, core::broken);
        return new UpdateQueue(lane, core.runtime(), core.runtime().random(chance));
    }

    /** Returns a store of raw bytes for remote clients, which encode and merge values themselves. */
    TypedAsyncStore<byte[]> bytes(String name) {
        TypedAsyncStore<byte[]> known = asBytes.get(name);
        if (known != null) {
            return known;
        }
        checkName(name);
        StoreDefinition<byte[]> definition = new StoreDefinition<>(name, Codec.bytes(), Reconciler.lastWriteWins());
        TypedAsyncStore<byte[]> fresh = new TypedAsyncStore<>(
                new StoreClient<>(core, definition, tokens, ids, writes),
                updateQueue("client-stamps-" + name),
                core.runtime().answers());
        // Bounded, as remote clients could fill the memory with store names.
        return asBytes.size() < BYTE_STORES_MAX
                ? Objects.requireNonNullElse(asBytes.putIfAbsent(name, fresh), fresh)
                : fresh;
    }

    WriteId newWriteId() {
        return ids.next();
    }

    ClientService clientService() {
        return new EmbeddedClientService(this, core);
    }

    @SuppressWarnings("unchecked") // the same codec object has the same type
    private static <V> Store<V> sameType(TypedStore<?> known, StoreDefinition<V> definition) {
        StoreDefinition<?> before = known.client().definition();
        if (before.codec() != definition.codec() || before.reconciler() != definition.reconciler()) {
            throw new IllegalStateException("store " + definition.name()
                    + " is open with another codec or reconciler; keep them in constants and pass the same objects");
        }
        return (Store<V>) known;
    }

    @Override
    @SuppressWarnings("unchecked") // a wrong codec shows itself as a ValueException that names the store
    public <V> Store<V> store(String name, Codec<V> codec) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(codec, "codec");
        String shipped = core.settings()
                .store(name)
                .reconciler()
                .orElseThrow(() -> new IllegalArgumentException("stores." + name
                        + ".reconciler is not configured; allowed: siblings, last-write-wins, add-wins-cart,"
                        + " union-cart; or give your own to store(name, codec, reconciler)"));
        Reconciler<?> reconciler = switch (shipped) {
            case "siblings" -> Reconciler.siblings();
            case "last-write-wins" -> Reconciler.lastWriteWins();
            case "add-wins-cart" -> AddWinsCart.RECONCILER;
            case "union-cart" -> UNION;
            default -> throw new IllegalArgumentException("unknown reconciler " + shipped);
        };
        return store(name, codec, (Reconciler<V>) reconciler);
    }

    // A constant, so that opening a store twice passes the same object.
    private static final Reconciler<UnionCart> UNION = UnionCart::merge;

    @Override
    public Health health() {
        return core.health();
    }

    @Override
    public BackgroundWorkStatus backgroundWork() {
        return core.status();
    }

    @Override
    public ClusterView view() {
        return core.view();
    }

    @Override
    public EventSubscription listen(Consumer<NodeEvent> listener) {
        Objects.requireNonNull(listener, "listener");
        return new EmbeddedSubscription(core, core.events().listen(listener));
    }

    @Override
    public NodeInspector inspect() {
        return inspector;
    }

    @Override
    public ClusterAdmin admin() {
        return admin;
    }

    /**
     * Returns the counters of requests and background work.
     *
     * @return the counters since the start
     */
    public NodeStats.Figures figures() {
        return core.figures();
    }

    /**
     * Returns the number of hints and missed writes, by target.
     *
     * @return the present numbers
     */
    public HintQuota.Figures hints() {
        return core.hints();
    }

    /**
     * Returns the figures of the storage engine.
     *
     * @return the figures by name, in dotted lower case
     */
    public Map<String, Long> storageFigures() {
        return core.engine().statistics();
    }

    /** Returns whether the other members refuse this node because another node with its id may still run. */
    boolean isTaken() {
        return core.membership().isTaken();
    }

    /** Returns for each member the number of partitions in which tombstones cannot be purged before it answers. */
    Map<String, Integer> purgeBlocked() {
        return core.purgeBlocked();
    }

    /** Returns the ids of the other members. */
    List<String> members() {
        return core.membership().state().present().stream()
                .filter(member -> !member.equals(id()))
                .toList();
    }

    NodeRuntime runtime() {
        return core.runtime();
    }

    public NodeCore core() {
        return core;
    }

    @Override
    public void close() {
        long limit = core.settings()
                .storeDefaults()
                .defaults()
                .timeout()
                .map(Duration::toNanos)
                .orElse(1_000_000_000L);
        if (end(limit)) {
            LOG.info("node {}: closed", id());
        }
    }

    /** Stops at once, as if the process had died. Pending calls fail, as there is no connection that could break. */
    void kill() {
        end(0);
    }

    private boolean end(long limitNanos) {
        refuseOwnThreads();
        if (!isClosed.compareAndSet(false, true)) {
            return false;
        }
        try {
            core.runtime().await(core.drain(limitNanos), CallerTimeout.beyond(limitNanos));
        } catch (InterruptedException e) {
            LOG.warn("node {}: interrupted while closing; pending requests were abandoned", id());
        } catch (TimeoutException e) {
            LOG.warn("node {}: pending requests did not end in time, closing without their results", id());
        }
        admin.close();
        release.run();
        return true;
    }

    /**
     * Throws on the node's own threads, which must not wait. Called first, as a half-closed node could not be closed
     * again.
     */
    private void refuseOwnThreads() {
        try {
            core.runtime().await(CompletableFuture.completedFuture(id()), 0);
        } catch (InterruptedException | TimeoutException e) {
            LOG.debug("node {}: closing on an interrupted thread", id());
        }
    }
}
