package io.dynamo.core.metrics;

/** Receives the outcome of each coordinated request. Thread: a lane, so it must not block. */
public interface RequestObserver {

    void read(String store, long nanos);

    void written(String store, long nanos);

    void failed(String store);

    /** Reports that this node has deleted a dropped store. */
    void storeDropped(String store);
}
