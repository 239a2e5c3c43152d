package io.dynamo.client;

import static io.dynamo.testsupport.ChildProcess.patiently;

import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Asks gRPC's standard health service without a service name, as load balancers do. */
@Tag("deep")
class HealthServiceIT {

    @ParameterizedTest
    @ValueSource(strings = {"true", "false"})
    void defaultCheck_reportsWhetherTheNodeServes(String servesClients) {
        try (Clusters nodes = Clusters.open(2, "transport.grpc.clients", servesClients)) {
            ManagedChannel channel = nodes.channel("a");
            try {
                patiently("SERVING").until(() -> check(channel) == ServingStatus.SERVING);
                nodes.cluster().nodes().get(1).close();
                patiently("NOT_SERVING").until(() -> check(channel) == ServingStatus.NOT_SERVING);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private static ServingStatus check(ManagedChannel channel) {
        return HealthGrpc.newBlockingStub(channel)
                .check(HealthCheckRequest.getDefaultInstance())
                .getStatus();
    }
}
