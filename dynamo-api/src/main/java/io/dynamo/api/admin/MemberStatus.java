package io.dynamo.api.admin;

import java.time.Duration;
import java.util.Optional;

/**
 * Describes one member of the cluster as another node sees it. Other nodes may see it differently.
 *
 * @param since how long it has been in this state
 * @param why the reason for the state in words; empty if the member is up
 * @param lastHeard time since the last sign of life; empty if there was none, or for the node itself
 * @param answersWithin the time after which an answer is overdue, from recent latencies; zero if the member was never
 *     asked
 * @param hints the number of keys for which this node, as a fallback, stores a hint for the member (Dynamo §4.6)
 * @param missedWrites the number of keys that both nodes own and for which the member has not acknowledged a write from
 *     this node
 */
public record MemberStatus(
        String id,
        State state,
        Duration since,
        String why,
        Optional<Duration> lastHeard,
        Duration answersWithin,
        long hints,
        long missedWrites) {

    /** The states in which a node sees a member. */
    public enum State {
        /** The node whose view this is. */
        SELF,
        /** The member answers, or was not asked yet. */
        UP,
        /** The member did not answer. It is asked last until the waiting time ends. */
        SUSPECTED,
        /** The waiting time has ended, and the node is probing whether the member is back. */
        PROBING,
        /** There is no connection to the member, so it cannot be asked. */
        UNREACHABLE
    }
}
