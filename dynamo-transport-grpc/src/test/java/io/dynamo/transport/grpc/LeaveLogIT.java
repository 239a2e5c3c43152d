package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaveLogIT {

    @Test
    void silence_ofAMemberThatHasLeft_isNoWarning() {
        try (LocalCluster cluster = DynamoNode.local(3, DynamoConfig.empty().with("transport.type", "grpc"));
                CapturedLog log = new CapturedLog("io.dynamo.core.membership")) {
            cluster.remove("c");
            cluster.kill("b");

            // It fell silent later than c.
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() ->
                            assertThat(log.warnings()).anyMatch(line -> line.contains("no link to b: no answer")));
            assertThat(log.warnings()).noneMatch(line -> line.contains("no link to c: no answer"));
        }
    }
}
