package io.dynamo.core.datadir;

import io.dynamo.api.DynamoException;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.StoreDefinition;
import io.dynamo.core.ring.Placement;
import io.dynamo.core.ring.Ring;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.WriteBatch;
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
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the definitions of all stores of the cluster (ADR 0044). A definition consists of a mode (keep siblings, or
 * last write wins) and N. The first node that uses or configures a store fills in the parts that are still undecided.
 * Definitions spread with heartbeats, and each node merges those that it receives. Thread-safe.
 *
 * <p>Dropping (deleting) a store raises its <em>generation</em>, which starts at 0, so that the name can be defined
 * anew. The {@link Placement} lists each store's N and generation, and the quorums that an operator has changed.
 */
public final class StoreDefinitions {

    private static final Logger LOG = LoggerFactory.getLogger(StoreDefinitions.class);

    /** All definitions have to fit into one heartbeat. */
    private static final int STORES_MAX = 5_000;

    private static final int INDEXES_MAX = 1_000;

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeSettings settings;
    private final NodeRuntime runtime;
    private final MetaStore meta;
    private final ConcurrentMap<String, StoreDefinition> known = new ConcurrentSkipListMap<>();
    private final AtomicLong digest = new AtomicLong();
    // False until a member has sent its definitions. Until then, this node leaves the defaults (siblings, default N)
    // undecided, because in a merge they would override what the cluster has already defined.
    private volatile boolean hasPeerDefinitions;
    // The definitions that wait for that. They are stored too, because their stores may hold acknowledged writes.
    private final ConcurrentMap<String, StoreDefinition> deferred = new ConcurrentSkipListMap<>();
    // The generation of each store's data on this node. A definition's may be higher: it can arrive before the drop.
    private volatile Map<String, Long> generations = Collections.emptyMap();
    private volatile Set<String> dropping = Collections.emptySet();
    // Names with their generations. Not gossiped: tools ask all nodes, and recognize a store that has a claim anyway.
    private final Set<String> claimStores = new ConcurrentSkipListSet<>();
    private volatile BiConsumer<String, StoreDefinition> onDefined = (name, definition) -> {};
    private volatile BiConsumer<String, StoreDefinition> onStored = (_, _) -> {};

    /**
     * Reads the stored definitions, and adds those of the configuration.
     *
     * @throws io.dynamo.spi.StorageException if the storage cannot be read
     */
    public StoreDefinitions(NodeSettings settings, NodeRuntime runtime, MetaStore meta) {
        this.settings = settings;
        this.runtime = runtime;
        this.meta = meta;
        load(MetaKey.STORE, (name, stored) -> update(name, stored::merge));
        load(MetaKey.DEFERRED_STORE, (name, stored) -> deferred.merge(name, stored, StoreDefinition::merge));
        for (String key : meta.getAll(MetaKey.DOCUMENT_STORE).keySet()) {
            // The key is name/generation, followed by /number/field for an index.
            String[] parts = key.split("/", 4);
            StoreDefinition stored = forDocuments(Long.parseLong(parts[1]));
            update(
                    parts[0],
                    (parts.length < 4 ? stored : stored.withIndexNumber(parts[3], Long.parseLong(parts[2])))::merge);
        }
        claimStores.addAll(meta.getAll(MetaKey.CLAIM_STORE).keySet());
        settings.stores().forEach((name, store) -> define(name, store.definition()));
    }

    private void load(MetaKey kind, BiConsumer<String, StoreDefinition> into) {
        for (String key : meta.getAll(kind).keySet()) {
            // The key is name/mode/N, followed by /generation unless that is 0.
            String[] parts = key.split("/", -1);
            long generation = parts.length > 3 ? Long.parseLong(parts[3]) : 0;
            StoreMode mode = StoreMode.valueOf(parts[1]);
            into.accept(parts[0], new StoreDefinition(mode, Integer.parseInt(parts[2]), generation));
        }
    }

    /** Sets the listener for definitions that this node makes itself. It runs before the store is used. */
    public void onDefined(BiConsumer<String, StoreDefinition> listener) {
        onDefined = listener;
    }

    /** Sets the listener for definitions that have become durable here. They may arrive in any order, on any thread. */
    public void onStored(BiConsumer<String, StoreDefinition> listener) {
        onStored = listener;
    }

    public StoreDefinition of(String name) {
        return known.getOrDefault(name, StoreDefinition.NONE);
    }

    public SortedMap<String, StoreDefinition> all() {
        return new TreeMap<>(known);
    }

    /** Returns the stores that exist, including those whose definitions wait for the first answer of a member. */
    public SortedMap<String, StoreDefinition> listed() {
        SortedMap<String, StoreDefinition> listed = new TreeMap<>(deferred);
        known.forEach((name, current) -> listed.put(name, completed(current, listed.getOrDefault(name, current))));
        listed.values().removeIf(StoreDefinition::isEmpty);
        return listed;
    }

    /** Fills in the undecided parts from a deferred definition, unless the store was dropped since. */
    private static StoreDefinition completed(StoreDefinition current, StoreDefinition wanted) {
        return current.generation() == wanted.generation() ? current.orElse(wanted) : current;
    }

    /** Returns a number that is equal on nodes with equal definitions. */
    public long digest() {
        return digest.get();
    }

    /**
     * Fills in a store's undecided mode and N from the configuration, the caller or the defaults, in that order.
     *
     * @param expected the mode that the caller needs; {@code UNDECIDED} for any
     * @throws IllegalArgumentException if the store has another mode, or there are too many stores
     */
    public void ensureDefined(String name, StoreMode expected) {
        StoreDefinition current = of(name);
        if (current.mode() == StoreMode.UNDECIDED || current.n() == StoreDefinition.UNDECIDED_N) {
            if (!known.containsKey(name)
                    && !deferred.containsKey(name)
                    && known.size() + deferred.size() >= STORES_MAX) {
                throw new IllegalArgumentException("cannot create store " + name + ": the limit is " + STORES_MAX
                        + " stores, dropped ones included");
            }
            boolean isCallersChoice = settings.store(name).reconciler().isEmpty();
            StoreMode mode = expected == StoreMode.LWW && isCallersChoice ? expected : StoreMode.SIBLINGS;
            StoreDefinition wanted =
                    settings.store(name).definition().orElse(new StoreDefinition(mode, StoreDefinition.DEFAULT_N));
            define(name, wanted);
            current = of(name);
            if (current.mode() == StoreMode.UNDECIDED) {
                defer(name, current.orElse(wanted));
            }
        }
        if (expected != StoreMode.UNDECIDED && current.mode() != StoreMode.UNDECIDED && expected != current.mode()) {
            throw new IllegalArgumentException("store " + name + " is defined with mode = " + text(current.mode())
                    + (expected == StoreMode.LWW ? ", so its reconciler cannot be" : ", so its reconciler must be")
                    + " Reconciler.lastWriteWins()"
                    + settings.store(name)
                            .reconciler()
                            .map(one -> "; stores." + name + ".reconciler = " + one + " is configured")
                            .orElse(""));
        }
    }

    /** Defines the configured stores, and warns of contradictions. Call it once all members have responded. */
    public void defineConfigured(Placement placement) {
        hasPeerDefinitions = true;
        defineDeferred();
        settings.stores().forEach((name, store) -> {
            define(name, store.definition());
            ignoredReconciler(name)
                    .or(() -> contradiction(name, placement))
                    .ifPresent(reason -> LOG.warn("node {}: ignores a setting: {}", settings.nodeId(), reason));
        });
    }

    /** Describes how the configured reconciler contradicts a store's mode, if it does. Remote clients use the mode. */
    public Optional<String> ignoredReconciler(String name) {
        StoreMode mode = of(name).mode();
        return settings.store(name)
                .reconciler()
                .filter(one -> mode == (one.equals("lww") ? StoreMode.SIBLINGS : StoreMode.LWW))
                .map(one -> contradiction(name, "reconciler = " + one, "mode = " + text(mode)));
    }

    /** Describes how a store's settings contradict its definition, if they do. An N set by command always wins. */
    public Optional<String> contradiction(String name, Placement placement) {
        StoreDefinition stated = settings.store(name).definition();
        StoreDefinition defined = of(name).orElse(stated);
        if (stated.mode() != StoreMode.UNDECIDED && stated.mode() != defined.mode()) {
            return Optional.of(contradiction(name, "mode = " + text(stated.mode()), text(defined.mode()))
                    + ", or use a new store");
        }
        // ownN is null if the store uses the default N. In a quorum, the empty store name stands for that default.
        Integer ownN = placement.replicas().getOrDefault(name, defined.hasOwnN() ? defined.n() : null);
        int n = ownN == null ? settings.storeDefaults().n() : ownN;
        boolean isSetByCommand = placement.quorums().stream()
                .anyMatch(quorum -> quorum.store().equals(name)
                        || (ownN == null && quorum.store().isEmpty()));
        return stated.hasOwnN() && stated.n() != n && !isSetByCommand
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

    /** Merges the definitions of another member. The only member of a cluster passes an empty map. */
    public void learn(Map<String, StoreDefinition> theirs) {
        theirs.forEach(this::learn);
        hasPeerDefinitions = true;
        defineDeferred();
    }

    private void learn(String name, StoreDefinition definition) {
        if (update(name, definition::merge)) {
            persist(name);
        }
    }

    /** Closes the stores that a placement drops, until {@link #finishDrop}, and returns their names (ADR 0057). */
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
     * @param wasAway whether other members may have redefined these stores while this node was away
     */
    public void finishDrop(Placement placement, boolean wasAway) {
        if (wasAway && !dropping.isEmpty()) {
            hasPeerDefinitions = false;
        }
        placement
                .generations()
                .forEach((name, generation) ->
                        learn(name, new StoreDefinition(StoreMode.UNDECIDED, StoreDefinition.UNDECIDED_N, generation)));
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

    /** Records that an application has opened a store for documents. This holds until the store is dropped. */
    public void declareDocuments(String name) {
        decide(name, forDocuments(generation(name))::merge);
    }

    /**
     * Adds an index to a store's definition (ADR 0079).
     *
     * @throws IllegalArgumentException if there are too many indexes
     */
    public void declareIndex(String name, String field) {
        if (!of(name).indexes().containsKey(field)
                && known.values().stream()
                                .mapToInt(store -> store.indexes().size())
                                .sum()
                        >= INDEXES_MAX) {
            throw new IllegalArgumentException("cannot index " + name + " by " + DynamoException.escape(field)
                    + ": the limit is " + INDEXES_MAX + " indexes, dropped ones included");
        }
        decide(name, before -> before.withIndex(field, /* exists= */ true));
    }

    /** Returns whether a store has had an index since it was last dropped, or was dropped, and so may have had one. */
    public boolean hasHadIndexes() {
        return known.values().stream().anyMatch(store -> !store.indexes().isEmpty() || store.generation() > 0);
    }

    /**
     * Removes an index from a store's definition.
     *
     * @throws IllegalArgumentException if it has no such index
     */
    public void dropIndex(String name, String field) {
        if (!of(name).hasIndex(field)) {
            throw new IllegalArgumentException(DynamoException.escape("field = " + field
                    + "; allowed: an indexed field of store " + name + ", which has " + of(name).indexedFields()));
        }
        decide(name, before -> before.withIndex(field, /* exists= */ false));
    }

    /** Records that an application has opened a store for claims. This holds until the store is dropped. */
    public void declareClaims(String name) {
        String current = name + '/' + generation(name);
        if (claimStores.add(current)) {
            persist(MetaKey.CLAIM_STORE.of(current));
        }
    }

    public boolean isForClaims(String name) {
        return claimStores.contains(name + '/' + generation(name));
    }

    private static StoreDefinition forDocuments(long generation) {
        return new StoreDefinition(
                StoreMode.UNDECIDED, StoreDefinition.UNDECIDED_N, generation, /* isForDocuments= */ true);
    }

    private void defer(String name, StoreDefinition wanted) {
        if (!wanted.equals(deferred.put(name, wanted))) {
            persist(MetaKey.DEFERRED_STORE.of(key(name, wanted)));
        }
        if (hasPeerDefinitions) { // the first member has answered meanwhile
            defineDeferred();
        }
    }

    private void defineDeferred() {
        deferred.forEach((name, wanted) -> {
            decide(name, before -> completed(before, wanted));
            deferred.remove(name, wanted);
        });
    }

    private void define(String name, StoreDefinition wanted) {
        decide(name, before -> before.orElse(hasPeerDefinitions ? wanted : wanted.withDefaultsUndecided()));
    }

    private void decide(String name, UnaryOperator<StoreDefinition> change) {
        if (update(name, change)) {
            persist(name);
            onDefined.accept(name, of(name));
        }
    }

    /** Applies a change to a definition atomically, updates the digest, and returns whether anything has changed. */
    private boolean update(String name, UnaryOperator<StoreDefinition> change) {
        while (true) {
            StoreDefinition before = of(name);
            StoreDefinition after = change.apply(before);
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

    private void persist(String name) {
        StoreDefinition definition = of(name);
        MetaKey documents = MetaKey.DOCUMENT_STORE.of(name + '/' + definition.generation());
        WriteBatch batch = MetaKey.STORE.of(key(name, definition)).put(new byte[0]);
        definition
                .indexes()
                .forEach((field, number) ->
                        documents.of("/" + number + '/' + field).put(batch, new byte[0]));
        persist(batch, () -> onStored.accept(name, definition));
        if (definition.isForDocuments()) {
            persist(documents);
        }
    }

    private void persist(MetaKey definition) {
        persist(definition.put(new byte[0]), () -> {});
    }

    /** Stores a definition and syncs it at once, because a later sync by another thread might not include it. */
    private void persist(WriteBatch definition, Runnable stored) {
        meta.sync(definition, stored, _ -> runtime.schedule(RETRY_NANOS, () -> persist(definition, stored)));
    }

    static String key(String name, StoreDefinition definition) {
        String generation = definition.generation() == 0 ? "" : "/" + definition.generation();
        return name + '/' + definition.mode() + '/' + definition.n() + generation;
    }

    private static long hash(String name, StoreDefinition definition) {
        String text = key(name, definition)
                + (definition.isForDocuments() ? "/documents" : "")
                + (definition.indexes().isEmpty() ? "" : definition.indexes());
        return Ring.position(text.getBytes(StandardCharsets.UTF_8));
    }
}
