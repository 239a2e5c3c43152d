package io.dynamo.core.codec;

import static io.dynamo.core.codec.Fields.byNumber;
import static io.dynamo.core.codec.Fields.decodeContext;
import static io.dynamo.core.codec.Fields.decodeSet;
import static io.dynamo.core.codec.Fields.map;
import static io.dynamo.core.codec.Fields.wrap;

import com.google.protobuf.ByteString;
import io.dynamo.api.Expiry;
import io.dynamo.api.Outcome;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.RequestOptions.Ticket;
import io.dynamo.api.WriteId;
import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.codec.proto.Wire.Envelope.MessageCase;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Lifetime;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.CandidatesResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.EndTurnRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.GroupChangesResponse;
import io.dynamo.core.wire.ReplicaProtocol.PollGroupRequest;
import io.dynamo.core.wire.ReplicaProtocol.PollKeyRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import io.dynamo.core.wire.ReplicaProtocol.ScanResponse;
import io.dynamo.core.wire.Sequencing;
import io.dynamo.internal.ForeignText;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Fate;
import io.dynamo.spi.internal.FieldQuery;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Converts the messages of gets, puts, scans and long polls to and from protobuf. Each entry of {@code ROWS} has a
 * message's envelope field, its class, its encoder, the getter of that field, and its decoder.
 */
final class ReplicaCodec {

    // In these five lists, the index of a constant is its number in the protocol: append, never reorder.
    private static final List<ReplicaAnswer.Status> STATUSES = List.of(
            ReplicaAnswer.Status.ACKNOWLEDGED,
            ReplicaAnswer.Status.HINTED,
            ReplicaAnswer.Status.VALUE,
            ReplicaAnswer.Status.TOMBSTONE,
            ReplicaAnswer.Status.NOT_FOUND,
            ReplicaAnswer.Status.FAILED,
            ReplicaAnswer.Status.UNREACHABLE,
            ReplicaAnswer.Status.NO_ANSWER);
    private static final List<ScanRequest.Detail> DETAILS = List.of(ScanRequest.Detail.values());
    private static final List<Rejection.Reason> REASONS = List.of(Rejection.Reason.values());
    private static final List<CoordinatePutResponse.Failure> FAILURES = List.of(CoordinatePutResponse.Failure.values());
    private static final List<Fate> FATES = List.of(Fate.STORED, Fate.NOT_APPLIED, Fate.UNKNOWN);

    private static final int HINT_TARGETS_MAX = 50;

    static final List<Row> ROWS = List.of(
            Row.of(
                    MessageCase.GET_REPLICA,
                    GetReplicaRequest.class,
                    (out, get) -> out.setGetReplica(encode(get)),
                    Wire.Envelope::getGetReplica,
                    ReplicaCodec::decode),
            Row.of(
                    MessageCase.GET_REPLICA_RESPONSE,
                    GetReplicaResponse.class,
                    (out, get) -> out.setGetReplicaResponse(Wire.GetReplicaResponse.newBuilder()
                            .setSet(wrap(get.set()))
                            .setMinted(dot(get.minted()))
                            .setIsKnown(get.isKnown())
                            .setIsInDoubt(get.isInDoubt())),
                    Wire.Envelope::getGetReplicaResponse,
                    in -> new GetReplicaResponse(
                            decodeSet(in.getSet()), dot(in.getMinted()), in.getIsKnown(), in.getIsInDoubt())),
            Row.of(
                    MessageCase.POLL_KEY,
                    PollKeyRequest.class,
                    (out, poll) -> out.setPollKey(Wire.PollKeyRequest.newBuilder()
                            .setStore(poll.store())
                            .setKey(wrap(poll.key()))
                            .setSeen(wrap(poll.seen()))),
                    Wire.Envelope::getPollKey,
                    in -> new PollKeyRequest(in.getStore(), in.getKey().toByteArray(), decodeContext(in.getSeen()))),
            Row.of(
                    MessageCase.POLL_GROUP,
                    PollGroupRequest.class,
                    (out, poll) -> out.setPollGroup(Wire.PollGroupRequest.newBuilder()
                            .setStore(poll.store())
                            .setPrefix(wrap(poll.key()))
                            .setCursor(poll.cursor())),
                    Wire.Envelope::getPollGroup,
                    in -> new PollGroupRequest(in.getStore(), in.getPrefix().toByteArray(), in.getCursor())),
            Row.of(
                    MessageCase.GROUP_CHANGES_RESPONSE,
                    GroupChangesResponse.class,
                    (out, page) -> out.setGroupChangesResponse(Wire.GroupChangesResponse.newBuilder()
                            .setCursor(page.cursor())
                            .setIsReset(page.isReset())
                            .addAllChanges(map(page.changes(), ReplicaCodec::encodeChange))),
                    Wire.Envelope::getGroupChangesResponse,
                    in -> new GroupChangesResponse(
                            in.getCursor(), in.getIsReset(), map(in.getChangesList(), ReplicaCodec::decodeChange))),
            Row.of(
                    MessageCase.PUT_REPLICA,
                    PutReplicaRequest.class,
                    (out, put) -> out.setPutReplica(Wire.PutReplicaRequest.newBuilder()
                            .setStore(put.store())
                            .setKey(wrap(put.key()))
                            .setSet(wrap(put.set()))
                            .setSync(put.sync())
                            .setTruncated(wrap(put.truncated()))
                            .addAllHintFor(put.hintFor())),
                    Wire.Envelope::getPutReplica,
                    in -> new PutReplicaRequest(
                            in.getStore(),
                            in.getKey().toByteArray(),
                            decodeSet(in.getSet()),
                            in.getSync(),
                            decodeContext(in.getTruncated()),
                            checkHintTargets(in.getHintForList()))),
            Row.of(
                    MessageCase.PUT_REPLICA_RESPONSE,
                    PutReplicaResponse.class,
                    (out, put) -> out.setPutReplicaResponse(
                            Wire.PutReplicaResponse.newBuilder().setIsHint(put.isHint())),
                    Wire.Envelope::getPutReplicaResponse,
                    in -> new PutReplicaResponse(in.getIsHint())),
            Row.of(
                    MessageCase.BATCH_REPLICA,
                    BatchReplicaRequest.class,
                    (out, batch) -> out.setBatchReplica(Wire.BatchReplicaRequest.newBuilder()
                            .setStore(batch.store())
                            .setIsWrite(batch.isWrite())
                            .setSync(batch.sync())
                            .addAllEntries(map(batch.entries(), ReplicaCodec::encodeEntry))),
                    Wire.Envelope::getBatchReplica,
                    in -> new BatchReplicaRequest(
                            in.getStore(),
                            in.getIsWrite(),
                            in.getSync(),
                            map(in.getEntriesList(), ReplicaCodec::decodeEntry))),
            Row.of(
                    MessageCase.BATCH_REPLICA_RESPONSE,
                    BatchReplicaResponse.class,
                    (out, batch) -> out.setBatchReplicaResponse(Wire.BatchReplicaResponse.newBuilder()
                            .addAllConfirmed(batch.confirmed())
                            .addAllSets(map(batch.sets(), set -> wrap(set)))),
                    Wire.Envelope::getBatchReplicaResponse,
                    in -> new BatchReplicaResponse(
                            in.getConfirmedList(), map(in.getSetsList(), set -> decodeSet(set)))),
            Row.of(
                    MessageCase.COORDINATE_PUT,
                    CoordinatePutRequest.class,
                    (out, put) -> out.setCoordinatePut(encode(put)),
                    Wire.Envelope::getCoordinatePut,
                    ReplicaCodec::decode),
            Row.of(
                    MessageCase.COORDINATE_PUT_RESPONSE,
                    CoordinatePutResponse.class,
                    (out, put) -> out.setCoordinatePutResponse(encodeResult(put)),
                    Wire.Envelope::getCoordinatePutResponse,
                    ReplicaCodec::decodeResult),
            Row.of(
                    MessageCase.COORDINATE_BATCH,
                    CoordinateBatchRequest.class,
                    (out, batch) -> out.setCoordinateBatch(Wire.CoordinateBatchRequest.newBuilder()
                            .addAllPuts(map(batch.puts(), put -> encode(put).build()))
                            .setForSingleCalls(!batch.isBulk())),
                    Wire.Envelope::getCoordinateBatch,
                    in -> new CoordinateBatchRequest(
                            map(in.getPutsList(), put -> decode(put)), !in.getForSingleCalls())),
            Row.of(
                    MessageCase.COORDINATE_BATCH_RESPONSE,
                    CoordinateBatchResponse.class,
                    (out, batch) -> out.setCoordinateBatchResponse(Wire.CoordinateBatchResponse.newBuilder()
                            .addAllFates(map(batch.fates(), FATES::indexOf))
                            .addAllResults(map(batch.results(), ReplicaCodec::encodeResult))),
                    Wire.Envelope::getCoordinateBatchResponse,
                    in -> new CoordinateBatchResponse(
                            map(in.getFatesList(), number -> byNumber(FATES, number, Fate.UNKNOWN)),
                            map(in.getResultsList(), ReplicaCodec::decodeResult))),
            Row.of(
                    MessageCase.END_TURN,
                    EndTurnRequest.class,
                    (out, end) -> out.setEndTurn(Wire.EndTurnRequest.newBuilder()
                            .setStore(end.store())
                            .setKey(wrap(end.key()))
                            .setCaller(end.caller())),
                    Wire.Envelope::getEndTurn,
                    in -> new EndTurnRequest(in.getStore(), in.getKey().toByteArray(), in.getCaller())),
            Row.of(
                    MessageCase.SCAN,
                    ScanRequest.class,
                    (out, scan) -> out.setScan(encode(scan)),
                    Wire.Envelope::getScan,
                    ReplicaCodec::decode),
            Row.of(
                    MessageCase.CANDIDATES,
                    CandidatesResponse.class,
                    (out, found) -> out.setCandidates(Wire.CandidatesResponse.newBuilder()
                            .addAllPositions(map(found.positions(), position -> wrap(position)))
                            .setMore(found.more())
                            .setLost(wrap(found.lost().toByteArray()))),
                    Wire.Envelope::getCandidates,
                    in -> new CandidatesResponse(
                            map(in.getPositionsList(), position -> position.toByteArray()),
                            in.getMore(),
                            BitSet.valueOf(in.getLost().toByteArray()))),
            Row.of(
                    MessageCase.SCAN_RESPONSE,
                    ScanResponse.class,
                    (out, scan) -> out.setScanResponse(Wire.ScanResponse.newBuilder()
                            .addAllEntries(map(scan.entries(), ReplicaCodec::encode))
                            .setMore(scan.more())),
                    Wire.Envelope::getScanResponse,
                    in -> new ScanResponse(map(in.getEntriesList(), ReplicaCodec::decode), in.getMore())),
            Row.of(
                    MessageCase.REJECTION,
                    Rejection.class,
                    (out, rejection) -> out.setRejection(Wire.Rejection.newBuilder()
                            .setReason(REASONS.indexOf(rejection.reason()))
                            .setDetail(rejection.detail())),
                    Wire.Envelope::getRejection,
                    in -> new Rejection(
                            byNumber(REASONS, in.getReason(), Rejection.Reason.OTHER),
                            ForeignText.sanitize(in.getDetail()))));

    private ReplicaCodec() {}

    private static Wire.GroupChangesResponse.Change encodeChange(GroupChangesResponse.Change change) {
        return Wire.GroupChangesResponse.Change.newBuilder()
                .setKey(change.key())
                .setContext(wrap(change.context()))
                .setTimestamp(change.timestamp())
                .build();
    }

    private static GroupChangesResponse.Change decodeChange(Wire.GroupChangesResponse.Change in) {
        return new GroupChangesResponse.Change(in.getKey(), decodeContext(in.getContext()), in.getTimestamp());
    }

    private static Wire.GetReplicaRequest.Builder encode(GetReplicaRequest get) {
        Wire.GetReplicaRequest.Builder out = Wire.GetReplicaRequest.newBuilder()
                .setStore(get.store())
                .setKey(wrap(get.key()))
                .setIsForMajority(get.isForMajority())
                .setIsTakeover(get.isTakeover());
        get.retried()
                .ifPresent(
                        id -> out.setIsRetry(true).setIdMillis(id.epochMillis()).setIdRandom(id.random()));
        get.known().ifPresent(digest -> out.setKnown(wrap(digest)));
        return out;
    }

    private static GetReplicaRequest decode(Wire.GetReplicaRequest in) {
        return new GetReplicaRequest(
                in.getStore(),
                in.getKey().toByteArray(),
                in.getIsRetry() ? Optional.of(new WriteId(in.getIdMillis(), in.getIdRandom())) : Optional.empty(),
                in.getKnown().isEmpty() ? Optional.empty() : Optional.of(Fields.decodeDigest(in.getKnown())),
                in.getIsForMajority(),
                in.getIsTakeover());
    }

    private static Wire.CoordinatePutRequest.Builder encode(CoordinatePutRequest put) {
        WriteCommand write = put.write();
        Wire.CoordinatePutRequest.Builder out = Wire.CoordinatePutRequest.newBuilder()
                .setStore(put.store())
                .setKey(wrap(put.key()))
                .setSeen(wrap(write.seen()))
                .setBlind(write.blind())
                .setRestored(write.restored())
                .setSinceMillis(write.sinceMillis())
                .setSeenTimestamp(write.seenTimestamp())
                .setIdMillis(write.id().epochMillis())
                .setIdRandom(write.id().random())
                .setReadFirst(write.attempt() == Attempt.RETRY_ELSEWHERE)
                .setFirst(!write.isRetry())
                .setW(put.quorum().w())
                .setPw(put.quorum().pw())
                .setDurable(put.quorum().durable())
                .setAwaitsAll(put.quorum().awaitsAll())
                .setExpiresAfterMillis(write.expiry().afterMillis())
                .setExpiresAtMillis(write.expiry().atMillis())
                .setLifetime(wrap(write.lifetime().encoded()))
                .setPrecedence(write.precedence())
                .setUnresponsive(put.sequencing().unresponsive());
        put.sequencing()
                .ticket()
                .ifPresent(ticket -> out.setTicket(Wire.Ticket.newBuilder()
                        .setCaller(ticket.caller())
                        .setWaitedNanos(ticket.waitedNanos())
                        .setHoldNanos(ticket.holdNanos())));
        // A delete has no value, so that field carries the emptied CRDT that its tombstone keeps, if there is one.
        byte[] value = write.value() == null ? write.tombstoneMetadata() : write.value();
        return (value == null ? out : out.setValue(wrap(value))).setTombstone(write.value() == null);
    }

    private static CoordinatePutRequest decode(Wire.CoordinatePutRequest in) {
        WriteCommand write = new WriteCommand(
                new WriteId(in.getIdMillis(), in.getIdRandom()),
                decodeContext(in.getSeen()),
                in.getBlind(),
                in.getSeenTimestamp(),
                in.getTombstone() ? null : in.getValue().toByteArray(),
                new Expiry(in.getExpiresAfterMillis(), in.getExpiresAtMillis()),
                in.getReadFirst() ? Attempt.RETRY_ELSEWHERE : in.getFirst() ? Attempt.FIRST : Attempt.RETRY,
                in.getRestored(),
                in.getSinceMillis(),
                in.getTombstone() && !in.getValue().isEmpty() ? in.getValue().toByteArray() : null,
                Lifetime.decode(in.getLifetime().toByteArray()),
                in.getPrecedence());
        return new CoordinatePutRequest(
                in.getStore(),
                in.getKey().toByteArray(),
                write,
                new CoordinatePutRequest.Acks(in.getW(), in.getPw(), in.getDurable(), in.getAwaitsAll()),
                new Sequencing(
                        in.hasTicket() ? Optional.of(decode(in.getTicket())) : Optional.empty(), in.getUnresponsive()));
    }

    private static Ticket decode(Wire.Ticket in) {
        return new Ticket(in.getCaller(), in.getWaitedNanos(), in.getHoldNanos());
    }

    private static Wire.Answer encode(ReplicaAnswer answer) {
        return Wire.Answer.newBuilder()
                .setNode(answer.node())
                .setStatus(STATUSES.indexOf(answer.status()))
                .setElapsedNanos(answer.elapsed().toNanos())
                .setDetail(answer.detail())
                .build();
    }

    private static ReplicaAnswer decode(Wire.Answer in) {
        return new ReplicaAnswer(
                in.getNode(),
                byNumber(STATUSES, in.getStatus(), ReplicaAnswer.Status.FAILED),
                Duration.ofNanos(in.getElapsedNanos()),
                in.getDetail());
    }

    private static Wire.ScanRequest.Builder encode(ScanRequest scan) {
        Wire.ScanRequest.Builder out = Wire.ScanRequest.newBuilder()
                .setStore(scan.store())
                .setPartition(scan.partition())
                .setAfter(wrap(scan.after()))
                .setPrefix(wrap(scan.prefix()))
                .setShareBytes(scan.shareBytes())
                .setRecordsMax(scan.recordsMax())
                .setDetail(DETAILS.indexOf(scan.detail()));
        scan.query()
                .ifPresent(query -> out.setQuery(Wire.FieldQuery.newBuilder()
                        .setField(query.field())
                        .setJson(query.json())
                        .setIncludesAbsent(query.includesAbsent())));
        return out;
    }

    private static ScanRequest decode(Wire.ScanRequest in) {
        Wire.FieldQuery query = in.getQuery();
        return new ScanRequest(
                in.getStore(),
                in.getPartition(),
                in.getPrefix().toByteArray(),
                in.getAfter().toByteArray(),
                byNumber(DETAILS, in.getDetail(), ScanRequest.Detail.VALUES),
                in.getShareBytes(),
                in.getRecordsMax(),
                in.hasQuery()
                        ? Optional.of(new FieldQuery(query.getField(), query.getJson(), query.getIncludesAbsent()))
                        : Optional.empty());
    }

    private static Wire.KeyEntry encode(ScanResponse.Entry entry) {
        return Wire.KeyEntry.newBuilder()
                .setKey(wrap(entry.key()))
                .setSet(optionalSet(entry.set()))
                .build();
    }

    private static ScanResponse.Entry decode(Wire.KeyEntry in) {
        return new ScanResponse.Entry(in.getKey().toByteArray(), optionalSet(in.getSet()));
    }

    private static ByteString optionalSet(Optional<VersionSet> set) {
        return set.map(present -> wrap(present)).orElse(ByteString.EMPTY);
    }

    private static Optional<VersionSet> optionalSet(ByteString in) {
        return in.isEmpty() ? Optional.empty() : Optional.of(decodeSet(in));
    }

    private static List<String> checkHintTargets(List<String> hintFor) {
        if (hintFor.size() > HINT_TARGETS_MAX) {
            throw new IllegalArgumentException(
                    "a hint for " + hintFor.size() + " nodes; at most " + HINT_TARGETS_MAX + " allowed");
        }
        return List.copyOf(hintFor);
    }

    /** Encodes a {@link Dot} as a causal context that contains only this dot. */
    private static ByteString dot(Optional<Dot> dot) {
        return dot.map(one -> wrap(CausalContext.EMPTY.with(one))).orElse(ByteString.EMPTY);
    }

    private static Optional<Dot> dot(ByteString bytes) {
        if (bytes.isEmpty()) {
            return Optional.empty();
        }
        CausalContext context = decodeContext(bytes);
        // A context keeps a dot in its vector if it also has all earlier dots of that writer, and else as detached.
        List<Dot> dots = context.vector().isEmpty() ? context.detached() : context.vector();
        if (dots.size() != 1) {
            throw new IllegalArgumentException("a response with " + dots.size() + " dots; expected 1");
        }
        return Optional.of(dots.get(0));
    }

    private static Wire.CoordinatePutResponse encodeResult(CoordinatePutResponse put) {
        return Wire.CoordinatePutResponse.newBuilder()
                .setFailure(FAILURES.indexOf(put.failure()))
                .setReason(put.reason())
                .setUnknown(put.outcome() == Outcome.UNKNOWN)
                .setRequired(put.required())
                .setAcknowledged(put.acknowledged())
                .addAllAnswers(map(put.answers(), ReplicaCodec::encode))
                .setDot(dot(put.dot()))
                .setTimestamp(put.timestamp())
                .setCurrent(optionalSet(put.current()))
                .build();
    }

    private static CoordinatePutResponse decodeResult(Wire.CoordinatePutResponse in) {
        return new CoordinatePutResponse(
                byNumber(FAILURES, in.getFailure(), CoordinatePutResponse.Failure.STORAGE),
                in.getReason(),
                in.getUnknown() ? Outcome.UNKNOWN : Outcome.NOT_APPLIED,
                in.getRequired(),
                in.getAcknowledged(),
                map(in.getAnswersList(), ReplicaCodec::decode),
                dot(in.getDot()),
                in.getTimestamp(),
                optionalSet(in.getCurrent()));
    }

    private static Wire.BatchReplicaRequest.Entry encodeEntry(BatchReplicaRequest.Entry entry) {
        return Wire.BatchReplicaRequest.Entry.newBuilder()
                .setKey(wrap(entry.key()))
                .setSet(wrap(entry.set()))
                .setTruncated(wrap(entry.truncated()))
                .setWantsSet(entry.wantsSet())
                .build();
    }

    private static BatchReplicaRequest.Entry decodeEntry(Wire.BatchReplicaRequest.Entry in) {
        return new BatchReplicaRequest.Entry(
                in.getKey().toByteArray(), decodeSet(in.getSet()), decodeContext(in.getTruncated()), in.getWantsSet());
    }
}
