package io.dynamo.core.coordinator;

import static io.dynamo.core.coordinator.FakeLane.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.Expiry;
import io.dynamo.api.QuorumException;
import io.dynamo.api.WriteId;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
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
import io.dynamo.spi.internal.ByteStore.Attempt;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Runs one lane's coordinator among fake peers. */
abstract class CoordinatorFixture {
    static final StoredKey KEY = StoredKey.of("s", "k".getBytes(), 8);
    static final long SECOND = 1_000_000_000L;
    static final ReadPlan READ = new ReadPlan(2, 0, false, SECOND, false);
    static final WritePlan WRITE = new WritePlan(2, 0, 0, SECOND, false);

    final FakeRuntime runtime = new FakeRuntime();
    final FakePeer self = new FakePeer("a", true);
    final FakePeer b = new FakePeer("b", false);
    final FakePeer c = new FakePeer("c", false);
    final FakePeer d = new FakePeer("d", false);
    final FakePeer e = new FakePeer("e", false);
    RoutingTable routing = list(1, self, b, c);
    final FakeLane home = new FakeLane(runtime, self, () -> routing, 1 << 20);
    final Lane lane = home.lane;
    final Coordinator coordinator = home.coordinator;

    CompletableFuture<CoordinatedWrite> put() {
        return put(WRITE);
    }

    CompletableFuture<CoordinatedWrite> put(WritePlan plan) {
        return put(plan, command());
    }

    CompletableFuture<CoordinatedWrite> put(WritePlan plan, WriteCommand command) {
        CompletableFuture<CoordinatedWrite> result = new CompletableFuture<>();
        lane.execute(() -> coordinator.put(STORE, KEY, command, plan, result));
        return result;
    }

    static WriteCommand command() {
        return command(7, null);
    }

    static WriteCommand command(int number, @Nullable CausalContext seen) {
        return new WriteCommand(
                new WriteId(1_000, number),
                seen == null ? CausalContext.EMPTY : seen,
                seen == null,
                0,
                ("value" + number).getBytes(),
                Expiry.NEVER,
                Attempt.ANONYMOUS,
                false,
                0,
                null,
                Lifetime.UNKNOWN,
                0);
    }

    CompletableFuture<CoordinatedRead> get(ReadPlan plan) {
        CompletableFuture<CoordinatedRead> result = new CompletableFuture<>();
        lane.execute(() -> coordinator.get(STORE, KEY, plan, result));
        return result;
    }

    void acknowledge(FakePeer peer) {
        assertThat(peer.last()).isInstanceOf(PutReplicaRequest.class);
        lane.execute(() -> home.requests.onResponse(peer, peer.lastId, peer.acknowledgement()));
    }

    void answer(FakePeer peer, VersionSet set) {
        assertThat(peer.last()).isInstanceOf(GetReplicaRequest.class);
        lane.execute(() -> home.requests.onResponse(peer, peer.lastId, new GetReplicaResponse(set)));
    }

    static VersionSet set() {
        Dot dot = new Dot(new Actor(1, 2, 3), 1);
        return VersionSet.of(CausalContext.EMPTY, List.of(new Version(dot, 1, 0, new WriteId(1, 1), "x".getBytes())));
    }

    static QuorumException failureOf(CompletableFuture<?> result) {
        CompletionException failure = catchThrowableOfType(CompletionException.class, result::join);
        return (QuorumException) failure.getCause();
    }

    static RoutingTable list(long digest, Peer... peers) {
        return new FakeRoutingTable(digest, 3, peers);
    }
}
