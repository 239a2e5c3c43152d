package io.dynamo.api.admin;

import java.util.List;

/**
 * Reports which data a node still has to copy from the other replicas after its disk was lost. Until it has compared a
 * partition with all other replicas, it accepts writes to the partition but serves no reads of it.
 *
 * @param partitions the number of partitions that are left
 * @param waitingFor the ids of the members that the node still has to reach or compare with; a member that never
 *     returns blocks the recovery
 */
public record RecoveryProgress(int partitions, List<String> waitingFor) {

    /** Copies the list. */
    public RecoveryProgress {
        waitingFor = List.copyOf(waitingFor);
    }
}
