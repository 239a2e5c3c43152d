package io.dynamo.core.node;

import io.dynamo.core.peer.PartitionListener;
import io.dynamo.core.runtime.Lane;
import java.util.BitSet;
import java.util.List;

/** Tracks which partitions of one {@link Lane} this node owns, and notifies listeners of each change. */
final class OwnedPartitions {

    private final List<PartitionListener> listeners;
    private BitSet owned = new BitSet();

    OwnedPartitions(PartitionListener... listeners) {
        this.listeners = List.of(listeners);
    }

    boolean contains(int partition) {
        return owned.get(partition);
    }

    /** Sets the partitions of the lane that this node owns. */
    void update(BitSet next) {
        BitSet before = owned;
        owned = next;
        next.stream()
                .filter(partition -> !before.get(partition))
                .forEach(partition -> listeners.forEach(listener -> listener.gained(partition)));
        before.stream()
                .filter(partition -> !next.get(partition))
                .forEach(partition -> listeners.forEach(listener -> listener.lost(partition)));
    }
}
