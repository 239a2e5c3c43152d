package io.dynamo.core.metrics;

/** Learns how each request of a coordinator has ended. Thread: a lane, so it must not block. */
public interface RequestObserver {

    void read(String store, long nanos);

    void written(String store, long nanos);

    void failed(String store);
}
