package peers;

import java.util.Map;
import java.util.function.BooleanSupplier;

/** A store under test. A process either joins its cluster or connects to it, once. */
interface Peer {
    /** Starts the member with this index, from 0, and returns when the cluster has all its members. */
    void join(Layout layout, int index) throws Exception;

    /** Connects as a client to a cluster that is complete. */
    void connect(Layout layout);

    /** Opens one of the tables that plan.py names. */
    Table table(String name);

    /** Runs putAll, getAll, backup or restore on the table "values", and returns the number of keys that succeeded. */
    default long bulk(String job, Map<String, byte[]> entries) throws Exception {
        throw new UnsupportedOperationException(job);
    }

    /** Opens the table of listeners.py. */
    default Numbers numbers() {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " has no listeners");
    }

    static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(100);
        }
    }
}
