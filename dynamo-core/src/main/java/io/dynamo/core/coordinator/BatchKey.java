package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import java.util.ArrayList;
import java.util.List;

/** A key of a batch that waits for its quorum. Its {@link BatchRequest} changes it, and its {@link BatchPart} reads it. */
final class BatchKey {
    private static final int ENTRY_BYTES = 16; // the encoding overhead per key

    final int resultIndex;
    final StoredKey key;
    final PreferenceList list;
    /** This node's versions. */
    final VersionSet set;

    final BatchReplicaRequest.Entry entry;
    /** The size of the entry in a message. */
    final long messageBytes;

    /** Whether this node has the versions for good. Only the part sets this, before it reports its commit. */
    boolean isStoredHere;

    volatile Answers answers = Answers.NONE;
    /** How many of {@link Answers#primaries} were asked. */
    int asked;

    boolean isDenied;
    boolean hasQuorum;

    BatchKey(int resultIndex, StoredKey key, PreferenceList list, VersionSet set, BatchReplicaRequest.Entry entry) {
        this.resultIndex = resultIndex;
        this.key = key;
        this.list = list;
        this.set = set;
        this.entry = entry;
        this.messageBytes =
                (long) ENTRY_BYTES + entry.key().length + entry.set().encodedBytes();
    }

    /**
     * The primaries that have confirmed a key. All keys with the same primaries and the same confirmations have the
     * same object, and so share one decision of the {@link Quorum}.
     */
    static final class Answers {
        static final Answers NONE = new Answers(List.of(), List.of());

        /** All primaries, in the order in which they are asked. */
        final List<Peer> primaries;

        final List<ReplicaCall> confirmedBy;
        final List<String> confirmedIds;
        private final List<Answers> successors = new ArrayList<>(1);

        Answers(List<Peer> primaries, List<ReplicaCall> confirmedBy) {
            this.primaries = primaries;
            this.confirmedBy = confirmedBy;
            this.confirmedIds = confirmedBy.stream().map(call -> call.peer.id()).toList();
        }

        Answers with(ReplicaCall call) {
            for (Answers successor : successors) {
                if (successor.confirmedBy.get(confirmedBy.size()) == call) {
                    return successor;
                }
            }
            List<ReplicaCall> more = new ArrayList<>(confirmedBy);
            more.add(call);
            Answers successor = new Answers(primaries, List.copyOf(more));
            successors.add(successor);
            return successor;
        }
    }
}
