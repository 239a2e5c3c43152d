package io.dynamo.internal.update;

import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.WriteResult;
import io.dynamo.internal.operation.DocumentContext;
import io.dynamo.internal.operation.Step;
import io.dynamo.spi.internal.ByteStore.Siblings;

/** Reads a key, and deletes what it has found. The delete of a record takes turns with the updates of its key. */
final class DeleteByKey extends SequencedOperation<WriteResult> {

    private final StoreWriter<?> writer;

    DeleteByKey(StoreWriter<?> writer, String key, RequestOptions options, boolean isSequenced) {
        super(writer, Verb.REMOVE, key, options, isSequenced);
        this.writer = writer;
    }

    Step<WriteResult> firstStep() {
        return inTurn(() -> readBeforeWriting(this::get, timeForRequest(), this::onRead, failure -> {
            throw failure;
        }));
    }

    private Step<WriteResult> onRead(Siblings read) {
        beginRun();
        return runAgain(read);
    }

    @Override
    Step<WriteResult> runAgain(Siblings current) {
        return writer.sendDelete(this, DocumentContext.of(current), timeForRequest());
    }
}
