package io.dynamo.core.index;

import io.dynamo.core.config.StoreDefinition;
import io.dynamo.core.datadir.StoreDefinitions;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.internal.FieldQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the indexes that this node maintains. Thread-safe.
 *
 * <p>It follows only definitions that are durable here. So a restart neither forgets an index that has entries, nor
 * brings back one whose entries are partly deleted.
 */
public final class Indexes {
    private final StorageEngine engine;
    private final int partitions;
    private final Map<String, OfStore> byStore = new ConcurrentSkipListMap<>();
    private volatile Runnable onChange = () -> {};

    private record OfStore(StoreDefinition definition, List<Index> indexes) {}

    public Indexes(StoreDefinitions definitions, StorageEngine engine, int partitions) {
        this.engine = engine;
        this.partitions = partitions;
        definitions.onStored(this::follow);
        definitions.all().forEach(this::follow);
    }

    /** Sets the action for the time after an index was added or removed. It runs on any thread. */
    public void onChange(Runnable action) {
        onChange = action;
    }

    private void follow(String store, StoreDefinition definition) {
        if (!definition.indexes().isEmpty() || byStore.containsKey(store)) {
            byStore.compute(store, (_, known) -> merge(store, known, definition));
            onChange.run();
        }
    }

    private OfStore merge(String store, @Nullable OfStore known, StoreDefinition stored) {
        StoreDefinition merged = known == null ? stored : known.definition.merge(stored);
        List<Index> indexes = new ArrayList<>();
        for (String field : merged.indexedFields()) {
            long number = merged.indexes().getOrDefault(field, 0L);
            Index index = new Index(store, merged.generation(), field, number, partitions);
            indexes.add(withPrefix(known == null ? List.of() : known.indexes, index.prefix())
                    .orElse(index));
        }
        return new OfStore(merged, indexes);
    }

    private static Optional<Index> withPrefix(List<Index> indexes, byte[] prefix) {
        return indexes.stream()
                .filter(index -> Arrays.equals(index.prefix(), prefix))
                .findFirst();
    }

    public List<Index> all() {
        return byStore.values().stream()
                .flatMap(store -> store.indexes.stream())
                .toList();
    }

    public List<Index> of(String store) {
        OfStore known = byStore.get(store);
        return known == null ? List.of() : known.indexes;
    }

    /**
     * Reads the first positions after the given one whose records or hints may match a query.
     *
     * @return empty unless this node has the complete index
     */
    public Optional<NavigableSet<byte[]>> read(String store, FieldQuery query, byte[] after, int limit) {
        for (Index index : of(store)) {
            if (index.field().equals(query.field()) && index.percentBuilt() == 100) {
                NavigableSet<byte[]> found = index.read(engine, query.terms(), after, limit);
                // The entries of an index that was dropped meanwhile may be gone.
                return of(store).contains(index) ? Optional.of(found) : Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** Returns the prefixes of dropped indexes that still have keys, as after a kill. */
    public List<byte[]> findDropped() {
        List<byte[]> dropped = new ArrayList<>();
        byte[] end = StoredKey.endOf(StoredKey.indexRange());
        byte[] from = StoredKey.indexRange();
        while (true) {
            try (StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, from, end)) {
                if (!scan.hasNext()) {
                    return dropped;
                }
                byte[] prefix = Index.prefixOf(scan.next().getKey());
                if (withPrefix(all(), prefix).isEmpty()) {
                    dropped.add(prefix);
                }
                from = StoredKey.endOf(prefix);
            }
        }
    }
}
