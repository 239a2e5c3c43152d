package io.dynamo.examples.dashboard;

import io.dynamo.dashboard.backend.ClusterFaults;
import java.util.concurrent.CompletionStage;

/** What the dashboard sets on a node in another process, beside the requests of {@link NodeAccess}. */
interface NodeControl {

    /** Completes with the id of the process when the node is open. */
    CompletionStage<Long> opened();

    /** Asks for an event whenever the node stores something else of a key. */
    void watch(String key);

    /** Ends {@link #watch}. */
    void unwatch(String key);

    /** Tells at which port of this machine a node listens, so that links to it can have faults. */
    void listens(String id, int port);

    /** Sets the faults of all links and disks. */
    void faults(ClusterFaults.All all);
}
