package io.dynamo.backup;

import io.dynamo.api.Dynamo;
import io.dynamo.api.document.Document;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.json.internal.mapping.RecordMapper;
import java.util.function.UnaryOperator;

/** Makes updates that merge with concurrent writes, as they do during a fault, instead of running again. */
final class WithoutTurn {

    private WithoutTurn() {}

    static TypedStore<Document> documents(Dynamo node, String store) {
        return TypedStore.of(node.store(store, Document.CODEC, Document.RECONCILER))
                .forCounters();
    }

    static <R extends Record> void update(Dynamo node, String store, String key, R initial, UnaryOperator<R> change) {
        TypedStore<Document> documents = documents(node, store);
        var mapper = new RecordMapper<>(
                store, initial, documents::clusterMillis, documents::random, documents::valueBytesMax);
        documents.update(key, mapper.update(key, change)::applyOrCreate);
    }
}
