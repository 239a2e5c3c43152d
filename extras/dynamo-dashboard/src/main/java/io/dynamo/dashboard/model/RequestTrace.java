package io.dynamo.dashboard.model;

import io.dynamo.api.Trace;
import io.dynamo.api.Trace.Message;
import io.dynamo.api.Trace.What;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.dashboard.backend.NodeIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One request, message by message. Times are microseconds since its start, unless noted.
 *
 * @param operation {@code get}, {@code put} or {@code delete}
 * @param entry the node that received the request
 * @param problem why it failed; empty on success
 * @param preferenceList all nodes, of which the first {@code n} are the key's primaries
 * @param required R or W
 * @param messages in sending order
 * @param quorumAt when the quorum was reached; 0 if never
 * @param doneAt when the last late answer arrived or was given up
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
     * @param hintFor the primaries for which the receiver stores the version
     * @param versions the dots of the versions that it carries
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
        static Step of(Message message, List<String> hintFor) {
            return new Step(
                    micros(message.at()),
                    micros(message.took()),
                    NodeIds.format(message.from()),
                    NodeIds.format(message.to()),
                    message.what().name().toLowerCase(Locale.ROOT),
                    NodeIds.format(hintFor),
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

    static RequestTrace of(long id, NodeEvent.RequestDone done, List<Message> messages) {
        Trace trace = done.trace();
        return new RequestTrace(
                id,
                done.operation().name().toLowerCase(Locale.ROOT),
                done.key(),
                NodeIds.format(done.node()),
                done.ok(),
                done.problem(),
                NodeIds.format(trace.coordinator()),
                NodeIds.format(trace.preferenceList()),
                trace.n(),
                trace.required(),
                steps(messages),
                micros(trace.quorumAt()),
                micros(trace.doneAt()),
                done.at().toEpochMilli());
    }

    /** A hint names every primary that had not answered yet. Omits the primaries that answered a moment later. */
    private static List<Step> steps(List<Message> messages) {
        List<String> acknowledged = messages.stream()
                .filter(message -> message.what() == What.ACK
                        && !message.lost()
                        && message.hintFor().isEmpty())
                .map(Message::from)
                .toList();
        return messages.stream()
                .map(message -> {
                    List<String> needed = message.hintFor().stream()
                            .filter(target -> !acknowledged.contains(target))
                            .toList();
                    return Step.of(message, needed.isEmpty() ? message.hintFor() : needed);
                })
                .toList();
    }

    private static long micros(Duration time) {
        return time.toNanos() / 1_000;
    }

    /** Returns the replicas in the order in which they were asked. */
    public List<Replica> replicas() {
        List<Replica> replicas = new ArrayList<>();
        for (Step sent : messages) {
            if (!sent.what().equals(name(What.WRITE)) && !sent.what().equals(name(What.READ))) {
                continue;
            }
            String hintFor = sent.hintFor().isEmpty() ? null : String.join(", ", sent.hintFor());
            Replica replica = messages.stream()
                    .filter(back -> isAnswer(back, sent) && !back.lost())
                    .findFirst()
                    .map(back -> new Replica(
                            sent.to(),
                            !back.what().equals(name(What.REFUSED)),
                            false,
                            back.at() + back.took(),
                            hintFor))
                    .orElseGet(() -> new Replica(
                            sent.to(),
                            false,
                            messages.stream().anyMatch(back -> isAnswer(back, sent)),
                            sent.at(),
                            hintFor));
            replicas.add(replica);
        }
        return replicas;
    }

    private static boolean isAnswer(Step back, Step sent) {
        boolean answers = back.what().equals(name(What.ACK))
                || back.what().equals(name(What.ANSWER))
                || back.what().equals(name(What.REFUSED));
        return answers && back.from().equals(sent.to()) && back.to().equals(sent.from()) && back.at() >= sent.at();
    }

    private static String name(What what) {
        return what.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the replicas that read repair has updated. */
    public List<String> repaired() {
        return messages.stream()
                .filter(message -> message.what().equals(name(What.REPAIR)))
                .map(Step::to)
                .distinct()
                .toList();
    }
}
