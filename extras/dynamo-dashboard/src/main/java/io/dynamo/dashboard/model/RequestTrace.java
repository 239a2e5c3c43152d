package io.dynamo.dashboard.model;

import io.dynamo.api.Trace;
import io.dynamo.api.Trace.Kind;
import io.dynamo.api.Trace.Message;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.dashboard.backend.NodeIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one request, as the page draws them. Times are microseconds since its start, unless noted.
 *
 * @param operation {@code get}, {@code put} or {@code delete}
 * @param entry the node that received the request
 * @param problem why it failed; empty on success
 * @param preferenceList all nodes, of which the first {@code n} are the key's primary replicas (primaries)
 * @param required R or W
 * @param messages in sending order
 * @param quorumAt when the quorum was reached; 0 if never
 * @param doneAt when the last response arrived, or the coordinator stopped waiting for it
 * @param at when it ended, in milliseconds since 1970
 */
public record RequestTrace(
        long id,
        String operation,
        String key,
        String entry,
        boolean ok,
        String problem,
        String coordinator,
        List<String> preferenceList,
        int n,
        int required,
        List<Step> messages,
        long quorumAt,
        long doneAt,
        long at) {

    /**
     * One message.
     *
     * @param took its time in flight; 0 if it was lost
     * @param what its kind, in lower case
     * @param hintFor the primaries for which the receiver, a fallback node, stores the version as a hint
     * @param versions the ids ({@code actor:counter}) of the versions that it carries
     * @param lost whether it had not arrived when the coordinator stopped waiting
     */
    record Step(
            long at,
            long took,
            String from,
            String to,
            String what,
            List<String> hintFor,
            List<String> versions,
            boolean lost) {
        static Step of(Message message, List<String> hintFor, NodeIds ids) {
            return new Step(
                    micros(message.at()),
                    micros(message.took()),
                    ids.format(message.from()),
                    ids.format(message.to()),
                    message.kind().name().toLowerCase(Locale.ROOT),
                    ids.format(hintFor),
                    message.versions(),
                    message.lost());
        }
    }

    /**
     * The result of the request at one replica.
     *
     * @param ok whether it reported success in time
     * @param late whether it succeeded, but its answer was late or lost
     * @param micros when its answer arrived or, without an answer, when the request was sent
     * @param hintFor the primary for which it stores the version; absent for a primary
     */
    public record Replica(
            String node,
            boolean ok,
            boolean late,
            long micros,

            @Nullable String hintFor) {}

    static RequestTrace of(long id, NodeEvent.RequestDone done, List<Message> messages, NodeIds ids) {
        Trace trace = done.trace();
        return new RequestTrace(
                id,
                done.operation().name().toLowerCase(Locale.ROOT),
                done.key(),
                ids.format(done.node()),
                done.ok(),
                done.problem(),
                ids.format(trace.coordinator()),
                ids.format(trace.preferenceList()),
                trace.n(),
                trace.required(),
                steps(messages, ids),
                micros(trace.quorumAt()),
                micros(trace.doneAt()),
                done.at().toEpochMilli());
    }

    /**
     * Converts the messages. A write to a fallback node is a hint for every primary that had not responded yet, even if
     * it was only slow. Primaries that acknowledged later are removed from the hint, unless that would leave none.
     */
    private static List<Step> steps(List<Message> messages, NodeIds ids) {
        List<String> acknowledged = messages.stream()
                .filter(message -> message.kind() == Kind.ACK
                        && !message.lost()
                        && message.hintFor().isEmpty())
                .map(Message::from)
                .toList();
        return messages.stream()
                .map(message -> {
                    List<String> needed = message.hintFor().stream()
                            .filter(target -> !acknowledged.contains(target))
                            .toList();
                    return Step.of(message, needed.isEmpty() ? message.hintFor() : needed, ids);
                })
                .toList();
    }

    private static long micros(Duration time) {
        return time.toNanos() / 1_000;
    }

    /** Returns the result at each replica, in the order in which the replicas were asked. */
    public List<Replica> replicas() {
        List<Replica> replicas = new ArrayList<>();
        for (Step sent : messages) {
            if (!sent.what().equals(name(Kind.WRITE)) && !sent.what().equals(name(Kind.READ))) {
                continue;
            }
            String hintFor = sent.hintFor().isEmpty() ? null : String.join(", ", sent.hintFor());
            Replica replica = messages.stream()
                    .filter(reply -> isAnswer(reply, sent) && !reply.lost())
                    .findFirst()
                    .map(reply -> new Replica(
                            sent.to(),
                            /* ok= */ !reply.what().equals(name(Kind.REFUSED)),
                            /* late= */ false,
                            reply.at() + reply.took(),
                            hintFor))
                    .orElseGet(() -> new Replica(
                            sent.to(),
                            /* ok= */ false,
                            /* late= */ messages.stream().anyMatch(reply -> isAnswer(reply, sent)),
                            sent.at(),
                            hintFor));
            replicas.add(replica);
        }
        return replicas;
    }

    private static boolean isAnswer(Step reply, Step sent) {
        boolean isReplyKind = reply.what().equals(name(Kind.ACK))
                || reply.what().equals(name(Kind.ANSWER))
                || reply.what().equals(name(Kind.REFUSED));
        return isReplyKind
                && reply.from().equals(sent.to())
                && reply.to().equals(sent.from())
                && reply.at() >= sent.at();
    }

    private static String name(Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the replicas that read repair has updated. */
    public List<String> repaired() {
        return messages.stream()
                .filter(message -> message.what().equals(name(Kind.REPAIR)))
                .map(Step::to)
                .distinct()
                .toList();
    }
}
