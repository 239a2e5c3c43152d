package io.dynamo.json;

import static io.dynamo.json.FieldType.MISSING;

import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.json.RecordClasses.Compiled;
import io.dynamo.json.internal.mapping.RecordMapper;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/** Generates the calls of {@link Records} for one class, and runs them on documents as a store would. */
final class RecordCalls {
    final JsonNode initial;
    long millis = 1_800_000_000_000L;

    private final Compiled compiled;
    private final SplittableRandom random = new SplittableRandom(1);
    private final RecordMapper<Record> writer;
    // Has another initial record, so that a field which is not stored shows a value that no call wrote.
    private final RecordMapper<Record> reader;

    enum Kind {
        UPDATE,
        UPDATE_IF_PRESENT,
        PUT,
        DELETE
    }

    /**
     * One call.
     *
     * @param state the record that a put stores
     */
    record Call(Kind kind, Change change, JsonNode initial, JsonNode state) {
        Set<Anomaly> anomalies() {
            Set<Anomaly> all = EnumSet.noneOf(Anomaly.class);
            Optional.ofNullable(change.anomaly()).ifPresent(all::add);
            if (kind == Kind.PUT) {
                all.add(Anomaly.PUT_IS_A_DIFFERENCE);
                all.remove(Anomaly.SUM_IS_A_DIFFERENCE);
            } else {
                all.remove(Anomaly.PUT_IS_A_DIFFERENCE);
            }
            return all;
        }

        /** Applies the call to a record as JSON, where a missing node stands for an absent key. */
        JsonNode model(JsonNode old, Set<Anomaly> allowed) {
            List<Anomaly> applying =
                    anomalies().stream().filter(allowed::contains).toList();
            if (kind == Kind.DELETE || (kind == Kind.UPDATE_IF_PRESENT && old.isMissingNode())) {
                return MISSING;
            }
            if (kind == Kind.PUT && applying.isEmpty()) {
                return state;
            }
            return (applying.contains(change.anomaly()) ? change.storedAs() : change.function())
                    .apply(old.isMissingNode() ? initial : old);
        }

        @Override
        public String toString() {
            return kind + " " + change.name();
        }
    }

    RecordCalls(Compiled compiled) {
        this.compiled = compiled;
        this.initial = compiled.type().empty(0);
        this.writer = new RecordMapper<>(
                "s", compiled.fromJson(initial), () -> millis, random::nextLong, () -> Integer.MAX_VALUE);
        this.reader = new RecordMapper<>(
                "s", compiled.fromJson(compiled.type().empty(999)), () -> 0, () -> 0, () -> Integer.MAX_VALUE);
    }

    /** Returns a delete, and each change of a record as each other kind of call. */
    List<Call> all(JsonNode record, int fresh) {
        JsonNode old = record.isMissingNode() ? initial : record;
        List<Call> all = new ArrayList<>(List.of(new Call(Kind.DELETE, new Change("", same -> same), initial, old)));
        for (Change change : compiled.type().changes(old, fresh)) {
            JsonNode state = change.function().apply(old);
            // The two kinds of update store the same for a record that exists, so they take turns.
            Kind update = record.isMissingNode() || random.nextBoolean() ? Kind.UPDATE : Kind.UPDATE_IF_PRESENT;
            all.add(new Call(update, change, initial, state));
            all.add(new Call(Kind.PUT, change, initial, state));
        }
        if (record.isMissingNode()) {
            all.add(new Call(Kind.UPDATE_IF_PRESENT, all.get(1).change(), initial, old));
        }
        return all;
    }

    /** Returns a document that holds a record. */
    Document store(JsonNode record) {
        Change change = new Change("", old -> record);
        return record.isMissingNode()
                ? Document.EMPTY
                : run(new Call(Kind.UPDATE, change, initial, record), Document.EMPTY);
    }

    /** Runs a call with a writer of its own, later than the call before. */
    Document run(Call call, Document stored) {
        return change(call, stored).stamp(nextId());
    }

    WriteId nextId() {
        return new WriteId(millis, random.nextLong());
    }

    /** Returns the document with the call's changes pending. */
    Document change(Call call, Document stored) {
        millis += 1_000;
        UnaryOperator<Record> function =
                old -> compiled.fromJson(call.change.function().apply(RecordClasses.toJson(old)));
        return switch (call.kind) {
            case UPDATE -> writer.update("k", function).apply(stored);
            case UPDATE_IF_PRESENT ->
                stored.exists() ? writer.update("k", function).apply(stored) : stored;
            case PUT ->
                writer.put("k", compiled.fromJson(call.state))
                        .apply(Optional.of(stored))
                        .orElseThrow();
            case DELETE -> stored.clear();
        };
    }

    JsonNode read(Document stored) {
        return stored.exists() ? RecordClasses.toJson(reader.read("k", stored)) : MISSING;
    }

    @Override
    public String toString() {
        return compiled.toString();
    }
}
