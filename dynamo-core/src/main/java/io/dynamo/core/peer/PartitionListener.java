package io.dynamo.core.peer;

import io.dynamo.core.runtime.Lane;

/** Is notified when this node gains or loses a partition. Called on the partition's {@link Lane}. */
public interface PartitionListener {

    /** Called when this node becomes a primary or starts to copy the partition, and at startup for each one it owns. */
    void gained(int partition);

    /** Called when this node stops being a primary of a partition. */
    void lost(int partition);
}
