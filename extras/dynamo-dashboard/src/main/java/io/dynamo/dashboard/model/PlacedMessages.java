package io.dynamo.dashboard.model;

import io.dynamo.api.Trace.Kind;
import io.dynamo.api.Trace.Message;
import io.dynamo.api.inspect.NodeEvent.RequestDone;
import io.dynamo.api.inspect.NodeEvent.RequestServed;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Places a request's messages at their true times. The coordinator knows only when it sent a request and received the
 * reply, and estimates the times at the replica. This class replaces the estimates with the interval in which the
 * replica reports that it served the request. The clocks of the nodes may differ, so the replica's interval is shifted
 * to fit into the round trip that the coordinator measured.
 */
final class PlacedMessages {

    private final List<Message> messages;

    private PlacedMessages(List<Message> messages) {
        this.messages = new ArrayList<>(messages);
    }

    /** Returns the messages in sending order, including answers that did not reach the coordinator in time. */
    static List<Message> withTrueTimes(RequestDone done, List<RequestServed> served) {
        PlacedMessages placed = new PlacedMessages(done.trace().messages());
        Instant begun = startTime(done);
        for (RequestServed report : served) {
            Duration answered = Duration.between(begun, report.at());
            placed.correctRoundTrip(report.node(), answered.minus(report.took()), answered);
        }
        placed.messages.sort(Comparator.comparing(Message::at));
        return placed.messages;
    }

    /**
     * Returns the messages of a write that one node has forwarded to the coordinator. Of the forwarder's trace, only
     * the forwarding and its reply are kept. The coordinator's messages, already corrected, are shifted to the
     * forwarder's start time and added.
     */
    static List<Message> withTrueTimes(
            RequestDone forwarder, RequestDone coordinated, List<Message> coordinatorMessages) {
        PlacedMessages placed = new PlacedMessages(forwarder.trace().messages().stream()
                .filter(message -> message.kind() == Kind.FORWARD
                        || (message.to().equals(forwarder.node()) && message.kind() != Kind.WRITE))
                .toList());
        Duration offset = Duration.between(startTime(forwarder), startTime(coordinated));
        placed.correctRoundTrip(
                coordinated.node(), offset, offset.plus(coordinated.trace().quorumAt()));
        coordinatorMessages.forEach(message -> placed.messages.add(withTimes(
                message,
                message.at().plus(offset),
                message.at().plus(message.took()).plus(offset),
                message.lost())));
        placed.messages.sort(Comparator.comparing(Message::at));
        return placed.messages;
    }

    private static Instant startTime(RequestDone done) {
        return done.at().minus(done.trace().doneAt());
    }

    /** Corrects one round trip, given when the replica received and answered it, relative to the start of the trace. */
    private void correctRoundTrip(String replica, Duration arrived, Duration answered) {
        // The request may have been resent: use the last one that was sent before the arrival.
        Optional<Message> request = messages.stream()
                .filter(message ->
                        message.to().equals(replica) && (isRequest(message) || message.kind() == Kind.FORWARD))
                .reduce((first, next) -> next.at().compareTo(arrived) > 0 ? first : next);
        if (request.isEmpty()) {
            return;
        }
        Message sent = request.get();
        Optional<Message> answer = messages.stream()
                .filter(message -> message.from().equals(replica) && isAnswer(message))
                .filter(message -> message.at().compareTo(sent.at()) >= 0)
                .findFirst();
        // Shift the replica's interval so that it begins after the request was sent, and ends before the answer
        // arrived (end). It is shortened only if it is longer than that round trip.
        Duration took = answered.minus(arrived);
        Duration end = answer.map(reply -> reply.at().plus(reply.took()))
                .orElse(max(arrived, sent.at()).plus(took));
        Duration received = max(sent.at(), min(arrived, end.minus(took)));
        Duration replied = min(received.plus(took), end);
        messages.set(messages.indexOf(sent), withTimes(sent, sent.at(), received, /* isLost= */ false));
        answer.ifPresentOrElse(
                message ->
                        messages.set(messages.indexOf(message), withTimes(message, replied, end, /* isLost= */ false)),
                // The replica has answered, but the coordinator has no answer: it was late or lost.
                () -> messages.add(new Message(
                        replied,
                        Duration.ZERO,
                        replica,
                        sent.from(),
                        sent.kind() == Kind.READ ? Kind.ANSWER : Kind.ACK,
                        sent.hintFor(),
                        /* versions= */ List.of(),
                        /* lost= */ true,
                        /* detail= */ "")));
    }

    static boolean isRequest(Message message) {
        return message.kind() == Kind.READ || message.kind() == Kind.WRITE;
    }

    private static boolean isAnswer(Message message) {
        return message.kind() == Kind.ANSWER || message.kind() == Kind.ACK;
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) <= 0 ? a : b;
    }

    private static Duration max(Duration a, Duration b) {
        return a.compareTo(b) >= 0 ? a : b;
    }

    private static Message withTimes(Message message, Duration at, Duration until, boolean isLost) {
        return new Message(
                at,
                until.minus(at),
                message.from(),
                message.to(),
                message.kind(),
                message.hintFor(),
                message.versions(),
                isLost,
                message.detail());
    }
}
