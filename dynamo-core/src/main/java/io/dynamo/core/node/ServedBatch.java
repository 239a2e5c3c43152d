package io.dynamo.core.node;

import io.dynamo.core.peer.Caller;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaResponse;
import io.dynamo.spi.internal.ByteStore;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Collects a replica's answers to the entries of another node's batch, and replies once all are in. Thread-safe. */
final class ServedBatch {
    final Caller caller;
    final BatchReplicaRequest request;
    /** The key of each entry. */
    final List<StoredKey> keys;

    // Each lane sets its own elements, and the counter publishes them.
    private final Boolean[] confirmed;
    private final VersionSet[] sets; // empty unless an entry wants its versions
    private final AtomicInteger unanswered;
    private final AtomicLong setBytes = new AtomicLong();

    ServedBatch(Caller caller, BatchReplicaRequest request, List<StoredKey> keys) {
        this.caller = caller;
        this.request = request;
        this.keys = keys;
        this.confirmed = new Boolean[keys.size()];
        this.sets = new VersionSet
                [request.entries().stream().anyMatch(BatchReplicaRequest.Entry::wantsSet) ? keys.size() : 0];
        Arrays.fill(sets, VersionSet.EMPTY);
        this.unanswered = new AtomicInteger(keys.size());
    }

    /** Records whether an entry's write was stored or, for a read, whether the replica has the entry's context. */
    void answer(int index, boolean isConfirmed) {
        if (confirmed[index] == null) {
            confirmed[index] = isConfirmed;
            if (unanswered.decrementAndGet() == 0) {
                caller.reply(new BatchReplicaResponse(List.of(confirmed), List.of(sets)));
            }
        }
    }

    /** Answers an entry with this replica's versions, unless they or the response would be too large. */
    void answer(int index, VersionSet set) {
        long bytes = set.encodedBytes();
        boolean fits = bytes <= BatchReplicaResponse.RECORD_BYTES_MAX
                && setBytes.addAndGet(bytes) <= ByteStore.BATCH_BYTES_MAX;
        if (fits && confirmed[index] == null) {
            sets[index] = set;
        }
        answer(index, fits);
    }

    void deny(List<Integer> indexes) {
        indexes.forEach(index -> answer(index, /* isConfirmed= */ false));
    }
}
