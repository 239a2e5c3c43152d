package io.dynamo.client.mapping;

import io.dynamo.api.WriteResult;
import io.dynamo.client.proto.BatchResponse;
import io.dynamo.spi.internal.ByteStore.Fate;
import io.dynamo.spi.internal.ByteStore.Head;
import io.dynamo.spi.internal.ByteStore.Written;
import io.dynamo.spi.internal.SealingContext;
import java.util.ArrayList;
import java.util.List;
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

    /** Adds the fates of writes. It adds their results only if no stored write lacks one. */
    public static BatchResponse.Builder addWritten(BatchResponse.Builder out, List<Written<WriteResult>> written) {
        boolean hasResults = written.stream().allMatch(each -> each.fate() != Fate.STORED || each.result() != null);
        for (Written<WriteResult> each : written) {
            out.addFates(
                    switch (each.fate()) {
                        case STORED -> BatchResponse.Fate.STORED;
                        case NOT_APPLIED -> BatchResponse.Fate.NOT_APPLIED;
                        case UNKNOWN -> BatchResponse.Fate.UNKNOWN;
                    });
            if (hasResults && each.result() != null) {
                out.addResults(ApiMapper.result(each.result(), /* ring= */ 0));
            }
        }
        return out;
    }

    public static List<Written<WriteResult>> written(BatchResponse in) {
        List<Fate> fates = new ArrayList<>(in.getFatesCount());
        for (BatchResponse.Fate fate : in.getFatesList()) {
            fates.add(
                    switch (fate) {
                        case STORED -> Fate.STORED;
                        case NOT_APPLIED -> Fate.NOT_APPLIED;
                        case UNKNOWN, UNRECOGNIZED -> Fate.UNKNOWN;
                    });
        }
        return Written.join(fates, in.getResultsList(), ApiMapper::result);
    }
}
