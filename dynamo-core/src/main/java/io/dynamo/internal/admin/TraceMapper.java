package io.dynamo.internal.admin;

import io.dynamo.api.Trace;
import io.dynamo.proto.TraceMessage;
import java.time.Duration;

/** Translates traces from the api to the wire and back. */
public final class TraceMapper {

    private static final String PREFIX = "WHAT_";

    private TraceMapper() {}

    public static io.dynamo.proto.Trace toProto(Trace trace) {
        if (trace.equals(Trace.EMPTY)) {
            return io.dynamo.proto.Trace.getDefaultInstance();
        }
        io.dynamo.proto.Trace.Builder wire = io.dynamo.proto.Trace.newBuilder()
                .setCoordinator(trace.coordinator())
                .addAllPreferenceList(trace.preferenceList())
                .setN(trace.n())
                .setRequired(trace.required())
                .setQuorumNanos(trace.quorumAt().toNanos())
                .setDoneNanos(trace.doneAt().toNanos());
        for (Trace.Message message : trace.messages()) {
            wire.addMessages(TraceMessage.newBuilder()
                    .setAtNanos(message.at().toNanos())
                    .setTookNanos(message.took().toNanos())
                    .setFrom(message.from())
                    .setTo(message.to())
                    .setWhat(TraceMessage.What.valueOf(PREFIX + message.what()))
                    .addAllHintFor(message.hintFor())
                    .addAllVersions(message.versions())
                    .setLost(message.lost())
                    .setDetail(message.detail()));
        }
        return wire.build();
    }

    public static Trace fromProto(io.dynamo.proto.Trace wire) {
        if (wire.getCoordinator().isEmpty()) {
            return Trace.EMPTY;
        }
        return new Trace(
                wire.getCoordinator(),
                wire.getPreferenceListList(),
                wire.getN(),
                wire.getRequired(),
                // A node of a later version may know other kinds of messages.
                wire.getMessagesList().stream()
                        .filter(message -> message.getWhat() != TraceMessage.What.UNRECOGNIZED
                                && message.getWhat() != TraceMessage.What.WHAT_UNSPECIFIED)
                        .map(TraceMapper::fromProto)
                        .toList(),
                Duration.ofNanos(wire.getQuorumNanos()),
                Duration.ofNanos(wire.getDoneNanos()));
    }

    private static Trace.Message fromProto(TraceMessage message) {
        return new Trace.Message(
                Duration.ofNanos(message.getAtNanos()),
                Duration.ofNanos(message.getTookNanos()),
                message.getFrom(),
                message.getTo(),
                Trace.What.valueOf(message.getWhat().name().substring(PREFIX.length())),
                message.getHintForList(),
                message.getVersionsList(),
                message.getLost(),
                message.getDetail());
    }
}
