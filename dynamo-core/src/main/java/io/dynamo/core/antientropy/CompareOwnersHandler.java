package io.dynamo.core.antientropy;

import io.dynamo.core.antientropy.Exchange.Mode;
import io.dynamo.core.antientropy.Timetable.Pair;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.wire.MerkleProtocol.CompareOwnersRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareOwnersResponse;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Compares a partition with all its other owners, for the {@link RedundancyCheck} of a member. Confined to the lane. */
final class CompareOwnersHandler {

    private final ExchangeScheduler scheduler;
    // The latest request for each running comparison, as a comparison may outlast the request that started it.
    private final Map<Pair, Caller> callers = new LinkedHashMap<>();

    CompareOwnersHandler(ExchangeScheduler scheduler) {
        this.scheduler = scheduler;
    }

    void serve(Caller caller, CompareOwnersRequest request) {
        int partition = request.partition();
        Pair pair = new Pair(partition, caller.peer().id());
        if (callers.put(pair, caller) == null) {
            compare(pair, scheduler.others(partition).iterator(), scheduler.isOwner(partition));
        }
    }

    private void compare(Pair pair, Iterator<Peer> owners, boolean isComplete) {
        if (owners.hasNext()) {
            scheduler.compareAtOnce(
                    pair.partition(),
                    owners.next(),
                    Mode.COMPARE,
                    result -> compare(pair, owners, isComplete && result.isComplete()));
        } else {
            Objects.requireNonNull(callers.remove(pair)).reply(new CompareOwnersResponse(isComplete));
        }
    }
}
