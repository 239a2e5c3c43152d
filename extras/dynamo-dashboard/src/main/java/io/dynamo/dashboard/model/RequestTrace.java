package io.dynamo.dashboard.model;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.dynamo.api.NodeEvent;
import io.dynamo.api.Trace;
import io.dynamo.api.Trace.Message;
import io.dynamo.api.Trace.What;
import io.dynamo.dashboard.backend.NodeIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One request, message by message; times are microseconds since it began.
 *
 * @param id names it in the API
 * @param operation {@code get}, {@code put} or {@code delete}
 * @param key the key
 * @param entry the node that was asked
 * @param ok whether it succeeded
 * @param problem why it failed; empty if it did not
 * @param coordinator the node that coordinated it
 * @param preferenceList all nodes, in the order in which they are responsible for the key
 * @param n how many of them are the key's primaries
 * @param required how many answers it needed, R or W
 * @param messages in the order in which they were sent
 * @param quorumAt when enough nodes had answered; 0 if they never did
 * @param doneAt when the last late answer had come or was given up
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
     * @param at when it was sent
     * @param took how long it was under way; 0 if it was lost
     * @param from the sender
     * @param to the receiver
     * @param what its purpose, in lower case
     * @param hintFor the primaries for which the receiver keeps the version
     * @param lost whether it had not arrived, as far as is known, when nobody waited for it any more
     */
    record Step(long at, long took, String from, String to, String what, List<String> hintFor, boolean lost) {
        static Step of(Message message, List<String> hintFor) {
            return new Step(
                    micros(message.at()),
                    micros(message.took()),
                    NodeIds.shown(message.from()),
                    NodeIds.shown(message.to()),
                    message.what().name().toLowerCase(Locale.ROOT),
                    NodeIds.shown(hintFor),
                    message.lost());
        }
    }

    /**
     * What became of the request at one replica.
     *
     * @param node the replica
     * @param ok whether it has answered in time that it did what it was asked for
     * @param micros when its answer came, or when the request to it was sent if none came
     * @param doneMicros how long after the request to it was sent it had done that
     * @param backMicros how long its answer was under way
     * @param hintFor the primary for which it keeps the version; absent for a primary
     */
    public record Replica(
            String node,
            boolean ok,
            long micros,
            @JsonIgnore long doneMicros,
            @JsonIgnore long backMicros,
            @Nullable String hintFor) {}

    static RequestTrace of(long id, NodeEvent.RequestDone done, List<Message> messages) {
        Trace trace = done.trace();
        return new RequestTrace(
                id,
                done.operation().name().toLowerCase(Locale.ROOT),
                done.key(),
                NodeIds.shown(done.node()),
                done.ok(),
                done.problem(),
                NodeIds.shown(trace.coordinator()),
                NodeIds.shown(trace.preferenceList()),
                trace.n(),
                trace.required(),
                steps(messages),
                micros(trace.quorumAt()),
                micros(trace.doneAt()),
                done.at().toEpochMilli());
    }

    /** A hint names every primary that had not answered yet; those that did so a moment later do not need it. */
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

    /** Returns the replicas that were asked, in the order in which they were. */
    public List<Replica> replicas() {
        List<Replica> replicas = new ArrayList<>();
        for (Step sent : messages) {
            if (!sent.what().equals(name(What.WRITE)) && !sent.what().equals(name(What.READ))) {
                continue;
            }
            String hintFor = sent.hintFor().isEmpty() ? null : String.join(", ", sent.hintFor());
            Replica replica = messages.stream()
                    .filter(back -> isAnswer(back, sent))
                    .findFirst()
                    .map(back -> new Replica(
                            sent.to(),
                            !back.what().equals(name(What.REFUSED)),
                            back.at() + back.took(),
                            back.at() - sent.at(),
                            back.took(),
                            hintFor))
                    .orElseGet(() -> new Replica(sent.to(), false, sent.at(), 0, 0, hintFor));
            replicas.add(replica);
        }
        return replicas;
    }

    private static boolean isAnswer(Step back, Step sent) {
        boolean answers = back.what().equals(name(What.ACK))
                || back.what().equals(name(What.ANSWER))
                || back.what().equals(name(What.REFUSED));
        return answers
                && !back.lost()
                && back.from().equals(sent.to())
                && back.to().equals(sent.from())
                && back.at() >= sent.at();
    }

    private static String name(What what) {
        return what.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the replicas that were brought up to date after a read. */
    public List<String> repaired() {
        return messages.stream()
                .filter(message -> message.what().equals(name(What.REPAIR)))
                .map(Step::to)
                .distinct()
                .toList();
    }
}
