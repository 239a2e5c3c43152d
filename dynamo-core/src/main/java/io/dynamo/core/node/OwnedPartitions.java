package io.dynamo.core.node;

import io.dynamo.core.peer.PartitionListener;
import java.util.BitSet;
import java.util.List;

/** Notifies the services of one lane of the partitions that this node gains and loses. Confined to the lane. */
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
    void become(BitSet now) {
        BitSet before = owned;
        owned = now;
        now.stream()
                .filter(partition -> !before.get(partition))
                .forEach(partition -> listeners.forEach(listener -> listener.gained(partition)));
        before.stream()
                .filter(partition -> !now.get(partition))
                .forEach(partition -> listeners.forEach(listener -> listener.lost(partition)));
    }
}
