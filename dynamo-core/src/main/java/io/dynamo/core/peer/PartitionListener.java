package io.dynamo.core.peer;

/** Receives the changes to the partitions of a lane that this node owns. Called on the lane. */
public interface PartitionListener {

    /** Called when this node becomes a current or next owner of a partition, and at the start. */
    void gained(int partition);

    /** Called when this node stops being an owner of a partition. */
    void lost(int partition);
}
