package io.dynamo.core.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.coordinator.FakePeer;
import io.dynamo.core.runtime.FakeRuntime;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeResponse;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.TransferProtocol.RangeRequest;
import io.dynamo.core.wire.TransferProtocol.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TransferRequestTest {
    private static final long MILLI = 1_000_000;
    private static final RangeResponse EMPTY = new RangeResponse(List.of(), new byte[0]);

    private final FakeRuntime runtime = new FakeRuntime();
    private final FakePeer peer = new FakePeer("b", false);
    private final PendingRequests requests = requestsOn(runtime);
    private final List<Message.@Nullable Response> answers = new ArrayList<>();

    private static PendingRequests requestsOn(FakeRuntime runtime) {
        Lane lane = new Lane(runtime, () -> {}, failure -> {
            throw new AssertionError(failure);
        });
        return new PendingRequests(runtime, lane, 0, runtime.random("requests"));
    }

    private void start(PendingRequests lane) {
        TransferRequest.start(lane, peer, 0, new RangeRequest("s", 0, new byte[0], 0), answers::add);
    }

    private List<RangeRequest> ranges() {
        return peer.received.stream()
                .filter(RangeRequest.class::isInstance)
                .map(RangeRequest.class::cast)
                .toList();
    }

    @Test
    void manyRanges_askForNoMoreThanTheWindow_untilOneIsAnswered() {
        for (int i = 0; i < 10; i++) {
            start(requests);
        }
        runtime.advance(100 * MILLI);
        int sent = ranges().size();
        assertThat(ranges().stream().mapToInt(RangeRequest::bytesMax).sum()).isBetween(60_000, 64 << 10);

        requests.onResponse(peer, peer.lastId, EMPTY);
        runtime.advance(20 * MILLI);

        assertThat(ranges()).hasSizeGreaterThan(sent);
    }

    @Test
    void lateTransfer_isResentOnlyAfterAProbeHasOvertakenIt() {
        start(requests);
        runtime.advance(3_000 * MILLI);
        assertThat(ranges()).hasSize(1);
        assertThat(peer.received).last().isInstanceOf(ProbeRequest.class);

        requests.onResponse(peer, peer.lastId, new ProbeResponse());
        runtime.advance(20 * MILLI);

        assertThat(ranges()).hasSize(2);
        assertThat(answers).isEmpty();
    }

    @Test
    void transportRefusesBriefly_theTransferGoesOn() {
        peer.isGone = true;
        start(requests);
        runtime.advance(100 * MILLI);
        peer.isGone = false;
        runtime.advance(500 * MILLI);

        requests.onResponse(peer, peer.lastId, EMPTY);

        assertThat(answers).containsExactly(EMPTY);
    }

    @Test
    void transfersOfAStuckLane_blockTheWindowOnlyUntilTheirTimeout() {
        // The time of this lane never advances.
        PendingRequests stuck = requestsOn(new FakeRuntime());
        for (int i = 0; i < 10; i++) {
            start(stuck);
        }
        peer.received.clear();
        start(requests);
        runtime.advance(TransferRequest.TIMEOUT_NANOS - 20 * MILLI);
        assertThat(ranges()).isEmpty();

        runtime.advance(40 * MILLI);

        assertThat(ranges()).hasSize(1);
    }
}
