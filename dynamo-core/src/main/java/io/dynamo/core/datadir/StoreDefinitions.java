package io.dynamo.core.datadir;

import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.StoreDefinition;
import io.dynamo.core.ring.Placement;
import io.dynamo.core.ring.Ring;
import io.dynamo.internal.runtime.NodeRuntime;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the mode and N of all stores of the cluster (ADR 0044). This node decides only what it knows to be undecided,
 * and merges what other nodes have decided.
 *
 * <p>Thread-safe.
 */
public final class StoreDefinitions {

    private static final Logger LOG = LoggerFactory.getLogger(StoreDefinitions.class);

    /** All definitions have to fit into one handshake. */
    private static final int STORES_MAX = 5_000;

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeSettings settings;
    private final NodeRuntime runtime;
    private final MetaStore meta;
    private final ConcurrentMap<String, StoreDefinition> known = new ConcurrentSkipListMap<>();
    private final AtomicLong digest = new AtomicLong();
    // Until it has heard from a member, this node may lack the definition of a store that is in use.
    private volatile boolean isInformed;
    // The generations of the data on this node. A definition may be ahead, as it can arrive before the cluster state.
    private volatile Map<String, Long> generations = Collections.emptyMap();
    private volatile Set<String> dropping = Collections.emptySet();
    private volatile BiConsumer<String, StoreDefinition> onDefined = (name, definition) -> {};

    /**
     * Reads the stored definitions, and adds those of the configuration.
     *
     * @throws io.dynamo.spi.StorageException if the storage cannot be read
     */
    public StoreDefinitions(NodeSettings settings, NodeRuntime runtime, MetaStore meta) {
        this.settings = settings;
        this.runtime = runtime;
        this.meta = meta;
        for (String key : meta.getAll(MetaKey.STORE).keySet()) {
            String[] parts = key.split("/", -1);
            long generation = parts.length > 3 ? Long.parseLong(parts[3]) : 0;
            StoreMode mode = StoreMode.valueOf(parts[1]);
            update(parts[0], new StoreDefinition(mode, Integer.parseInt(parts[2]), generation)::merge);
        }
        settings.stores().forEach((name, store) -> define(name, store.definition()));
    }

    /** Sets the listener for this node's own decisions. It runs before the store is used. */
    public void onDefined(BiConsumer<String, StoreDefinition> listener) {
        onDefined = listener;
    }

    public StoreDefinition of(String name) {
        return known.getOrDefault(name, StoreDefinition.NONE);
    }

    /** Returns a copy of all definitions. */
    public SortedMap<String, StoreDefinition> all() {
        return new TreeMap<>(known);
    }

    /** Returns a number that is equal on nodes with equal definitions. */
    public long digest() {
        return digest.get();
    }

    /**
     * Fills in a store's undecided mode and N from the configuration, the caller or the defaults, in that order.
     *
     * @param expected the mode that the user needs; {@code UNDECIDED} for any
     * @throws IllegalArgumentException if the store has another mode, or there are too many stores
     */
    public void use(String name, StoreMode expected) {
        StoreDefinition now = of(name);
        if (now.mode() == StoreMode.UNDECIDED || now.n() == StoreDefinition.UNDECIDED_N) {
            if (!known.containsKey(name) && known.size() >= STORES_MAX) {
                throw new IllegalArgumentException("cannot create store " + name + ": the limit is " + STORES_MAX
                        + " stores, dropped ones included");
            }
            boolean isCallersChoice = settings.store(name).reconciler().isEmpty();
            StoreMode mode = expected == StoreMode.LWW && isCallersChoice ? expected : StoreMode.SIBLINGS;
            define(
                    name,
                    settings.store(name).definition().orElse(new StoreDefinition(mode, StoreDefinition.DEFAULT_N)));
            now = of(name);
        }
        if (expected != StoreMode.UNDECIDED && now.mode() != StoreMode.UNDECIDED && expected != now.mode()) {
            throw new IllegalArgumentException("store " + name + " is defined with mode = " + text(now.mode())
                    + (expected == StoreMode.LWW ? ", so its reconciler cannot be" : ", so its reconciler must be")
                    + " Reconciler.lastWriteWins()"
                    + settings.store(name)
                            .reconciler()
                            .map(one -> "; stores." + name + ".reconciler = " + one + " is configured")
                            .orElse(""));
        }
    }

    /** Defines the stores of the configuration, and warns of contradictions. Call it after hearing from all members. */
    public void defineConfigured(Placement placement) {
        isInformed = true;
        settings.stores().forEach((name, store) -> {
            define(name, store.definition());
            ignoredReconciler(name)
                    .or(() -> contradiction(name, placement))
                    .ifPresent(why -> LOG.warn("node {}: ignores a setting: {}", settings.nodeId(), why));
        });
    }

    /** Describes how the configured reconciler contradicts the mode of a store. Remote clients then follow the mode. */
    public Optional<String> ignoredReconciler(String name) {
        StoreMode mode = of(name).mode();
        return settings.store(name)
                .reconciler()
                .filter(one -> mode == (one.equals("lww") ? StoreMode.SIBLINGS : StoreMode.LWW))
                .map(one -> contradiction(name, "reconciler = " + one, "mode = " + text(mode)));
    }

    /** Describes how the configuration of a store contradicts its definition. A command overrides any configured N. */
    public Optional<String> contradiction(String name, Placement placement) {
        StoreDefinition stated = settings.store(name).definition();
        StoreDefinition defined = of(name).orElse(stated);
        if (stated.mode() != StoreMode.UNDECIDED && stated.mode() != defined.mode()) {
            return Optional.of(contradiction(name, "mode = " + text(stated.mode()), text(defined.mode()))
                    + ", or use a new store");
        }
        Integer own = placement.replicas().getOrDefault(name, defined.hasOwnN() ? defined.n() : null);
        int n = own == null ? settings.storeDefaults().n() : own;
        boolean isChanged = placement.quorums().stream()
                .anyMatch(quorum -> quorum.store().equals(name)
                        || (own == null && quorum.store().isEmpty()));
        return stated.hasOwnN() && stated.n() != n && !isChanged
                ? Optional.of(
                        contradiction(name, "n = " + stated.n(), n) + ", or change N with the command dynamo quorum")
                : Optional.empty();
    }

    private static String contradiction(String name, String setting, Object defined) {
        return "stores." + name + "." + setting + " is configured, but the cluster has defined " + defined
                + ": correct the setting";
    }

    private static String text(StoreMode mode) {
        return mode.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the N of each store whose definition sets one that is not in the placement yet. */
    public Map<String, Integer> replicasMissingIn(Placement placement) {
        Map<String, Integer> missing = new TreeMap<>();
        known.forEach((name, definition) -> {
            if (definition.hasOwnN() && !placement.replicas().containsKey(name)) {
                missing.put(name, definition.n());
            }
        });
        return missing;
    }

    /** Merges the definitions of another member; none if this node is the only one. */
    public void learn(Map<String, StoreDefinition> theirs) {
        theirs.forEach(this::learn);
        isInformed = true;
    }

    private void learn(String name, StoreDefinition definition) {
        if (update(name, definition::merge)) {
            persist(name);
        }
    }

    /** Closes the stores that a placement drops, until {@link #follow}, and returns their names (ADR 0057). */
    public Set<String> beginDrop(Placement next) {
        Set<String> names = new TreeSet<>(next.generations().keySet());
        names.removeIf(name -> next.generations().getOrDefault(name, 0L) <= generation(name));
        dropping = names;
        return names;
    }

    /** Returns the stores whose data this node is deleting. They serve no request, and nothing is written to them. */
    public Set<String> dropping() {
        return dropping;
    }

    /**
     * Forgets the definitions of the stores that a placement has dropped, and opens them again.
     *
     * @param wasAway whether the others may have defined them anew without this node
     */
    public void follow(Placement placement, boolean wasAway) {
        if (wasAway && !dropping.isEmpty()) {
            isInformed = false;
        }
        placement
                .generations()
                .forEach((name, at) ->
                        learn(name, new StoreDefinition(StoreMode.UNDECIDED, StoreDefinition.UNDECIDED_N, at)));
        generations = placement.generations();
        dropping = Collections.emptySet();
    }

    /** Returns whether a member has reported a drop that this node has not finished. */
    public boolean isDropPending() {
        return !dropping.isEmpty()
                || known.keySet().stream().anyMatch(name -> of(name).generation() > generation(name));
    }

    /** Returns the generation of a store's data on this node. */
    public long generation(String name) {
        return generations.getOrDefault(name, 0L);
    }

    private void define(String name, StoreDefinition wanted) {
        if (update(name, before -> before.orElse(isInformed ? wanted : wanted.yielding()))) {
            persist(name);
            onDefined.accept(name, of(name));
        }
    }

    /** Returns whether the definition has changed. */
    private boolean update(String name, UnaryOperator<StoreDefinition> how) {
        while (true) {
            StoreDefinition before = of(name);
            StoreDefinition after = how.apply(before);
            if (after.equals(before)) {
                return false;
            }
            boolean isNew = before.equals(StoreDefinition.NONE);
            if (isNew ? known.putIfAbsent(name, after) == null : known.replace(name, before, after)) {
                digest.addAndGet(hash(name, after) - (isNew ? 0 : hash(name, before)));
                return true;
            }
        }
    }

    /** Synced, as an engine need not make a buffered write durable with a later one from another thread. */
    private void persist(String name) {
        meta.sync(
                MetaKey.STORE.of(key(name, of(name))).put(new byte[0]),
                () -> {},
                failure -> runtime.schedule(RETRY_NANOS, () -> persist(name)));
    }

    static String key(String name, StoreDefinition definition) {
        String generation = definition.generation() == 0 ? "" : "/" + definition.generation();
        return name + '/' + definition.mode() + '/' + definition.n() + generation;
    }

    private static long hash(String name, StoreDefinition definition) {
        return Ring.position(key(name, definition).getBytes(StandardCharsets.UTF_8));
    }
}
