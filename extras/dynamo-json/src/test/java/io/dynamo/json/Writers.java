package io.dynamo.json;

import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.json.internal.mapping.RecordMapper;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Changes documents through record classes. Each change has a writer of its own, and is later than the one before. */
final class Writers {
    long millis = 1_800_000_000_000L;

    private final Random random = new Random(1);

    <R extends Record> Document change(Document stored, R initial, Consumer<R> change) {
        return update(stored, initial, Player.inPlace(change));
    }

    <R extends Record> Document update(Document stored, R initial, UnaryOperator<R> change) {
        return stamp(mapper(initial).update("k", change).apply(stored));
    }

    <R extends Record> Document put(Document stored, R initial, R record) {
        return stamp(mapper(initial).put("k", record).apply(Optional.of(stored)).orElseThrow());
    }

    /** Applies two changes concurrently. */
    <R extends Record> Document race(Document stored, R initial, Consumer<R> earlier, Consumer<R> later) {
        return merge(change(stored, initial, earlier), change(stored, initial, later));
    }

    <R extends Record> R read(Document stored, R initial) {
        return mapper(initial).read("k", stored);
    }

    Document stamp(Document changed) {
        millis += 1_000;
        return changed.stamp(new WriteId(millis, millis));
    }

    /** Merges siblings as a reader does. */
    static Document merge(Document... siblings) {
        return Document.resolve(List.of(siblings)).stream()
                .reduce(Document.RECONCILER::merge)
                .orElseThrow();
    }

    /** Returns a mapper whose clock stands still. */
    static <R extends Record> RecordMapper<R> mapperOf(R initial) {
        return new RecordMapper<>("s", initial, () -> 0, new Random(1)::nextLong, () -> Integer.MAX_VALUE);
    }

    private <R extends Record> RecordMapper<R> mapper(R initial) {
        return new RecordMapper<>("s", initial, () -> millis, random::nextLong, () -> Integer.MAX_VALUE);
    }
}
