package io.dynamo.json;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import java.util.function.UnaryOperator;

/** Stores the edit of a record beside other calls, as a network partition would. Updates alone would take turns. */
final class LateEdit {
    private static final String DRAFTS = "drafts";

    private LateEdit() {}

    /** Edits a copy of the record, runs the other calls, and then stores the edit with the context of the original. */
    static <R extends Record> void beside(
            Runnable others, Dynamo node, String store, String key, R initial, UnaryOperator<R> edit) {
        Store<byte[]> records = node.store(store, Codec.bytes(), Reconciler.siblings());
        Store<byte[]> drafts = node.store(DRAFTS, Codec.bytes(), Reconciler.siblings());
        ReadResult<byte[]> original = records.get(key);
        drafts.put(key, original.value().orElseThrow());
        Records.open(node, DRAFTS, initial).update(key, edit);

        others.run();
        records.put(key, drafts.get(key).value().orElseThrow(), original.context());
    }
}
