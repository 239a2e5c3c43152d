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

/**
 * The nodes that an application runs itself. They may come and go: the application is asked for them again and again.
 *
 * @param <V> the type of the values of the store that is shown
 */
public final class RunningNodes<V> implements ClusterBackend {

    /** A node that was seen, and how to end listening to it. */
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

    /** Listens to nodes that are new, and forgets those that are gone. */
    private synchronized Map<String, Known> look() {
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
        look();
        return members;
    }

    @Override
    public Optional<NodeAccess> node(String id) {
        return Optional.ofNullable(look().get(id)).map(one -> new EmbeddedAccess<>(one.node(), store));
    }

    /** A node that the application has stopped is down. One that it never had runs in another process. */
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
        look();
    }

    @Override
    public void watch(String key) {
        watched.add(
                key,
                added -> look().values().forEach(one -> one.subscription().watch(store.name(), added)),
                gone -> look().values().forEach(one -> one.subscription().unwatch(store.name(), gone)));
    }

    /** The nodes stay open. Requests may still come, but must not listen to them again. */
    @Override
    public synchronized void close() {
        isClosed = true;
        look();
        noFaults.close();
    }
}
