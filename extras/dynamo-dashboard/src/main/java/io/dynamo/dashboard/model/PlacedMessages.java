package io.dynamo.dashboard.model;

import io.dynamo.api.Trace.Message;
import io.dynamo.api.Trace.What;
import io.dynamo.api.inspect.NodeEvent.RequestDone;
import io.dynamo.api.inspect.NodeEvent.RequestServed;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Places the messages of a request at their true times. A trace has only the coordinator's send and receive times; the
 * replicas' events add the rest. All observed nodes run on this machine, so they share a clock.
 */
final class PlacedMessages {

    private final List<Message> messages;

    private PlacedMessages(List<Message> messages) {
        this.messages = new ArrayList<>(messages);
    }

    /** Returns the messages in sending order, including answers that did not reach the coordinator in time. */
    static List<Message> of(RequestDone done, List<RequestServed> served) {
        PlacedMessages placed = new PlacedMessages(done.trace().messages());
        Instant begun = begun(done);
        for (RequestServed one : served) {
            Duration answered = Duration.between(begun, one.at());
            placed.place(one.node(), answered.minus(one.took()), answered);
        }
        placed.messages.sort(Comparator.comparing(Message::at));
        return placed.messages;
    }

    /**
     * Returns the messages of a forwarded write, with the coordinator's messages in place of the estimates.
     *
     * @param asked the event of the node that forwarded the write
     * @param coordinated the event of the coordinator
     * @param others the coordinator's messages at their true times
     */
    static List<Message> of(RequestDone asked, RequestDone coordinated, List<Message> others) {
        PlacedMessages placed = new PlacedMessages(asked.trace().messages().stream()
                .filter(message -> message.what() == What.FORWARD
                        || (message.to().equals(asked.node()) && message.what() != What.WRITE))
                .toList());
        Duration later = Duration.between(begun(asked), begun(coordinated));
        placed.place(coordinated.node(), later, later.plus(coordinated.trace().quorumAt()));
        others.forEach(message -> placed.messages.add(timed(
                message,
                message.at().plus(later),
                message.at().plus(message.took()).plus(later),
                message.lost())));
        placed.messages.sort(Comparator.comparing(Message::at));
        return placed.messages;
    }

    private static Instant begun(RequestDone done) {
        return done.at().minus(done.trace().doneAt());
    }

    private void place(String replica, Duration arrived, Duration answered) {
        // A message may have been resent: take the last one before the arrival.
        Optional<Message> question = messages.stream()
                .filter(message ->
                        message.to().equals(replica) && (isQuestion(message) || message.what() == What.FORWARD))
                .reduce((first, next) -> next.at().compareTo(arrived) > 0 ? first : next);
        if (question.isEmpty()) {
            return;
        }
        Message sent = question.get();
        Optional<Message> answer = messages.stream()
                .filter(message -> message.from().equals(replica) && isAnswer(message))
                .filter(message -> message.at().compareTo(sent.at()) >= 0)
                .findFirst();
        // The replica's time is exact in length but not in position, so it is shifted to fit into the round trip.
        Duration took = answered.minus(arrived);
        Duration end = answer.map(back -> back.at().plus(back.took()))
                .orElse(max(arrived, sent.at()).plus(took));
        Duration there = max(sent.at(), min(arrived, end.minus(took)));
        Duration back = min(there.plus(took), end);
        messages.set(messages.indexOf(sent), timed(sent, sent.at(), there, false));
        answer.ifPresentOrElse(
                message -> messages.set(messages.indexOf(message), timed(message, back, end, false)),
                // The answer was late or lost.
                () -> messages.add(new Message(
                        back,
                        Duration.ZERO,
                        replica,
                        sent.from(),
                        sent.what() == What.READ ? What.ANSWER : What.ACK,
                        sent.hintFor(),
                        List.of(),
                        true,
                        "")));
    }

    static boolean isQuestion(Message message) {
        return message.what() == What.READ || message.what() == What.WRITE;
    }

    private static boolean isAnswer(Message message) {
        return message.what() == What.ANSWER || message.what() == What.ACK;
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) <= 0 ? a : b;
    }

    private static Duration max(Duration a, Duration b) {
        return a.compareTo(b) >= 0 ? a : b;
    }

    private static Message timed(Message message, Duration at, Duration until, boolean isLost) {
        return new Message(
                at,
                until.minus(at),
                message.from(),
                message.to(),
                message.what(),
                message.hintFor(),
                message.versions(),
                isLost,
                message.detail());
    }
}
