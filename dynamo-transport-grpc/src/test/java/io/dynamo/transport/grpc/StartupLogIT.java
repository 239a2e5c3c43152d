package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.UnavailableException;
import io.dynamo.internal.Library;
import io.dynamo.testsupport.FreePorts;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A starting node logs how it is configured, and what it is waiting for. */
class StartupLogIT {

    private final int port = FreePorts.inARow(2);
    private final DynamoConfig config = DynamoConfig.empty()
            .with("node.id", "starter")
            .with("storage.engine", "memory")
            .with("transport.type", "grpc")
            .with("transport.grpc.port", port);

    @Test
    void firstLine_namesVersionStorageTransportAddressAndStores() {
        try (CapturedLog log = new CapturedLog("io.dynamo")) {
            DynamoNode.open(config.with("stores.crats.r", 1)).close();

            assertThat(log.lines())
                    .filteredOn(line -> line.contains("starter"))
                    .first()
                    .isEqualTo("node starter: starting Dynamo " + Library.VERSION
                            + ", storage memory (not persistent), transport grpc, address 127.0.0.1:" + port
                            + ", configured stores [crats]");
        }
    }

    @Test
    @Tag("nightly")
    @Timeout(55)
    void missingSeed_isLogged_untilTheReadyTimeoutEndsTheWait() {
        String missing = "127.0.0.1:" + (port + 1);
        DynamoConfig waiting = config.with("cluster.seeds", List.of("127.0.0.1:" + port, missing))
                .with("cluster.ready-timeout", "15s");
        try (CapturedLog log = new CapturedLog("io.dynamo")) {
            assertThatThrownBy(() -> DynamoNode.open(waiting))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContainingAll("within 15 s", "cluster.ready-timeout", missing);

            assertThat(log.lines()).anyMatch(line -> line.endsWith("missing seeds: [" + missing + "]"));
        }
    }
}
