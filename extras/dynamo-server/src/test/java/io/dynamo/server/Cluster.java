package io.dynamo.server;

import java.util.Set;

/** The nodes of a cluster of processes or containers, which come and go. */
interface Cluster {

    /** Returns the ids of the nodes that have begun to serve and were not stopped since. */
    Set<String> running();

    /** Returns the client of a node that has served at some time. */
    NodeClient client(String id);

    /** Waits until every running node is ready. */
    default void awaitReady() {
        running().forEach(id -> client(id).awaitHealth(health -> health.getReady()));
    }
}
