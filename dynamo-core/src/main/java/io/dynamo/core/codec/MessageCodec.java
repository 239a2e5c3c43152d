package io.dynamo.core.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.dynamo.api.Outcome;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.WriteId;
import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Slice;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.VersionSetCodec;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.MembershipProtocol.HandshakeResponse;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeResponse;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.ListKeysRequest;
import io.dynamo.core.wire.ReplicaProtocol.ListKeysResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Encodes messages as protobuf, with version sets in their canonical encoding. */
final class MessageCodec {

    // The index in this list is the number in the protocol: append, never reorder.
    private static final List<ReplicaAnswer.Status> STATUSES = List.of(
            ReplicaAnswer.Status.ACKNOWLEDGED,
            ReplicaAnswer.Status.HINTED,
            ReplicaAnswer.Status.VALUE,
            ReplicaAnswer.Status.TOMBSTONE,
            ReplicaAnswer.Status.NOT_FOUND,
            ReplicaAnswer.Status.FAILED,
            ReplicaAnswer.Status.UNREACHABLE,
            ReplicaAnswer.Status.NO_ANSWER);
    private static final List<Rejection.Reason> REASONS = List.of(Rejection.Reason.values());
    private static final List<CoordinatePutResponse.Failure> FAILURES = List.of(CoordinatePutResponse.Failure.values());

    private static final int HINT_FOR_MAX = 50;

    private MessageCodec() {}

    static byte[] encode(Envelope envelope) {
        Wire.Envelope.Builder out = Wire.Envelope.newBuilder()
                .setFrom(envelope.from())
                .setSession(envelope.session())
                .setPlacement(envelope.placement())
                .setHeard(envelope.heard());
        encode(out, envelope.message());
        return out.build().toByteArray();
    }

    private static void encode(Wire.Envelope.Builder out, Message message) {
        if (message instanceof Message.Request request) {
            encodeRequest(out, request);
        } else if (message instanceof Message.Response response) {
            encodeResponse(out, response);
        } else if (message instanceof Handshake handshake) {
            out.setHandshake(HandshakeCodec.encode(handshake));
        } else if (message instanceof HandshakeResponse response) {
            out.setHandshakeResponse(HandshakeCodec.encode(response));
        } else {
            MembershipCodec.encode(out, message);
        }
    }

    private static void encodeRequest(Wire.Envelope.Builder out, Message.Request request) {
        if (request instanceof GetReplicaRequest get) {
            Wire.GetReplicaRequest.Builder body = Wire.GetReplicaRequest.newBuilder()
                    .setRequest(get.request())
                    .setStore(get.store())
                    .setKey(wrap(get.key()))
                    .setTimeoutMicros(get.timeoutMicros());
            get.repeated()
                    .ifPresent(id ->
                            body.setRepeated(true).setIdMillis(id.epochMillis()).setIdRandom(id.random()));
            out.setGetReplica(body);
        } else if (request instanceof PutReplicaRequest put) {
            out.setPutReplica(putReplica(put));
        } else if (request instanceof CoordinatePutRequest put) {
            out.setCoordinatePut(coordinatePut(put));
        } else if (request instanceof ListKeysRequest list) {
            out.setListKeys(Wire.ListKeysRequest.newBuilder()
                    .setRequest(list.request())
                    .setStore(list.store())
                    .setPartition(list.partition())
                    .setAfter(wrap(list.after()))
                    .setLimit(list.limit())
                    .setTimeoutMicros(list.timeoutMicros()));
        } else if (request instanceof ProbeRequest probe) {
            out.setProbe(Wire.ProbeRequest.newBuilder()
                    .setRequest(probe.request())
                    .setLane(probe.lane())
                    .setTimeoutMicros(probe.timeoutMicros()));
        } else {
            TreeMessageCodec.encodeRequest(out, request);
        }
    }

    private static void encodeResponse(Wire.Envelope.Builder out, Message.Response response) {
        if (response instanceof GetReplicaResponse get) {
            Wire.GetReplicaResponse.Builder body =
                    Wire.GetReplicaResponse.newBuilder().setRequest(get.request());
            if (!get.set().isEmpty()) {
                body.setSet(wrap(get.set().encoding()));
            }
            get.minted().ifPresent(dot -> body.setMinted(dot(dot)));
            out.setGetReplicaResponse(body);
        } else if (response instanceof PutReplicaResponse put) {
            out.setPutReplicaResponse(Wire.PutReplicaResponse.newBuilder()
                    .setRequest(put.request())
                    .setMayDrop(put.mayDrop()));
        } else if (response instanceof CoordinatePutResponse put) {
            out.setCoordinatePutResponse(coordinatePutResponse(put));
        } else if (response instanceof ListKeysResponse list) {
            Wire.ListKeysResponse.Builder body = Wire.ListKeysResponse.newBuilder()
                    .setRequest(list.request())
                    .setMore(list.more());
            list.entries()
                    .forEach(entry -> body.addEntries(Wire.KeyEntry.newBuilder()
                            .setKey(wrap(entry.key()))
                            .setSet(wrap(entry.set().encoding()))));
            out.setListKeysResponse(body);
        } else if (response instanceof ProbeResponse probe) {
            out.setProbeResponse(Wire.ProbeResponse.newBuilder().setRequest(probe.request()));
        } else if (response instanceof Rejection rejection) {
            out.setRejection(Wire.Rejection.newBuilder()
                    .setRequest(rejection.request())
                    .setReason(rejection.reason().number())
                    .setDetail(rejection.detail()));
        } else {
            TreeMessageCodec.encodeResponse(out, response);
        }
    }

    private static Wire.PutReplicaRequest.Builder putReplica(PutReplicaRequest put) {
        Wire.PutReplicaRequest.Builder out = Wire.PutReplicaRequest.newBuilder()
                .setRequest(put.request())
                .setStore(put.store())
                .setKey(wrap(put.key()))
                .setSet(wrap(put.set().encoding()))
                .setSync(put.sync())
                .setTimeoutMicros(put.timeoutMicros());
        put.hintFor().forEach(out::addHintFor);
        return out.setForgotten(entries(put.forgotten()));
    }

    /** Encodes version-vector entries to prune; empty bytes for none. */
    static ByteString entries(CausalContext entries) {
        return entries.isEmpty() ? ByteString.EMPTY : wrap(VersionSetCodec.encode(entries));
    }

    static CausalContext entries(ByteString bytes) {
        return bytes.isEmpty() ? CausalContext.EMPTY : VersionSetCodec.decodeContext(bytes.toByteArray());
    }

    private static Wire.CoordinatePutRequest coordinatePut(CoordinatePutRequest put) {
        CoordinatePutRequest.Write write = put.write();
        Wire.CoordinatePutRequest.Builder out = Wire.CoordinatePutRequest.newBuilder()
                .setRequest(put.request())
                .setStore(put.store())
                .setKey(wrap(put.key()))
                .setSeen(wrap(VersionSetCodec.encode(write.seen())))
                .setBlind(write.blind())
                .setSeenTimestamp(write.seenTimestamp())
                .setIdMillis(write.id().epochMillis())
                .setIdRandom(write.id().random())
                .setReadFirst(put.earlier() == CoordinatePutRequest.EarlierAttempt.ELSEWHERE)
                .setFirst(put.earlier() == CoordinatePutRequest.EarlierAttempt.NONE)
                .setW(put.quorum().w())
                .setPw(put.quorum().pw())
                .setDurable(put.quorum().durable())
                .setExpiresAfterMillis(write.expiresAfterMillis())
                .setTimeoutMicros(put.timeoutMicros());
        byte[] value = write.value();
        return (value == null ? out.setTombstone(true) : out.setValue(wrap(value))).build();
    }

    private static Wire.CoordinatePutResponse coordinatePutResponse(CoordinatePutResponse put) {
        Wire.CoordinatePutResponse.Builder out = Wire.CoordinatePutResponse.newBuilder()
                .setRequest(put.request())
                .setFailure(put.failure().number())
                .setReason(put.reason())
                .setUnknown(put.outcome() == Outcome.UNKNOWN)
                .setRequired(put.required())
                .setAcknowledged(put.acknowledged())
                .setTimestamp(put.timestamp());
        put.dot().ifPresent(dot -> out.setDot(dot(dot)));
        put.answers()
                .forEach(answer -> out.addAnswers(Wire.Answer.newBuilder()
                        .setNode(answer.node())
                        .setStatus(STATUSES.indexOf(answer.status()))
                        .setElapsedNanos(answer.elapsed().toNanos())
                        .setDetail(answer.detail())));
        return out.build();
    }

    static Envelope decode(byte[] bytes) {
        Wire.Envelope in = parse(bytes);
        return new Envelope(in.getFrom(), in.getSession(), in.getPlacement(), in.getHeard(), message(in));
    }

    private static Wire.Envelope parse(byte[] bytes) {
        try {
            // Values may alias the array of the frame, which never changes, instead of being copied.
            CodedInputStream input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
            input.enableAliasing(true);
            return Wire.Envelope.parseFrom(input);
        } catch (IOException e) {
            throw new IllegalArgumentException("malformed message: " + e.getMessage(), e);
        }
    }

    private static Message message(Wire.Envelope in) {
        Message aboutMembers = MembershipCodec.decode(in);
        return aboutMembers != null ? aboutMembers : aboutKeys(in);
    }

    private static Message aboutKeys(Wire.Envelope in) {
        return switch (in.getMessageCase()) {
            case HANDSHAKE -> HandshakeCodec.decode(in.getHandshake());
            case HANDSHAKE_RESPONSE -> HandshakeCodec.decode(in.getHandshakeResponse());
            case GET_REPLICA -> getReplica(in.getGetReplica());
            case GET_REPLICA_RESPONSE ->
                new GetReplicaResponse(
                        in.getGetReplicaResponse().getRequest(),
                        set(in.getGetReplicaResponse().getSet()),
                        dot(in.getGetReplicaResponse().getMinted()));
            case PUT_REPLICA -> putReplica(in.getPutReplica());
            case PUT_REPLICA_RESPONSE ->
                new PutReplicaResponse(
                        in.getPutReplicaResponse().getRequest(),
                        in.getPutReplicaResponse().getMayDrop());
            case COORDINATE_PUT -> coordinatePut(in.getCoordinatePut());
            case COORDINATE_PUT_RESPONSE -> coordinatePutResponse(in.getCoordinatePutResponse());
            case LIST_KEYS ->
                new ListKeysRequest(
                        in.getListKeys().getRequest(),
                        in.getListKeys().getStore(),
                        in.getListKeys().getPartition(),
                        in.getListKeys().getAfter().toByteArray(),
                        in.getListKeys().getLimit(),
                        in.getListKeys().getTimeoutMicros());
            case LIST_KEYS_RESPONSE ->
                new ListKeysResponse(
                        in.getListKeysResponse().getRequest(),
                        in.getListKeysResponse().getEntriesList().stream()
                                .map(entry -> new ListKeysResponse.Entry(
                                        entry.getKey().toByteArray(), set(entry.getSet())))
                                .toList(),
                        in.getListKeysResponse().getMore());
            case REJECTION ->
                new Rejection(
                        in.getRejection().getRequest(),
                        byNumber(REASONS, in.getRejection().getReason(), Rejection.Reason.OTHER),
                        ForeignText.shown(in.getRejection().getDetail()));
            case PROBE ->
                new ProbeRequest(
                        in.getProbe().getRequest(),
                        in.getProbe().getLane(),
                        in.getProbe().getTimeoutMicros());
            case PROBE_RESPONSE -> new ProbeResponse(in.getProbeResponse().getRequest());
            default -> TreeMessageCodec.message(in);
        };
    }

    private static GetReplicaRequest getReplica(Wire.GetReplicaRequest in) {
        return new GetReplicaRequest(
                in.getRequest(),
                in.getStore(),
                in.getKey().toByteArray(),
                in.getTimeoutMicros(),
                in.getRepeated() ? Optional.of(new WriteId(in.getIdMillis(), in.getIdRandom())) : Optional.empty());
    }

    private static PutReplicaRequest putReplica(Wire.PutReplicaRequest in) {
        return new PutReplicaRequest(
                in.getRequest(),
                in.getStore(),
                in.getKey().toByteArray(),
                set(in.getSet()),
                in.getSync(),
                in.getTimeoutMicros(),
                entries(in.getForgotten()),
                targets(in.getHintForList()));
    }

    private static List<String> targets(List<String> hintFor) {
        if (hintFor.size() > HINT_FOR_MAX) {
            throw new IllegalArgumentException(
                    "a hint for " + hintFor.size() + " nodes; at most " + HINT_FOR_MAX + " allowed");
        }
        return List.copyOf(hintFor);
    }

    private static CoordinatePutRequest coordinatePut(Wire.CoordinatePutRequest in) {
        CoordinatePutRequest.Write write = new CoordinatePutRequest.Write(
                new WriteId(in.getIdMillis(), in.getIdRandom()),
                VersionSetCodec.decodeContext(in.getSeen().toByteArray()),
                in.getBlind(),
                in.getSeenTimestamp(),
                in.getTombstone() ? null : in.getValue().toByteArray(),
                in.getExpiresAfterMillis());
        return new CoordinatePutRequest(
                in.getRequest(),
                in.getStore(),
                in.getKey().toByteArray(),
                write,
                new CoordinatePutRequest.Quorum(in.getW(), in.getPw(), in.getDurable()),
                earlier(in),
                in.getTimeoutMicros());
    }

    private static CoordinatePutRequest.EarlierAttempt earlier(Wire.CoordinatePutRequest in) {
        if (in.getReadFirst()) {
            return CoordinatePutRequest.EarlierAttempt.ELSEWHERE;
        }
        return in.getFirst()
                ? CoordinatePutRequest.EarlierAttempt.NONE
                : CoordinatePutRequest.EarlierAttempt.AT_RECEIVER;
    }

    private static CoordinatePutResponse coordinatePutResponse(Wire.CoordinatePutResponse in) {
        List<ReplicaAnswer> answers = in.getAnswersList().stream()
                .map(answer -> new ReplicaAnswer(
                        answer.getNode(),
                        byNumber(STATUSES, answer.getStatus(), ReplicaAnswer.Status.FAILED),
                        Duration.ofNanos(answer.getElapsedNanos()),
                        answer.getDetail()))
                .toList();
        return new CoordinatePutResponse(
                in.getRequest(),
                byNumber(FAILURES, in.getFailure(), CoordinatePutResponse.Failure.STORAGE),
                in.getReason(),
                in.getUnknown() ? Outcome.UNKNOWN : Outcome.NOT_APPLIED,
                in.getRequired(),
                in.getAcknowledged(),
                answers,
                dot(in.getDot()),
                in.getTimestamp());
    }

    private static ByteString dot(Dot dot) {
        return wrap(VersionSetCodec.encode(CausalContext.EMPTY.with(dot)));
    }

    private static Optional<Dot> dot(ByteString bytes) {
        return bytes.isEmpty() ? Optional.empty() : Optional.of(onlyDot(bytes));
    }

    private static Dot onlyDot(ByteString bytes) {
        CausalContext context = VersionSetCodec.decodeContext(bytes.toByteArray());
        List<Dot> dots = context.vector().isEmpty() ? context.detached() : context.vector();
        if (dots.size() != 1) {
            throw new IllegalArgumentException("a response with " + dots.size() + " dots; expected 1");
        }
        return dots.get(0);
    }

    static VersionSet set(ByteString bytes) {
        return bytes.isEmpty() ? VersionSet.EMPTY : VersionSetCodec.decode(ZeroCopyBytes.of(bytes));
    }

    static <E> E byNumber(List<E> values, int number, E defaultValue) {
        return number >= 0 && number < values.size() ? values.get(number) : defaultValue;
    }

    static ByteString wrap(byte[] bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    static ByteString wrap(Slice bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.array(), bytes.from(), bytes.length());
    }
}
