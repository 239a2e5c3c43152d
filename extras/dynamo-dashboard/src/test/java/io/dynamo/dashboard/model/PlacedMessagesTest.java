package io.dynamo.dashboard.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.dynamo.api.Trace;
import io.dynamo.api.Trace.Kind;
import io.dynamo.api.Trace.Message;
import io.dynamo.api.inspect.NodeEvent.Operation;
import io.dynamo.api.inspect.NodeEvent.RequestDone;
import io.dynamo.api.inspect.NodeEvent.RequestServed;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.model.RequestTrace.Replica;
import io.dynamo.dashboard.model.RequestTrace.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacedMessagesTest {

    /** The replica stores the version after 3 ms. The coordinator waits 50 ms and gets no acknowledgement. */
    @Test
    void undeliveredAnswer_isLost_andDoesNotCountAsAcknowledged() {
        Message sent = new Message(Duration.ZERO, Duration.ZERO, "a", "b", Kind.WRITE, List.of(), List.of(), true, "");
        Trace trace =
                new Trace("a", List.of("a", "b"), 2, 1, List.of(sent), Duration.ofMillis(1), Duration.ofMillis(50));
        Instant begun = Instant.EPOCH;
        RequestDone done =
                new RequestDone("a", begun.plusMillis(50), Operation.PUT, "data", "k", Optional.empty(), 1, "", trace);
        RequestServed served = new RequestServed("b", begun.plusMillis(3), "data", "k", "a", 1, Duration.ofMillis(2));

        RequestTrace placed =
                RequestTrace.of(1, done, PlacedMessages.withTrueTimes(done, List.of(served)), NodeIds.PAPER);

        assertThat(placed.messages())
                .containsExactly(
                        new Step(0, 1_000, "A", "B", "write", List.of(), List.of(), false),
                        new Step(3_000, 0, "B", "A", "ack", List.of(), List.of(), true));
        assertThat(placed.replicas()).extracting(Replica::ok, Replica::late).containsExactly(tuple(false, true));
    }

    /** Events have wall-clock times and traces monotonic ones, so the replica may seem to start before it was asked. */
    @ParameterizedTest
    @CsvSource({"99, 0", "103, 1000"})
    void replicaTime_outsideTheRoundTrip_isShiftedAndKeepsItsLength(int servedMillis, int arrivedMicros) {
        Duration half = Duration.ofMillis(101).dividedBy(2);
        List<Message> messages = List.of(
                new Message(Duration.ZERO, half, "a", "b", Kind.WRITE, List.of(), List.of(), false, ""),
                new Message(half, half, "b", "a", Kind.ACK, List.of(), List.of(), false, ""));
        Duration end = Duration.ofMillis(101);
        Trace trace = new Trace("a", List.of("a", "b"), 2, 1, messages, end, end);
        RequestDone done = new RequestDone(
                "a", Instant.EPOCH.plus(end), Operation.PUT, "data", "k", Optional.empty(), 1, "", trace);
        RequestServed served =
                new RequestServed("b", Instant.ofEpochMilli(servedMillis), "data", "k", "a", 1, Duration.ofMillis(100));

        List<Step> placed = RequestTrace.of(1, done, PlacedMessages.withTrueTimes(done, List.of(served)), NodeIds.PAPER)
                .messages();

        assertThat(placed.get(0).took()).isEqualTo(arrivedMicros);
        assertThat(placed.get(1).at()).isEqualTo(arrivedMicros + 100_000);
    }
}
