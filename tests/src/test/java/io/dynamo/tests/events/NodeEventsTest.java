package io.dynamo.tests.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Trace;
import io.dynamo.api.WriteResult;
import io.dynamo.api.inspect.EventSubscription;
import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeEvent.HintStored;
import io.dynamo.api.inspect.NodeEvent.Operation;
import io.dynamo.api.inspect.NodeEvent.RecordChanged;
import io.dynamo.api.inspect.NodeEvent.RequestDone;
import io.dynamo.api.inspect.NodeEvent.RequestServed;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the events of requests and watched keys. */
class NodeEventsTest {

    private final List<NodeEvent> told = new ArrayList<>();

    private <E> List<E> told(Class<E> type) {
        return told.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Test
    void putAndGet_areEmittedWithTheirLateAnswers() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.node("a").listen(told::add);

            WriteResult result = cluster.text("a").put("k", "one", Context.none());
            cluster.text("a").get("k");
            cluster.time.run(Duration.ofSeconds(1));

            assertThat(result.trace()).as("not asked for").isEqualTo(Trace.EMPTY);
            assertThat(told(RequestDone.class)).hasSize(2);
            RequestDone put = told(RequestDone.class).get(0);
            assertThat(put.operation()).isEqualTo(Operation.PUT);
            assertThat(put.store() + "/" + put.key()).isEqualTo("notes/k");
            assertThat(put.writeId()).contains(result.id());
            assertThat(put.ok()).isTrue();
            assertThat(put.trace().messages())
                    .filteredOn(message -> message.kind() == Trace.Kind.ACK)
                    .hasSize(3);
            assertThat(told(RequestDone.class).get(1).operation()).isEqualTo(Operation.GET);
        }
    }

    /** The coordinator answers as soon as W replicas have the write. */
    @Test
    void forwardedPut_slowReplica_isNotReportedAsLost() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String outsider = cluster.preferenceList("k").get(3);
            cluster.node(outsider).listen(told::add);

            cluster.text(outsider).put("k", "one", Context.none());
            cluster.time.run(Duration.ofSeconds(1));

            assertThat(told(RequestDone.class)).hasSize(1);
            assertThat(told(RequestDone.class).get(0).trace().messages())
                    .filteredOn(message -> message.kind() == Trace.Kind.WRITE)
                    .hasSize(3)
                    .noneMatch(Trace.Message::lost);
        }
    }

    @Test
    void watchedKey_isEmittedAtOnceAndAfterEachCommit_onlyToItsWatcher() {
        try (TestCluster cluster = TestCluster.of(3)) {
            List<NodeEvent> others = new ArrayList<>();
            cluster.node("b").listen(others::add);
            EventSubscription subscription = cluster.node("b").listen(told::add);
            subscription.watch("notes", "k");
            cluster.text("a").put("k", "one", Context.none(), Option.w(3));
            cluster.text("a").put("other", "one", Context.none(), Option.w(3));
            cluster.time.run(Duration.ofMillis(100));

            List<LocalRecord> records = told(RecordChanged.class).stream()
                    .map(RecordChanged::record)
                    .toList();
            assertThat(records).hasSize(2);
            assertThat(records.get(0).versions()).isEmpty();
            assertThat(records.get(1).versions().get(0).writtenBy().node()).isEqualTo("a");
            assertThat(others).noneMatch(RecordChanged.class::isInstance);

            subscription.unwatch("notes", "k");
            cluster.text("a").put("k", "two", Context.none(), Option.w(3));
            cluster.time.run(Duration.ofMillis(100));
            assertThat(told(RecordChanged.class)).hasSize(2);
        }
    }

    /** One direction of a link is slow: the trace alone cannot tell which. */
    @Test
    void replica_emitsServedRequestsForAWatchedKey() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Duration delay = Duration.ofMillis(80);
            cluster.network.slow(
                    message -> message.from().equals("a") && message.to().equals("b"), delay.toNanos());
            cluster.node("a").listen(told::add);
            cluster.node("b").listen(told::add).watch("notes", "k");

            cluster.text("a").put("k", "one", Context.none(), Option.w(3));
            cluster.text("a").put("other", "one", Context.none(), Option.w(3));
            cluster.time.run(Duration.ofSeconds(1));

            RequestDone put = told(RequestDone.class).get(0);
            Instant begun = put.at().minus(put.trace().doneAt());
            assertThat(told(RequestServed.class)).singleElement().satisfies(served -> {
                assertThat(served.node() + " " + served.coordinator() + " " + served.key())
                        .isEqualTo("b a k");
                assertThat(served.request()).isEqualTo(put.request()).isNotZero();
                assertThat(Duration.between(begun, served.at().minus(served.took())))
                        .isBetween(delay, delay.plusMillis(1));
            });
        }
    }

    @Test
    void fallback_emitsTheTargetsOfItsHint() {
        try (TestCluster cluster = TestCluster.of(4)) {
            List<String> list = cluster.preferenceList("k");
            cluster.node(list.get(3)).listen(told::add);
            cluster.kill(list.get(1));
            cluster.awaitFailureDetection();

            cluster.text(list.get(0)).put("k", "one", Context.none(), Option.w(3));
            cluster.time.run(Duration.ofMillis(100));

            assertThat(told(HintStored.class)).singleElement().satisfies(hint -> {
                assertThat(hint.key()).isEqualTo("k");
                assertThat(hint.target()).isEqualTo(list.get(1));
                assertThat(hint.node()).isEqualTo(list.get(3));
            });
        }
    }

    @Test
    void listenerThatThrows_getsTheNextEvent_andTheNodeContinues() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.node("a").listen(event -> {
                told.add(event);
                throw new IllegalStateException("planned");
            });
            cluster.text("a").put("k", "one", Context.none());
            cluster.text("a").put("l", "one", Context.none());
            cluster.time.run(Duration.ofSeconds(1));

            assertThat(told(RequestDone.class)).hasSize(2);
            assertThat(cluster.node("a").health().ready()).isTrue();
        }
    }

    @Test
    void closedSubscription_getsNothing() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.node("a").listen(told::add).close();
            cluster.text("a").put("k", "one", Context.none());
            cluster.time.run(Duration.ofSeconds(1));

            assertThat(told).isEmpty();
        }
    }
}
