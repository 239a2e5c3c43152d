package io.dynamo.examples.dashboard;

import io.dynamo.examples.dashboard.control.ClusterFaults;
import io.dynamo.examples.dashboard.control.DemoNode;
import java.util.concurrent.CompletionStage;

/** Configures a node in another process. Requests go through {@link DemoNode}. */
interface NodeControl {

    /** Completes with the id of the process when the node is open. */
    CompletionStage<Long> opened();

    /** Makes the node emit an event whenever its copy of a key changes. */
    void watch(String key);

    /** Ends {@link #watch}. */
    void unwatch(String key);

    /** Announces the port of another node, so that the link to it can have faults. */
    void listens(String id, int port);

    /** Sets the faults of all links and disks. */
    void faults(ClusterFaults.All all);
}
