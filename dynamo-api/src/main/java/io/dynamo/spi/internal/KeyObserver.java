package io.dynamo.spi.internal;

/** Learns which keys a node is asked to read and write. It runs on the callers' threads, so it must not block. */
public interface KeyObserver {

    /** Counts reads and writes of a key. At least one of the two numbers is positive. */
    void count(String store, String key, int reads, int writes);
}
