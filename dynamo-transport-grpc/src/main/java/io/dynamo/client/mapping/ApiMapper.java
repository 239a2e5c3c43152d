package io.dynamo.client.mapping;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.dynamo.api.Context;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Trace;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteResult;
import io.dynamo.client.proto.GetResponse;
import io.dynamo.client.proto.Refusal;
import io.dynamo.client.proto.ScanResponse;
import io.dynamo.client.proto.Seen;
import io.dynamo.client.proto.Value;
import io.dynamo.client.proto.WriteIdentity;
import io.dynamo.client.proto.WriteResponse;
import io.dynamo.internal.admin.TraceMapper;
import io.dynamo.spi.internal.ByteStore.Page;
import io.dynamo.spi.internal.ByteStore.Scanned;
import io.dynamo.spi.internal.ByteStore.Sibling;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.SealingContext;
import io.dynamo.spi.internal.TurnRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts contexts, write ids and results between the API and protobuf. Overloads of one name convert in opposite
 * directions. A {@code ring} parameter is the digest of the node's ring, by which a client detects that its own is old.
 */
public final class ApiMapper {

    private ApiMapper() {}

    /** Encodes the versions that a write replaces. A write without a context must be marked as blind explicitly. */
    public static Seen seen(Context context) {
        return context.isNone()
                ? Seen.newBuilder().setBlind(true).build()
                : Seen.newBuilder().setContext(token(context)).build();
    }

    static ByteString token(Context context) {
        return UnsafeByteOperations.unsafeWrap(SealingContext.tokenOf(context));
    }

    public static Context context(Seen seen) {
        switch (seen.getWhatCase()) {
            case CONTEXT -> {
                if (!seen.getContext().isEmpty()) {
                    return SealingContext.of(seen.getContext().toByteArray());
                }
            }
            case BLIND -> {
                if (seen.getBlind()) {
                    return Context.none();
                }
            }
            default -> {}
        }
        throw new IllegalArgumentException(
                "seen is not set; allowed: the context of a read of this key, or blind = true for a blind write");
    }

    public static io.dynamo.proto.WriteId writeId(WriteId id) {
        return io.dynamo.proto.WriteId.newBuilder()
                .setEpochMillis(id.epochMillis())
                .setRandom(id.random())
                .build();
    }

    public static WriteId writeId(io.dynamo.proto.WriteId id) {
        return new WriteId(id.getEpochMillis(), id.getRandom());
    }

    public static WriteIdentity identity(WriteId id, boolean isRetry) {
        return WriteIdentity.newBuilder().setId(writeId(id)).setIsRetry(isRetry).build();
    }

    /** Returns the id and retry flag of a write. If the client sent no id, {@code newId} creates one. */
    public static RequestOptions.Id idOrNew(WriteIdentity identity, Supplier<WriteId> newId) {
        if (identity.hasId()) {
            return new RequestOptions.Id(writeId(identity.getId()), identity.getIsRetry());
        }
        if (identity.getIsRetry()) {
            throw new IllegalArgumentException(
                    "name.is_retry = true without name.id; allowed: the id of the first try");
        }
        return new RequestOptions.Id(newId.get(), /* isRetry= */ false);
    }

    public static WriteResponse result(WriteResult result, long ring) {
        WriteResponse.Builder response = WriteResponse.newBuilder()
                .setContext(token(result.context()))
                .setSealingKey(
                        result.context() instanceof SealingContext sealing
                                ? UnsafeByteOperations.unsafeWrap(sealing.sealingKey())
                                : ByteString.EMPTY)
                .setId(writeId(result.id()))
                .setCoordinator(result.coordinator())
                .addAllAcknowledged(result.acknowledged())
                .addAllHinted(result.hinted())
                .setRing(ring);
        if (!result.trace().equals(Trace.EMPTY)) {
            response.setTrace(TraceMapper.toProto(result.trace()));
        }
        return response.build();
    }

    public static WriteResponse refusal(TurnRefusal refusal, long ring) {
        Refusal.Builder answer = Refusal.newBuilder();
        refusal.current().ifPresent(read -> answer.setCurrent(siblings(read, ring)));
        return WriteResponse.newBuilder().setRefusal(answer).setRing(ring).build();
    }

    /** Returns the result of a write, or throws its {@link TurnRefusal}. */
    public static WriteResult result(WriteResponse response) {
        if (response.hasRefusal()) {
            Refusal refusal = response.getRefusal();
            throw new TurnRefusal(
                    refusal.hasCurrent() ? Optional.of(siblings(refusal.getCurrent())) : Optional.empty());
        }
        return new WriteResult(
                SealingContext.of(
                        response.getContext().toByteArray(),
                        response.getSealingKey().toByteArray()),
                writeId(response.getId()),
                response.getCoordinator(),
                response.getAcknowledgedList(),
                response.getHintedList(),
                TraceMapper.fromProto(response.getTrace()));
    }

    public static GetResponse siblings(Siblings read, long ring) {
        GetResponse.Builder response = GetResponse.newBuilder()
                .setContext(token(read.context()))
                .setConverged(read.isConverged())
                .setMayMissDelete(read.mayMissDelete())
                .setLowWatermarkMillis(read.lowWatermarkMillis())
                .setSessionExpired(read.sessionExpired())
                .addAllAnswered(read.answered())
                .setRing(ring);
        if (!read.trace().equals(Trace.EMPTY)) {
            response.setTrace(TraceMapper.toProto(read.trace()));
        }
        if (read.context() instanceof SealingContext sealing) {
            response.setSealingKey(UnsafeByteOperations.unsafeWrap(sealing.sealingKey()));
        }
        read.tombstoneMetadata().forEach(metadata -> response.addTombstoneMetadata(tombstoneMetadata(metadata)));
        for (Sibling sibling : read.values()) {
            response.addValues(Value.newBuilder()
                    .setData(UnsafeByteOperations.unsafeWrap(sibling.bytes()))
                    .setExpiresAtMillis(sibling.expiresAtMillis()));
        }
        return response.build();
    }

    public static Siblings siblings(GetResponse response) {
        List<Sibling> values = new ArrayList<>(response.getValuesCount());
        for (Value value : response.getValuesList()) {
            values.add(new Sibling(value.getData().asReadOnlyByteBuffer(), value.getExpiresAtMillis()));
        }
        List<byte[]> tombstones = new ArrayList<>(response.getTombstoneMetadataCount());
        response.getTombstoneMetadataList().forEach(metadata -> tombstones.add(metadata.toByteArray()));
        return new Siblings(
                values,
                SealingContext.of(
                        response.getContext().toByteArray(),
                        response.getSealingKey().toByteArray()),
                response.getConverged(),
                response.getMayMissDelete(),
                response.getSessionExpired(),
                response.getAnsweredList(),
                TraceMapper.fromProto(response.getTrace()),
                response.getLowWatermarkMillis(),
                tombstones);
    }

    /** Encodes the CRDT state that a delete keeps in its tombstone. Empty bytes stand for none. */
    public static ByteString tombstoneMetadata(byte @Nullable [] tombstoneMetadata) {
        return tombstoneMetadata == null ? ByteString.EMPTY : UnsafeByteOperations.unsafeWrap(tombstoneMetadata);
    }

    public static byte @Nullable [] tombstoneMetadata(ByteString tombstoneMetadata) {
        return tombstoneMetadata.isEmpty() ? null : tombstoneMetadata.toByteArray();
    }

    public static ScanResponse page(Page<Scanned> page, long ring) {
        ScanResponse.Builder response = ScanResponse.newBuilder()
                .setNextPage(ByteString.copyFrom(page.next()))
                .setRing(ring);
        // The page carries the ring digest once, so its entries have 0.
        page.items()
                .forEach(entry ->
                        response.addEntriesBuilder().setKey(entry.key()).setRead(siblings(entry.read(), 0)));
        return response.build();
    }

    public static Page<Scanned> page(ScanResponse response) {
        return new Page<>(
                response.getEntriesList().stream()
                        .map(entry -> new Scanned(entry.getKey(), siblings(entry.getRead())))
                        .toList(),
                response.getNextPage().toByteArray());
    }
}
