package io.dynamo.core.coordinator;

import static io.dynamo.core.coordinator.FakeLane.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Expiry;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.WriteId;
import io.dynamo.core.admission.BackgroundMemory;
import io.dynamo.core.admission.BackgroundRateLimiter;
import io.dynamo.core.admission.BackgroundThrottle;
import io.dynamo.core.handoff.Handoff;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.replica.NoRoomException;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.FakeRuntime;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Lifetime;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.internal.ByteStore.Attempt;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A fallback coordinates writes while the primaries of the key seem down, and stores them as a hint for all primaries (Dynamo
 * §4.6).
 */
class FallbackTest {

    private static final StoredKey KEY = StoredKey.of("s", "k".getBytes(), 8);
    private static final long SECOND = 1_000_000_000L;
    private static final WritePlan W1 = new WritePlan(1, 0, 0, SECOND, false);

    private final FakeRuntime runtime = new FakeRuntime();
    private final FakePeer self = new FakePeer("d", true);
    private final FakePeer a = new FakePeer("a", false);
    private final FakePeer b = new FakePeer("b", false);
    private final FakePeer e = new FakePeer("e", false);
    private Peer[] list = {a, b, self, e};
    private FakeLane home;
    private Replica replica;
    private Coordinator coordinator;
    private Lane lane;
    private int writes;

    @BeforeEach
    void open() {
        open(1 << 20);
    }

    private void open(long hintBytes) {
        a.isSuspected = true;
        b.isSuspected = true;
        // Different lists get different digests.
        Supplier<RoutingTable> routing =
                () -> new FakeRoutingTable(Arrays.toString(list).hashCode(), 2, list);
        home = new FakeLane(runtime, self, routing, hintBytes);
        replica = home.data.replica();
        coordinator = home.coordinator;
        lane = home.lane;
        BackgroundRateLimiter limiter = new BackgroundRateLimiter(
                runtime,
                Long.MAX_VALUE,
                new BackgroundThrottle(runtime, new NodeStats(), SECOND, routing),
                new BackgroundMemory(1 << 20));
        new Handoff(home.services, home.data.handoffs(), limiter, 16);
    }

    private WriteCommand command(int number, CausalContext seen, Attempt attempt) {
        return new WriteCommand(
                new WriteId(1_000, number),
                seen,
                true,
                0,
                new byte[] {(byte) number},
                Expiry.NEVER,
                attempt,
                false,
                0,
                null,
                Lifetime.UNKNOWN,
                0);
    }

    private CompletableFuture<CoordinatedWrite> put(WriteCommand command) {
        CompletableFuture<CoordinatedWrite> result = new CompletableFuture<>();
        lane.execute(() -> coordinator.put(STORE, KEY, command, W1, result));
        return result;
    }

    private Actor mint() {
        return put(command(++writes, CausalContext.EMPTY, Attempt.FIRST))
                .join()
                .dot()
                .actor();
    }

    @Test
    void newPrimaries_getTheHintsOfFormerPrimaries() {
        mint();
        VersionSet written = replica.peek(KEY);

        list = new Peer[] {e, b, self, a};
        runtime.advance(2 * SECOND);
        assertThat(home.data.handoffs().countFor("a")).isZero();
        assertThat(home.data.handoffs().countFor("e")).isEqualTo(1);

        runtime.advance(2 * SECOND);
        PutReplicaRequest sent = (PutReplicaRequest) e.last();
        assertThat(sent.set()).isEqualTo(written);
        assertThat(sent.hintFor()).as("to a primary").isEmpty();
    }

    @Test
    void fallbackThatBecomesAPrimary_mergesItsHints() {
        mint();
        VersionSet written = replica.peek(KEY);

        list = new Peer[] {self, b, a, e};
        replica.clearCache();
        runtime.advance(2 * SECOND);
        assertThat(entries(KeySpace.RECORDS)).hasSize(1);
        assertThat(replica.peek(KEY)).isEqualTo(written);

        runtime.advance(2 * SECOND);
        assertThat(replica.hint(KEY).hint().targets())
                .as("the other primary still gets the write")
                .containsExactly("b");
    }

    @Test
    void noHints_armNoTimer() {
        assertThat(runtime.timers()).isZero();
        mint();
        assertThat(runtime.timers()).as("the next round").isPositive();
        a.isSuspected = false;
        b.isSuspected = false;
        runtime.advance(2 * SECOND);
        for (FakePeer primary : List.of(a, b)) {
            assertThat(primary.last()).isInstanceOf(PutReplicaRequest.class);
            lane.execute(() -> home.requests.onResponse(primary, primary.lastId, new PutReplicaResponse(false)));
        }
        runtime.advance(10 * SECOND);
        runtime.advance(10 * SECOND);

        assertThat(entries(KeySpace.HINTS)).isEmpty();
        assertThat(runtime.timers()).isZero();
    }

    private void handOver() {
        lane.execute(() -> {
            VersionSet all = replica.peek(KEY);
            assertThat(home.data.handoffs().recordDelivery(KEY, "a", all)).isTrue();
            assertThat(home.data.handoffs().recordDelivery(KEY, "b", all)).isTrue();
        });
    }

    private List<Map.Entry<byte[], byte[]>> entries(KeySpace space) {
        List<Map.Entry<byte[], byte[]>> entries = new ArrayList<>();
        try (StorageEngine.Scan scan = home.engine.scan(space, new byte[0], null)) {
            scan.forEachRemaining(entries::add);
        }
        return entries;
    }

    @Test
    void fallback_mintsInsideItsHint_forEveryPrimary() {
        Actor first = mint();

        assertThat(mint()).as("one hint, one actor").isEqualTo(first);
        assertThat(entries(KeySpace.RECORDS)).isEmpty();
        assertThat(entries(KeySpace.HINTS)).hasSize(1);
        assertThat(home.data.handoffs().countFor("a")).isEqualTo(1);
        assertThat(home.data.handoffs().countFor("b")).isEqualTo(1);
        assertThat(replica.peek(KEY).versions()).hasSize(2);
    }

    @Test
    void fallbackWhoseHintWasDelivered_drawsANewActor() {
        Actor before = mint();
        handOver();
        assertThat(entries(KeySpace.HINTS)).isEmpty();
        assertThat(replica.peek(KEY)).isEqualTo(VersionSet.EMPTY);

        assertThat(mint()).isNotEqualTo(before);
    }

    @Test
    void hintChangedDuringDelivery_isKept() {
        mint();
        VersionSet sent = replica.peek(KEY);
        mint();

        lane.execute(() ->
                assertThat(home.data.handoffs().recordDelivery(KEY, "a", sent)).isFalse());

        assertThat(home.data.handoffs().countFor("a")).isEqualTo(1);
        assertThat(replica.peek(KEY).versions()).hasSize(2);
    }

    /** The primaries do not know the ids of writes that only a fallback has seen. */
    @Test
    void writeReplacedOnAFallback_isNotResurrectedByARetry() {
        CoordinatedWrite first =
                put(command(1, CausalContext.EMPTY, Attempt.FIRST)).join();
        CausalContext seen = CausalContext.EMPTY.with(first.dot());
        CoordinatedWrite second = put(command(2, seen, Attempt.FIRST)).join();
        VersionSet handedOver = replica.peek(KEY);

        WriteId id = new WriteId(1_000, 1);
        Dot retry = Dot.ofRetry(id);
        VersionSet late =
                VersionSet.of(CausalContext.EMPTY.with(retry), List.of(new Version(retry, 1, 0, id, new byte[] {1})));

        assertThat(handedOver.merge(late).versions()).extracting(Version::dot).containsExactly(second.dot());
    }

    @Test
    void retryOfAStoredHint_mintsNothing() {
        WriteCommand write = command(1, CausalContext.EMPTY, Attempt.FIRST);
        CoordinatedWrite first = put(write).join();

        WriteCommand retry = command(1, CausalContext.EMPTY, Attempt.RETRY);

        assertThat(put(retry).join().dot()).isEqualTo(first.dot());
        assertThat(replica.peek(KEY).versions()).hasSize(1);
    }

    @Test
    void retryAfterHandoff_readsThePrimaries_andMintsNothing() {
        CoordinatedWrite first =
                put(command(1, CausalContext.EMPTY, Attempt.FIRST)).join();
        VersionSet known = replica.peek(KEY);
        handOver();

        CompletableFuture<CoordinatedWrite> retry = put(command(1, CausalContext.EMPTY, Attempt.RETRY));
        answer(e, known);
        assertThat(retry).as("a majority of the primaries is two").isNotDone();
        answer(a, known);

        assertThat(retry.join().dot()).isEqualTo(first.dot());
        assertThat(replica.peek(KEY)).as("held for the primaries once more").isEqualTo(known);
    }

    @Test
    void retryAfterHandoff_unknownToAllPrimaries_mintsOnce() {
        CoordinatedWrite first =
                put(command(1, CausalContext.EMPTY, Attempt.FIRST)).join();
        handOver();

        CompletableFuture<CoordinatedWrite> retry = put(command(1, CausalContext.EMPTY, Attempt.RETRY));
        runtime.advance(SECOND / 2 + 1);

        assertThat(retry.join().dot()).isNotEqualTo(first.dot());
        assertThat(replica.peek(KEY).versions()).hasSize(1);
    }

    /** Otherwise data that the fallback only read would be handed off as if it had been written here (traps T21). */
    @Test
    void readBeforeMinting_doesNotBecomeAHint() {
        mint();
        VersionSet others = replica.peek(KEY);
        handOver();

        CompletableFuture<CoordinatedWrite> second = put(command(9, CausalContext.EMPTY, Attempt.RETRY_ELSEWHERE));
        answer(e, others);
        answer(a, others);

        assertThat(second.join().dot()).isNotNull();
        assertThat(replica.peek(KEY).versions())
                .extracting(version -> version.writeId().random())
                .containsExactly(9L);
    }

    private void answer(FakePeer peer, VersionSet set) {
        assertThat(peer.last()).isInstanceOf(GetReplicaRequest.class);
        lane.execute(() -> home.requests.onResponse(peer, peer.lastId, new GetReplicaResponse(set)));
    }

    @Test
    void write_atTheHintLimit_isRefusedBeforeMinting() {
        open(10);
        List.of(a, b, e).forEach(peer -> peer.isLinked = false);

        CompletableFuture<CoordinatedWrite> result = put(command(1, CausalContext.EMPTY, Attempt.FIRST));

        assertThatThrownBy(result::join)
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("hints.bytes");
        assertThat(entries(KeySpace.HINTS)).isEmpty();
        assertThat(entries(KeySpace.WRITE_IDS)).isEmpty();
        assertThat(replica.findEarlierAttempt(KEY, new WriteId(1_000, 1))).isNull();
        CompletableFuture<CoordinatedWrite> forwarded = new CompletableFuture<>();
        WriteCommand command = command(2, CausalContext.EMPTY, Attempt.FIRST);
        lane.execute(() -> coordinator.putForwarded(STORE, KEY, command, W1, forwarded));
        assertThatThrownBy(forwarded::join).cause().isInstanceOf(NoRoomException.class);
    }
}
