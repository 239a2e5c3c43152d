package io.dynamo.tests.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.inspect.LocalRecord.LocalVersion;
import io.dynamo.api.inspect.NodeEvent.EventsLost;
import io.dynamo.api.inspect.NodeEvent.RecordChanged;
import io.dynamo.api.inspect.NodeEvent.ReplicasCompared;
import io.dynamo.api.inspect.NodeEvent.RequestDone;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.internal.admin.EventMapper;
import io.dynamo.internal.admin.Inspection;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminRequest.Events;
import io.dynamo.proto.AdminResponse;
import io.dynamo.proto.AdminResponse.Batch;
import io.dynamo.tests.scripted.TestCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the events that a dashboard fetches from b, through a. */
class EventFeedTest {

    private final TestCluster cluster = TestCluster.of(3);

    @AfterEach
    void close() {
        cluster.close();
    }

    private CompletableFuture<Batch> ask(AdminRequest request) {
        CompletableFuture<Batch> answer =
                ((Inspection) cluster.node("a").admin()).ask("b", request).thenApply(AdminResponse::getEvents);
        cluster.time.run(Duration.ofMillis(100));
        return answer;
    }

    private static AdminRequest events(long feed, long received) {
        return events(feed, received, List.of("k"), true);
    }

    private Batch fetch(long received) {
        return ask(events(1, received)).getNow(null);
    }

    private Context put(String key, String value, Context seen) {
        return cluster.text("b").put(key, value, seen).context();
    }

    private static <E> List<E> all(Batch batch, Class<E> type) {
        return batch.getEventsList().stream()
                .map(EventMapper::fromProto)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    private static LocalVersion lastVersion(Batch batch) {
        List<RecordChanged> changes = all(batch, RecordChanged.class);
        return changes.get(changes.size() - 1).record().versions().get(0);
    }

    @Test
    void read_thatThrowsOnALane_failsItsCallerOnly() {
        CompletableFuture<?> read = cluster.core("b").read(0, data -> {
            throw new IllegalArgumentException("unforeseen");
        });
        cluster.time.run(Duration.ofMillis(100));

        assertThat(read).isCompletedExceptionally();
        assertThat(cluster.node("b").health().live()).isTrue();
    }

    @Test
    void requests_ofOtherKeys_areNeitherTracedNorSent() {
        fetch(0);
        put("k", "one", Context.none());
        put("other", "two", Context.none());
        cluster.text("b").get("other", Option.trace());
        cluster.time.run(TestCluster.SECOND);

        assertThat(all(fetch(1), RequestDone.class))
                .extracting(RequestDone::key)
                .containsExactly("k");
        StoredKey other = cluster.core("b").services().storedKeyOf("notes", TestCluster.TEXT.encode("other"));
        assertThat(cluster.core("b").services().events().isTraced(other)).isFalse();
    }

    @Test
    void batch_thatWasLost_isSentAgain() {
        fetch(0);
        put("k", "x".repeat(100_000), Context.none());
        fetch(1);

        LocalVersion large = lastVersion(fetch(1));
        assertThat(large.value()).isEmpty();
        assertThat(large.withheldBytes()).contains(100_000);
        assertThat(all(fetch(2), RecordChanged.class)).isEmpty();
    }

    @Test
    void slowDashboard_losesEvents_isToldSo_andGetsTheCurrentRecord() {
        fetch(0);
        Context seen = Context.none();
        for (int i = 0; i < 50; i++) {
            seen = put("k", i + "x".repeat(10_000), seen);
        }

        Batch full = fetch(1);
        assertThat(full.getSerializedSize()).isBetween(128 << 10, 140 << 10);
        assertThat(all(full, EventsLost.class)).singleElement().matches(lost -> lost.count() >= 37);
        assertThat(lastVersion(fetch(2)).value().orElseThrow())
                .asString(StandardCharsets.UTF_8)
                .startsWith("49x");
    }

    @Test
    void feeds_areLimited_andEndWhenTheirDashboardsAreGone() {
        for (int feed = 0; feed < 32; feed++) {
            assertThat(ask(events(feed, 0))).isCompleted();
        }
        assertThatThrownBy(() -> ask(events(32, 0)).getNow(null)).hasMessageContaining("32 dashboard pages");

        cluster.time.run(Duration.ofSeconds(11));

        assertThat(cluster.core("b").services().events().hasSubscriber(RequestDone.class))
                .isFalse();
        assertThat(fetch(1).getNumber()).as("a new feed").isEqualTo(1);
    }

    @Test
    void feed_withWatchedKeys_isNotGivenToARequestThatNeedsNoRight() {
        assertThat(ask(events(1, 0, List.of("k"), false))).isCompleted();

        assertThat(ask(events(1, 1, List.of(), false))).isCompletedExceptionally();
    }

    @Test
    void comparison_showsNoTreeOfAnotherStore() {
        AdminRequest withoutRights = events(2, 1, List.of(), false);
        ask(withoutRights);
        fetch(0);
        List<String> path = List.of("notes/root", "wages/root", "wages/3");
        cluster.core("b")
                .services()
                .events()
                .emit(ReplicasCompared.class, (node, at) -> new ReplicasCompared(node, at, 0, "c", 1, path, 1));

        assertThat(all(fetch(1), ReplicasCompared.class))
                .flatMap(ReplicasCompared::path)
                .containsExactly("notes/root", "hidden");
        assertThat(all(ask(withoutRights).getNow(null), ReplicasCompared.class))
                .flatMap(ReplicasCompared::path)
                .containsExactly("hidden");
    }

    private static AdminRequest events(long feed, long received, List<String> keys, boolean withValues) {
        return AdminRequest.newBuilder()
                .setStore("notes")
                .setWithValues(withValues)
                .setEvents(
                        Events.newBuilder().setFeed(feed).setReceived(received).addAllKeys(keys))
                .build();
    }
}
