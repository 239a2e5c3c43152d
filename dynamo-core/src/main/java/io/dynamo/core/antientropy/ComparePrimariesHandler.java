package io.dynamo.core.antientropy;

import io.dynamo.core.antientropy.Exchange.Mode;
import io.dynamo.core.antientropy.ExchangeSchedule.Pair;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.wire.MerkleProtocol.ComparePrimariesRequest;
import io.dynamo.core.wire.MerkleProtocol.ComparePrimariesResponse;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Serves a request from a member that has lost data ({@link RedundancyCheck}): runs a Merkle tree exchange with each
 * other primary of a partition in turn, and replies whether all of them left both sides repaired. Not thread-safe.
 */
final class ComparePrimariesHandler {

    private final ExchangeScheduler scheduler;
    // The caller to answer for each running comparison. A retry replaces the caller whose request has timed out.
    private final Map<Pair, Caller> callers = new LinkedHashMap<>();

    ComparePrimariesHandler(ExchangeScheduler scheduler) {
        this.scheduler = scheduler;
    }

    void serve(Caller caller, ComparePrimariesRequest request) {
        int partition = request.partition();
        Pair pair = new Pair(partition, caller.peer().id());
        if (callers.put(pair, caller) == null) {
            compareWithNext(pair, scheduler.otherPrimaries(partition).iterator(), scheduler.isPrimary(partition));
        }
    }

    private void compareWithNext(Pair pair, Iterator<Peer> primaries, boolean isComplete) {
        if (primaries.hasNext()) {
            scheduler.compareWithoutDelay(
                    pair.partition(),
                    primaries.next(),
                    Mode.COMPARE,
                    result -> compareWithNext(pair, primaries, isComplete && result.isComplete()));
        } else {
            Objects.requireNonNull(callers.remove(pair)).reply(new ComparePrimariesResponse(isComplete));
        }
    }
}
