package io.dynamo.dashboard.backend;

import io.dynamo.api.ClusterAdmin;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.EventSubscription;
import io.dynamo.api.NodeEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The nodes that an application runs itself. They may come and go, so each access asks the application for them. */
public final class RunningNodes<V> implements ClusterBackend {

    /** A running node, and the subscription to its events. */
    private record Known(DynamoNode node, EventSubscription subscription) {}

    private final Supplier<List<DynamoNode>> running;
    private final ShownStore<V> store;
    private final ClusterFaults noFaults = new ClusterFaults();
    private final List<Consumer<NodeEvent>> listeners = new CopyOnWriteArrayList<>();
    private final WatchedKeys watched = new WatchedKeys();
    private final Map<String, Known> known = new TreeMap<>();
    private final Set<String> own = new ConcurrentSkipListSet<>();
    private List<String> members = List.of();
    private boolean isClosed;

    public RunningNodes(Supplier<List<DynamoNode>> running, ShownStore<V> store) {
        this.running = running;
        this.store = store;
    }

    /** Subscribes to new nodes, and forgets those that are gone. */
    private synchronized Map<String, Known> refresh() {
        List<DynamoNode> now = isClosed ? List.of() : running.get();
        known.values().removeIf(one -> {
            boolean isGone = now.stream().noneMatch(node -> node == one.node());
            if (isGone) {
                one.subscription().close();
            }
            return isGone;
        });
        for (DynamoNode node : now) {
            known.computeIfAbsent(node.id(), ignored -> new Known(node, listenTo(node)));
            own.add(node.id());
        }
        if (!now.isEmpty()) {
            members = now.get(0).admin().members().members().stream()
                    .map(ClusterAdmin.Member::id)
                    .toList();
        }
        return new TreeMap<>(known);
    }

    private EventSubscription listenTo(DynamoNode node) {
        EventSubscription subscription = node.listen(event -> listeners.forEach(listener -> listener.accept(event)));
        watched.all().forEach(key -> subscription.watch(store.name(), key));
        return subscription;
    }

    @Override
    public Description description() {
        return new Description("application", "", false);
    }

    @Override
    public List<String> ids() {
        refresh();
        return members;
    }

    @Override
    public Set<String> leaving() {
        return Set.of();
    }

    @Override
    public Optional<NodeAccess> node(String id) {
        return Optional.ofNullable(refresh().get(id)).map(one -> new EmbeddedAccess<>(one.node(), store));
    }

    /** A member that the application has never run is in another process; one that it has stopped is down. */
    @Override
    public boolean isElsewhere(String id) {
        return !own.contains(id);
    }

    @Override
    public void kill(String id) {
        throw new UnsupportedOperationException("the application stops its nodes itself");
    }

    @Override
    public void pause(String id) {
        throw new UnsupportedOperationException("the application runs its nodes itself");
    }

    @Override
    public boolean isPaused(String id) {
        return false;
    }

    @Override
    public void revive(String id) {
        throw new UnsupportedOperationException("the application starts its nodes itself");
    }

    @Override
    public Optional<String> nextId() {
        return Optional.empty();
    }

    @Override
    public void add() {
        throw new UnsupportedOperationException("the application starts its nodes itself");
    }

    @Override
    public void end(String id) {
        throw new UnsupportedOperationException("the application stops its nodes itself");
    }

    @Override
    public ClusterFaults faults() {
        return noFaults;
    }

    @Override
    public void listen(Consumer<NodeEvent> listener) {
        listeners.add(listener);
        refresh();
    }

    @Override
    public void watch(String key) {
        watched.add(
                key,
                added -> refresh().values().forEach(one -> one.subscription().watch(store.name(), added)),
                gone -> refresh().values().forEach(one -> one.subscription().unwatch(store.name(), gone)));
    }

    /** Unsubscribes for good, also against late requests. The nodes stay open. */
    @Override
    public synchronized void close() {
        isClosed = true;
        refresh();
        noFaults.close();
    }
}
