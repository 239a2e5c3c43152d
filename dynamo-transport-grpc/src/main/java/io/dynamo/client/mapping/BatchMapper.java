package io.dynamo.client.mapping;

import io.dynamo.client.proto.BatchResponse;
import io.dynamo.spi.internal.ByteStore.Fate;
import io.dynamo.spi.internal.ByteStore.Head;
import io.dynamo.spi.internal.SealingContext;
import java.util.Optional;

/**
 * Converts the per-key results of batches between the API and protobuf. A {@link Head} is the context of a key, with
 * its values if requested; it is absent if the key must be read separately. A {@link Fate} is the outcome of a write.
 */
public final class BatchMapper {
    private BatchMapper() {}

    public static BatchResponse.Head head(Optional<Head> read) {
        BatchResponse.Head.Builder out = BatchResponse.Head.newBuilder();
        if (read.isPresent() && read.get().read() != null) {
            return out.setRead(ApiMapper.siblings(read.get().read(), /* ring= */ 0))
                    .build();
        }
        read.ifPresent(head -> out.setContext(ApiMapper.token(head.context()))
                .setHasRecord(head.hasRecord())
                .setLowWatermarkMillis(head.lowWatermarkMillis()));
        return out.build();
    }

    public static Optional<Head> head(BatchResponse.Head in) {
        if (in.hasRead()) {
            var read = ApiMapper.siblings(in.getRead());
            return Optional.of(new Head(read.context(), /* hasRecord= */ true, read.lowWatermarkMillis(), read));
        }
        return in.getContext().isEmpty()
                ? Optional.empty()
                : Optional.of(new Head(
                        SealingContext.of(in.getContext().toByteArray()),
                        in.getHasRecord(),
                        in.getLowWatermarkMillis(),
                        /* read= */ null));
    }

    public static BatchResponse.Fate fate(Fate fate) {
        return BatchResponse.Fate.valueOf(fate.name());
    }

    public static Fate fate(BatchResponse.Fate in) {
        return in == BatchResponse.Fate.UNRECOGNIZED ? Fate.UNKNOWN : Fate.valueOf(in.name());
    }
}
