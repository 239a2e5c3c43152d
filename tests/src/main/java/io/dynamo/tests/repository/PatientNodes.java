package io.dynamo.tests.repository;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import java.nio.file.Path;

/**
 * Opens real nodes as {@link DynamoNode} does, but with a longer default for {@code request.timeout}. In a cold JVM on
 * a busy machine, the first request can take several seconds.
 */
public final class PatientNodes {
    private static final String TIMEOUT = "request.timeout";

    private PatientNodes() {}

    /** Opens a node from a configuration file. */
    public static DynamoNode open(Path file) {
        return open(DynamoConfig.load(file));
    }

    /** Opens a node. */
    public static DynamoNode open(DynamoConfig config) {
        return DynamoNode.open(patient(config));
    }

    /** Opens a cluster in this JVM. */
    public static LocalCluster local(int nodes) {
        return local(nodes, DynamoConfig.empty());
    }

    /** Opens a cluster in this JVM, with settings that all nodes share. */
    public static LocalCluster local(int nodes, DynamoConfig config) {
        return DynamoNode.local(nodes, patient(config));
    }

    private static DynamoConfig patient(DynamoConfig config) {
        // The most that the default of write-id.retention allows.
        return config.get(TIMEOUT).isPresent() ? config : config.with(TIMEOUT, "10s");
    }
}
