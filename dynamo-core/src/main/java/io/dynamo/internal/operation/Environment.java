package io.dynamo.internal.operation;

import io.dynamo.api.WriteId;
import io.dynamo.internal.runtime.NodeRuntime;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** The runtime, the clock and the limits that all stores of one node or client share. Thread-safe. */
public final class Environment {
    // The low bits of a write id are a counter, so that recent writes use different slots in the replicas' tables.
    private static final long COUNTED_BITS = (1 << 14) - 1;

    public final NodeRuntime runtime;
    final OperationLimit limit;
    /** Limits the asynchronous writes that have been sent. */
    final WriteWindow writeWindow;
    /** Limits asynchronous operations that read before they write. Their reads could otherwise starve their writes. */
    public final WriteWindow updateWindow;

    private final LongSupplier clusterMillis;
    private final RandomGenerator random;
    private long idCount;
    private volatile boolean isClosed;

    public Environment(NodeRuntime runtime, OperationLimit limit, LongSupplier clusterMillis) {
        this.runtime = runtime;
        this.limit = limit;
        this.clusterMillis = clusterMillis;
        this.writeWindow = new WriteWindow(runtime, limit, WriteWindow.COLD_PERMITS);
        this.updateWindow = new WriteWindow(runtime, limit, WriteWindow.WRITES_MIN);
        this.random = runtime.random("write-ids");
        this.idCount = random.nextLong();
    }

    /** Returns an id that cannot be guessed from others. */
    public WriteId newWriteId() {
        long millis = millis();
        synchronized (random) {
            return new WriteId(millis, (random.nextLong() & ~COUNTED_BITS) | (idCount++ & COUNTED_BITS));
        }
    }

    /** Returns the wall clock of the cluster. */
    public long millis() {
        return clusterMillis.getAsLong();
    }

    public boolean isClosed() {
        return isClosed;
    }

    public void close() {
        isClosed = true;
    }
}
