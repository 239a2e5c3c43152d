package io.dynamo.client.mapping;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.dynamo.api.Context;
import io.dynamo.api.Expiry;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.WriteId;
import io.dynamo.client.proto.ReadBatchResponse;
import io.dynamo.client.proto.WriteBatchRequest;
import io.dynamo.client.proto.WriteBatchResponse;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.spi.ByteStore.Attempt;
import io.dynamo.spi.ByteStore.Fate;
import io.dynamo.spi.ByteStore.Head;
import io.dynamo.spi.ByteStore.Put;
import io.dynamo.spi.ByteStore.Write;
import java.util.Objects;
import java.util.Optional;

/** Converts the entries of batches between the API and protobuf. */
public final class BatchMapper {
    private BatchMapper() {}

    public static ReadBatchResponse.Head head(Optional<Head> read) {
        ReadBatchResponse.Head.Builder out = ReadBatchResponse.Head.newBuilder();
        read.ifPresent(head -> out.setContext(ByteString.copyFrom(head.context().toBytes()))
                .setHasRecord(head.hasRecord())
                .setFloorMillis(head.floorMillis()));
        return out.build();
    }

    public static Optional<Head> head(ReadBatchResponse.Head in) {
        return in.getContext().isEmpty()
                ? Optional.empty()
                : Optional.of(new Head(
                        Context.ofBytes(in.getContext().toByteArray()), in.getHasRecord(), in.getFloorMillis()));
    }

    public static WriteBatchRequest.Put put(Put put) {
        Write write = put.write();
        return WriteBatchRequest.Put.newBuilder()
                .setKey(put.key())
                .setValue(UnsafeByteOperations.unsafeWrap(Objects.requireNonNull(write.value())))
                .setSeen(ApiMapper.seen(write.seen()))
                .setId(ApiMapper.writeId(write.id()))
                .setOptions(OptionMapper.write(RequestOptions.NONE, write.expiry()).toBuilder()
                        .setSinceMillis(write.sinceMillis()))
                .build();
    }

    public static Put put(WriteBatchRequest.Put in) {
        Expiry expiry = options(in.getOptions()).expiry();
        Context seen = ApiMapper.context(in.getSeen());
        WriteId id = ApiMapper.writeId(in.getId());
        long sinceMillis = in.getOptions().getSinceMillis();
        return new Put(
                in.getKey(),
                new Write(in.getValue().toByteArray(), seen, expiry, id, Attempt.FIRST, sinceMillis, null));
    }

    public static RequestOptions options(WriteOptions in) {
        return OptionMapper.fill(new RequestOptions.Builder(Verb.PUT_ALL), in).build();
    }

    public static WriteBatchResponse.Fate fate(Fate fate) {
        return WriteBatchResponse.Fate.valueOf(fate.name());
    }

    public static Fate fate(WriteBatchResponse.Fate in) {
        return in == WriteBatchResponse.Fate.UNRECOGNIZED ? Fate.UNKNOWN : Fate.valueOf(in.name());
    }
}
