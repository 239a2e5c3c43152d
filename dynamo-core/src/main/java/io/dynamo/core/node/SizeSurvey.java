package io.dynamo.core.node;

import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PeerRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.TransferProtocol.SizeRequest;
import io.dynamo.core.wire.TransferProtocol.SizeResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Asks the owners of some partitions for their sizes, one partition at a time. Confined to a lane. */
final class SizeSurvey {

    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LaneServices services;
    private final Deque<Integer> partitions;
    private final long endNanos;
    private final Map<Integer, SizeResponse> sizes = new TreeMap<>();
    // Not asked again: each request would wait for its timeout.
    private final List<Peer> failed = new ArrayList<>();
    private final CompletableFuture<Map<Integer, SizeResponse>> result = new CompletableFuture<>();

    private SizeSurvey(LaneServices services, Collection<Integer> partitions) {
        this.services = services;
        this.partitions = new ArrayDeque<>(partitions);
        this.endNanos = services.runtime().nanoTime() + LIMIT_NANOS;
    }

    /** Returns the sizes by partition, without those for which no owner has answered in time. Thread: any. */
    static CompletableFuture<Map<Integer, SizeResponse>> of(LaneServices services, Collection<Integer> partitions) {
        SizeSurvey survey = new SizeSurvey(services, partitions);
        survey.askNextLater();
        return survey.result;
    }

    private void askNextLater() {
        services.lane().executeLater(this::askNext);
    }

    private void askNext() {
        if (partitions.isEmpty() || services.runtime().nanoTime() - endNanos > 0) {
            result.complete(sizes);
            return;
        }
        int partition = partitions.element();
        // Only these have all stores, whatever their N.
        Peer owner = Arrays.stream(services.routing().preferenceList(partition))
                .limit(services.routing().replicasMin())
                .filter(peer -> (peer.isSelf() || peer.isLinked()) && !failed.contains(peer))
                .findFirst()
                .orElse(null);
        if (owner == null) {
            partitions.remove();
            askNextLater();
        } else if (owner.isSelf()) {
            answered(owner, SizeRequestHandler.response(services, partition));
        } else {
            PeerRequest.ask(
                    services.requests(), owner, new SizeRequest(partition), response -> answered(owner, response));
        }
    }

    private void answered(Peer owner, Message.@Nullable Response response) {
        if (response instanceof SizeResponse size) {
            sizes.put(partitions.remove(), size);
        } else {
            failed.add(owner);
        }
        askNextLater();
    }
}
