package io.dynamo.api;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * The messages of one request between its coordinator and the replicas, with their times (Dynamo §4.5).
 *
 * <p>Times count from the start of the request, on the clock of the node that reports the trace. The arrival time at
 * another node is therefore an estimate: halfway between a message and its response. If the nodes share a clock,
 * {@link io.dynamo.api.inspect.NodeEvent.RequestServed} gives the exact time.
 *
 * @param coordinator the node that coordinated the request; empty in {@link #EMPTY}
 * @param preferenceList all members in the order in which they are responsible for the key: the first {@code n} are its
 *     primary replicas, the others its fallback nodes
 * @param n how many replicas the store keeps
 * @param required how many responses the request needed, R or W
 * @param messages the messages in the order in which they were sent. The coordinator's own replica appears as messages
 *     from the coordinator to itself
 * @param quorumAt when enough replicas had responded; zero if they never did
 * @param doneAt when the trace ended
 */
public record Trace(
        String coordinator,
        List<String> preferenceList,
        int n,
        int required,
        List<Message> messages,
        Duration quorumAt,
        Duration doneAt) {

    /** The trace of a request without {@link Option#trace()}. */
    public static final Trace EMPTY = new Trace("", List.of(), 0, 0, List.of(), Duration.ZERO, Duration.ZERO);

    /** Copies the lists. */
    public Trace {
        preferenceList = List.copyOf(preferenceList);
        messages = List.copyOf(messages);
    }

    /** The purpose of a message. */
    public enum Kind {
        /** Asks a replica for its versions. */
        READ,
        /** Asks a replica to store a version. */
        WRITE,
        /** Returns the versions of a replica. */
        ANSWER,
        /** Reports that a replica has stored the version, or that the coordinator has written it. */
        ACK,
        /** Reports that a replica or a coordinator could not do what was asked. */
        REFUSED,
        /** Forwards a write to a node that may coordinate it. */
        FORWARD,
        /** Brings a replica up to date after a read (read repair). */
        REPAIR
    }

    /**
     * One message.
     *
     * @param at when it was sent
     * @param took its transit time; zero if unknown
     * @param hintFor the primary replicas for which the replica keeps the version (hinted handoff, §4.6); empty for a
     *     primary replica
     * @param versions the ids of the versions that it carries; empty if unknown. An id is {@code actor:counter}: the
     *     writer's name in the vector clock, and the number of its write
     * @param lost whether it is known or assumed to have gone unanswered
     * @param detail a description, such as the kind of response or the reason for a rejection; may be empty
     */
    public record Message(
            Duration at,
            Duration took,
            String from,
            String to,
            Kind kind,
            List<String> hintFor,
            List<String> versions,
            boolean lost,
            String detail) {

        /**
         * The message on one line, for logs.
         *
         * @return for example {@code 0.214 ms a -> b WRITE}
         */
        @Override
        public String toString() {
            return millis(at) + " " + from + " -> " + to + " " + kind
                    + (hintFor.isEmpty() ? "" : " hint for " + String.join(", ", hintFor))
                    + (lost ? " lost" : "")
                    + (detail.isEmpty() ? "" : ": " + detail);
        }
    }

    /**
     * The whole trace, one message per line, for logs.
     *
     * @return empty for {@link #EMPTY}
     */
    @Override
    public String toString() {
        if (coordinator.isEmpty()) {
            return "";
        }
        StringBuilder text = new StringBuilder("coordinator " + coordinator + ", preference list " + preferenceList
                + ", n = " + n + ", required = " + required + "\n");
        messages.forEach(message -> text.append(message).append('\n'));
        return text.append(quorumAt.isZero() ? "no quorum" : "quorum after " + millis(quorumAt))
                .append(", done after ")
                .append(millis(doneAt))
                .toString();
    }

    private static String millis(Duration time) {
        return String.format(Locale.ROOT, "%.3f ms", time.toNanos() / 1e6);
    }
}
