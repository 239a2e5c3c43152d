package io.dynamo.core.metrics;

/** Receives the outcome of each coordinated request. It runs on the node's request threads, so it must not block. */
public interface RequestObserver {

    void onRead(String store, long nanos);

    void onWrite(String store, long nanos);

    void onFailure(String store);

    /** Reports that this node has deleted the data of a store that was dropped. */
    void onStoreDropped(String store);
}
