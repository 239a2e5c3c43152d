package io.dynamo.internal.admin;

import io.dynamo.api.Trace;
import io.dynamo.proto.TraceMessage;
import java.time.Duration;

/** Converts traces between the API and protobuf. */
public final class TraceMapper {

    private static final String PREFIX = "KIND_";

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
                    .setKind(TraceMessage.Kind.valueOf(PREFIX + message.kind()))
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
                        .filter(message -> message.getKind() != TraceMessage.Kind.UNRECOGNIZED
                                && message.getKind() != TraceMessage.Kind.KIND_UNSPECIFIED)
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
                Trace.Kind.valueOf(message.getKind().name().substring(PREFIX.length())),
                message.getHintForList(),
                message.getVersionsList(),
                message.getLost(),
                message.getDetail());
    }
}
