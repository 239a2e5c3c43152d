package io.dynamo.examples.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.inspect.LocalRecord.ClockEntry;
import io.dynamo.api.inspect.LocalRecord.LocalVersion;
import io.dynamo.proto.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class ApiJsonTest {

    @Test
    void version_keepsItsExpiryAndItsFlag() {
        LocalVersion sent = new LocalVersion(
                new ClockEntry("a", "a1", 1),
                Instant.EPOCH,
                Optional.empty(),
                Optional.of(6),
                Optional.of(Instant.ofEpochMilli(5)),
                /* isOverruled= */ true);

        assertThat(ApiJson.read(ApiJson.line(sent), LocalVersion.class)).isEqualTo(sent);
    }

    record Sample(Instant at, Duration took, Optional<Instant> some, Optional<String> none, Context context) {}

    /** A value between two processes is a tree, then a line, then a tree again. */
    @Test
    void timesOptionalsAndContexts_surviveTheRoundTrip_exactly() {
        Instant at = Instant.parse("2026-01-02T03:04:05.123456789Z");
        Sample sent = new Sample(
                at, Duration.ofDays(400).plusNanos(1), Optional.of(at), Optional.empty(), Context.ofBytes(new byte[] {
                    1, 2, 3
                }));

        JsonNode received = ApiJson.read(ApiJson.line(ApiJson.tree(sent)), JsonNode.class);

        assertThat(ApiJson.read(received, Sample.class)).isEqualTo(sent);
    }

    @Test
    void clusterChange_ofEitherKind_keepsItsKind() {
        for (ClusterChange change : List.of(MembershipChange.join("f"), new StoreQuorum("data", 3, 1, 2))) {
            assertThat(ApiJson.read(ApiJson.line(change), ClusterChange.class)).isEqualTo(change);
        }
    }

    @Test
    void status_survivesTheRoundTrip() {
        NodeStatus sent = NodeStatus.newBuilder().setId("a").build();
        JsonNode received = ApiJson.read(ApiJson.line(ApiJson.tree(sent)), JsonNode.class);

        assertThat(ApiJson.read(received, NodeStatus.class)).isEqualTo(sent);
    }
}
