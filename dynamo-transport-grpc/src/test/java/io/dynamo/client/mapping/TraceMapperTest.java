package io.dynamo.client.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Trace;
import io.dynamo.internal.admin.TraceMapper;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A remote client gets the same trace as an embedded application. */
class TraceMapperTest {

    @Test
    void trace_withEveryKindOfMessage_survivesTheWire() {
        List<Trace.Message> messages = Arrays.stream(Trace.Kind.values())
                .map(what -> new Trace.Message(
                        Duration.ofNanos(1),
                        Duration.ofNanos(2),
                        "a",
                        "b",
                        what,
                        List.of("c"),
                        List.of("a1:2"),
                        true,
                        "why"))
                .toList();
        Trace trace = new Trace(
                "a", List.of("a", "b", "c"), 2, 1, messages, Duration.ofNanos(1_234_567), Duration.ofNanos(7_654_321));

        assertThat(TraceMapper.fromProto(TraceMapper.toProto(trace))).isEqualTo(trace);
        assertThat(TraceMapper.fromProto(TraceMapper.toProto(Trace.EMPTY))).isSameAs(Trace.EMPTY);
    }
}
