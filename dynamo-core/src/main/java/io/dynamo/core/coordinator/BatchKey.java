package io.dynamo.core.coordinator;

import io.dynamo.api.ReplicaAnswer;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A key of a batch that waits for its quorum. Its {@link BatchRequest} changes it, and its {@link BatchPart} reads it. */
final class BatchKey {
    private static final int ENTRY_BYTES = 16; // the encoding overhead per key

    final int resultIndex;
    final StoredKey key;
    final PreferenceList list;
    /** This node's versions. If it has no copy, the first answer sets them, before the part reports. */
    VersionSet set;

    final BatchReplicaRequest.Entry entry;
    /** The size of the entry in a message. */
    final long messageBytes;

    /** Whether this node has the versions for good. Only the part sets this, before it reports its commit. */
    boolean isStoredHere;

    volatile Answers answers = Answers.NONE;
    /** How many of {@link Answers#primaries} were asked. */
    int asked;

    boolean isDenied;

    /** Whether a read that has asked all primaries has found them to differ. */
    volatile boolean needsRepair;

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

    /** Returns whether a primary has the same versions as all that have answered before. */
    boolean agreesWith(VersionSet other) {
        if (answers.confirmedBy.isEmpty()) {
            set = other;
        }
        return set.context().equals(other.context());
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
        final List<ReplicaAnswer> acknowledgements;
        private final List<Answers> successors = new ArrayList<>(1);

        Answers(List<Peer> primaries, List<ReplicaCall> confirmedBy) {
            this.primaries = primaries;
            this.confirmedBy = confirmedBy;
            this.confirmedIds = new ArrayList<>(confirmedBy.size());
            this.acknowledgements = new ArrayList<>(confirmedBy.size());
            for (ReplicaCall call : confirmedBy) {
                confirmedIds.add(call.peer.id());
                acknowledgements.add(
                        new ReplicaAnswer(call.peer.id(), ReplicaAnswer.Status.ACKNOWLEDGED, Duration.ZERO, ""));
            }
        }

        long distanceNanos() {
            long longest = 0;
            for (ReplicaCall call : confirmedBy) {
                longest = Math.max(longest, call.peer.distanceNanos());
            }
            return longest;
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
