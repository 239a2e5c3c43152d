package io.dynamo.core.metrics;

import io.dynamo.api.RequestOptions;
import io.dynamo.spi.internal.ByteStore.Fate;
import io.dynamo.spi.internal.ByteStore.Head;
import io.dynamo.spi.internal.ByteStore.Put;
import io.dynamo.spi.internal.ByteStore.Write;
import io.dynamo.spi.internal.ByteStore.Written;
import io.dynamo.spi.internal.KeyObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Reports the key of each call to the current observers. A call is reported only by the node that received it from the
 * application or a client, and not by its coordinator or replicas. Without an observer, a report costs one volatile
 * read. Thread-safe.
 */
public final class KeyObservers {

    private final List<KeyObserver> observers = new CopyOnWriteArrayList<>();

    KeyObservers() {}

    /** Adds an observer, and returns the action that removes it. */
    public Runnable add(KeyObserver observer) {
        observers.add(observer);
        return () -> observers.remove(observer);
    }

    public void onRead(String store, String key) {
        if (!observers.isEmpty()) {
            report(store, key, /* reads= */ 1, /* writes= */ 0);
        }
    }

    /** Reports a write with the calls that were coalesced into it, unless it is a retry. */
    public void onWrite(String store, String key, Write write, RequestOptions options) {
        if (!observers.isEmpty() && !write.attempt().isRetry()) {
            report(store, key, /* reads= */ 0, 1 + options.coalescedCalls());
        }
    }

    /** Reports the keys that a batch has read, and returns {@code heads}. The other keys return as single reads. */
    public List<Optional<Head>> onBatchRead(String store, List<String> keys, List<Optional<Head>> heads) {
        if (!observers.isEmpty()) {
            for (int i = 0; i < keys.size(); i++) {
                if (heads.get(i).isPresent()) {
                    report(store, keys.get(i), /* reads= */ 1, /* writes= */ 0);
                }
            }
        }
        return heads;
    }

    /** Reports the puts that a batch may have applied, and returns {@code results}. The others return as single puts. */
    public <R> List<Written<R>> onBatchWrite(String store, List<Put> puts, List<Written<R>> results) {
        if (!observers.isEmpty()) {
            for (int i = 0; i < puts.size(); i++) {
                if (results.get(i).fate() != Fate.NOT_APPLIED) {
                    report(
                            store,
                            puts.get(i).key(),
                            /* reads= */ 0,
                            1 + puts.get(i).coalescedCalls());
                }
            }
        }
        return results;
    }

    private void report(String store, String key, int reads, int writes) {
        for (KeyObserver observer : observers) {
            observer.count(store, key, reads, writes);
        }
    }
}
