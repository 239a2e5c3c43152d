package io.dynamo.core.codec;

import io.dynamo.api.admin.Health;
import io.dynamo.api.admin.NodeStatus;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.admin.StoreView;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.StatusProtocol.InspectRequest;
import io.dynamo.core.wire.StatusProtocol.InspectResponse;
import io.dynamo.core.wire.StatusProtocol.StatusRequest;
import io.dynamo.core.wire.StatusProtocol.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The samples of the status messages for {@link MessageCodecTest}. */
final class StatusSamples {

    private StatusSamples() {}

    static List<Message> all() {
        return List.of(
                new StatusRequest(),
                new StatusResponse(status()),
                new InspectRequest(new byte[] {1, 2}),
                new InspectResponse(new byte[] {3}, "why", true));
    }

    private static NodeStatus status() {
        return new NodeStatus(
                "1.2.3",
                Duration.ofSeconds(90),
                new Health("a", true, true, false, List.of("c"), "c: why"),
                new TreeMap<>(Map.of("c", "why")),
                "full",
                List.of(0, 255),
                new NodeStatus.Usage(1, 2, 3, 4, 5),
                new NodeStatus.Requests(6, 7, 8, 9, new TreeMap<>(Map.of(Duration.ofMillis(1), 13L))),
                List.of(new StoreView("carts", StoreMode.LWW, 3)),
                List.of(new NodeStatus.Hints("c", 10, Duration.ofSeconds(11), 12)),
                true);
    }
}
