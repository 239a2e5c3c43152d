package io.dynamo.core.embedded;

import io.dynamo.api.Codec;
import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.Health;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.inspect.EventSubscription;
import io.dynamo.api.inspect.Inspectable;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.core.admin.EmbeddedAdmin;
import io.dynamo.core.admin.EmbeddedSubscription;
import io.dynamo.core.handoff.HintQuota;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.HeartbeatTiming;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.internal.operation.CallerTimeout;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.internal.store.ConfiguredReconciler;
import io.dynamo.internal.store.Stores;
import io.dynamo.proto.NodeStatus;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.internal.ByteStore;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link DynamoNode}: opens stores, reports health and statistics, and closes the node. */
public final class EmbeddedNode implements DynamoNode, Inspectable {

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedNode.class);

    private final NodeCore core;
    private final Runnable release;
    private final ContextTokens tokens;
    private final Stores stores;
    private final EmbeddedAdmin admin;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** Creates a node. {@code release} closes its storage, transport and threads. */
    public EmbeddedNode(NodeCore core, Runnable release) {
        this.core = core;
        this.release = release;

        this.tokens = new ContextTokens(
                core.cluster(), core.membership().state().clusterIdentity().tokenKey());
        this.stores = new Stores(core.runtime(), core.limit(), core.services().clock()::millis, LOG::warn, this::open);
        this.admin = new EmbeddedAdmin(core, (name, answers) -> serve(name, StoreMode.UNDECIDED, answers), stores);
        stores.useAdmin(admin);
    }

    @Override
    public String id() {
        return core.id();
    }

    @Override
    public <V> Store<V> store(String name, Codec<V> codec, Reconciler<V> reconciler) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(reconciler, "reconciler");
        core.settings().requireStore(name);
        // Opening the store would also detect some conflicts, but its error message could not name the reconciler.
        core.settings()
                .store(name)
                .reconciler()
                .ifPresent(one -> ConfiguredReconciler.check(name, one, codec, reconciler));
        return stores.open(name, codec, reconciler);
    }

    /** Opens a store for the local application. Fails if its settings contradict the cluster's definition of it. */
    private ByteStore open(String name, StoreMode mode) {
        core.services()
                .stores()
                .contradiction(name, core.membership().state().latestPlacement())
                .ifPresent(reason -> {
                    throw new IllegalArgumentException(reason);
                });
        return new NodeByteStore(core, name, mode, tokens, /* isForClient= */ false);
    }

    /** Opens a store for a remote client. The cluster's definition of the store overrides this node's configuration. */
    public ByteStore serve(String name, StoreMode mode, Executor answers) {
        Stores.checkName(name);
        try {
            core.settings().requireStore(name);
        } catch (ConfigException e) {
            throw new IllegalArgumentException("node " + id() + ": " + e.getMessage(), e);
        }
        return stores.serve(name, new NodeByteStore(core, name, mode, tokens, /* isForClient= */ true), answers);
    }

    /** Returns the number of key watches that were opened on this node and currently report a problem. */
    public int failingWatches() {
        return stores.failingWatches();
    }

    ClientService clientService() {
        return new EmbeddedClientService(this, core, stores);
    }

    @Override
    public <V> Store<V> store(String name, Codec<V> codec) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(codec, "codec");
        core.settings().requireStore(name);
        boolean isLww = core.services()
                        .stores()
                        .of(name)
                        .orElse(core.settings().store(name).definition())
                        .mode()
                == StoreMode.LWW;
        String configured = core.settings()
                .store(name)
                .reconciler()
                .or(() -> Optional.of("lww").filter(lww -> isLww))
                .orElseThrow(() -> new IllegalArgumentException("stores." + name
                        + ".reconciler is not configured; allowed: siblings, lww, add-wins-cart,"
                        + " union-cart; or give your own to store(name, codec, reconciler)"));
        return store(name, codec, ConfiguredReconciler.of(name, configured, codec));
    }

    @Override
    public Health health() {
        return core.health();
    }

    @Override
    public NodeStatus status() {
        return admin.nodeStatus();
    }

    @Override
    public EventSubscription listen(Consumer<NodeEvent> listener) {
        Objects.requireNonNull(listener, "listener");
        return new EmbeddedSubscription(core, core.services().events().listen(listener));
    }

    @Override
    public boolean isSimulated() {
        return core.host().isVirtual();
    }

    @Override
    public NodeInspector inspect() {
        return admin.inspector();
    }

    @Override
    public ClusterAdmin admin() {
        return admin;
    }

    /** Returns the counters of requests and background work. */
    public NodeStats.Stats stats() {
        return core.stats();
    }

    /** Returns the number of writes that this node has yet to deliver to other members, per member. */
    public HintQuota.Stats hints() {
        return core.hints();
    }

    /** Returns the statistics of the storage engine, by names such as {@code entries.estimated}. */
    public Map<String, Long> storageStats() {
        return core.services().engine().statistics();
    }

    /** Returns whether the other members refuse this node because another node with its id may still run. */
    boolean isIdInUse() {
        return core.membership().isOwnIdInUse();
    }

    /** Returns for each member the number of partitions in which tombstones cannot be purged until it answers. */
    public Map<String, Integer> purgeBlocked() {
        return core.purgeBlocked();
    }

    /** Returns the ids of the other members. */
    public List<String> otherMembers() {
        return core.membership().state().currentIds().stream()
                .filter(member -> !member.equals(id()))
                .toList();
    }

    /**
     * Returns whether this node has a recent answer from the current incarnation of each of the live nodes. An open
     * connection is not enough: if its last answer predates the end of a network partition, it may still time out.
     */
    public boolean isConnectedTo(Collection<EmbeddedNode> nodes) {
        return nodes.stream()
                .filter(other -> other != this && other.health().live())
                .allMatch(other -> !(core.membership().peer(other.id()) instanceof PeerLink link)
                        || (link.incarnationId() == other.core.membership().incarnationId()
                                && runtime().nanoTime() - link.lastAnswerNanos() < HeartbeatTiming.TIMEOUT_NANOS / 2));
    }

    public NodeRuntime runtime() {
        return core.runtime();
    }

    public NodeCore core() {
        return core;
    }

    @Override
    public void close() {
        if (shutDown(closeLimitNanos())) {
            LOG.info("node {}: closed", id());
        }
    }

    /** Refuses new calls and finishes the accepted ones, but still serves the other nodes. */
    void finishCalls() {
        checkNotOnNodeThread();
        stores.close(closeLimitNanos());
    }

    private long closeLimitNanos() {
        return core.settings().storeDefaults().defaults().timeout().toNanos();
    }

    /** Stops at once, as if the process had died. Pending calls are failed, as no broken connection would end them. */
    void kill() {
        shutDown(/* limitNanos= */ 0);
    }

    /** Closes the node, waiting up to the limit for pending requests. Returns false if it was already closed. */
    private boolean shutDown(long limitNanos) {
        checkNotOnNodeThread();
        if (!isClosed.compareAndSet(false, true)) {
            return false;
        }
        long endNanos = core.runtime().nanoTime() + limitNanos;
        stores.close(limitNanos);
        long leftNanos = Math.max(0, endNanos - core.runtime().nanoTime());
        try {
            core.runtime().await(core.drain(leftNanos), CallerTimeout.withGrace(leftNanos));
        } catch (InterruptedException e) {
            // Fail the pending requests now, because the timer stops with the node.
            core.runtime().awaitUninterruptibly(core.drain(0), CallerTimeout.withGrace(0));
            LOG.warn("node {}: interrupted while closing; pending requests were abandoned", id());
        } catch (TimeoutException e) {
            LOG.warn("node {}: pending requests did not end in time, closing without their results", id());
        }
        admin.close();
        release.run();
        return true;
    }

    /**
     * Throws if called on one of the node's own threads, which must not block; {@code await} makes that check. Call it
     * before closing anything, because a half-closed node could not be closed again.
     */
    private void checkNotOnNodeThread() {
        try {
            core.runtime().await(CompletableFuture.completedFuture(id()), 0);
        } catch (InterruptedException | TimeoutException e) {
            LOG.debug("node {}: closing on an interrupted thread", id());
        }
    }
}
