package io.dynamo.api.admin;

import java.util.List;

/**
 * Reports whether a node works, serves requests, and allows another node to be stopped.
 *
 * <p>Use {@code live} to restart a node, {@code serving} to send requests to it, and {@code ready} to pace a rolling
 * restart.
 *
 * @param live whether its storage and transport work; restart a node that is not live
 * @param serving whether it can serve requests: enough nodes are reachable for the default R and W of every key
 * @param ready whether the next node may be stopped without loss: all members are linked, none has data to recover,
 *     none has writes to hand off to a member that has returned, and no partition moves. No node is ready while a
 *     member is down, or while its own clock is more than {@code clock.skew-max} from the members' median
 * @param missing the ids of the members without a working connection
 * @param problem why the node is not live or not ready, in words; empty if all is well
 */
public record Health(String node, boolean live, boolean serving, boolean ready, List<String> missing, String problem) {

    /** Copies the list. */
    public Health {
        missing = List.copyOf(missing);
    }
}
