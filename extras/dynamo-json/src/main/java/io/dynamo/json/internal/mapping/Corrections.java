package io.dynamo.json.internal.mapping;

import io.dynamo.api.DynamoException;
import io.dynamo.api.document.Document;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.jackson.Members;
import io.dynamo.json.internal.jackson.Refusals;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Writes a record with the full check: it reads the write back, and corrects the document until it is read as
 * {@code after}.
 *
 * <p>{@code before} has been normalized by constructors, but the difference is applied to the raw stored fields.
 * Suppose that -3 is stored, the constructor clamps it to 0, and the caller adds 5: the result is 2 instead of 5. A
 * <em>correction</em> prevents this by first storing fields as the caller has seen them. It can conflict with
 * concurrent changes, so it is kept small. These steps are tried until the result is read back correctly:
 *
 * <ol>
 *   <li>Write only the difference between {@code before} and {@code after}. This is usually enough.
 *   <li>Correct the fields that came out wrong, and write the difference again.
 *   <li>Correct all fields, because a constructor may relate several, and write the remaining difference.
 * </ol>
 */
record Corrections<R extends Record>(RecordJson<R> json, Shape.Fields shape, RecordReader<R> reader) {

    /** Throws if no correction helps. */
    Written<R> write(String key, Edit edit, JsonNode before, JsonNode after) {
        try {
            return writeWithCorrections(key, edit, before, after);
        } catch (JacksonException e) {
            throw json.unstorable(key, e);
        }
    }

    private Written<R> writeWithCorrections(String key, Edit edit, JsonNode before, JsonNode after) {
        Written<R> plain = tryWrite(key, edit, before, after);
        JsonNode read = toTree(plain);
        if (plain != null && (read.equals(after) || shape.isSame(read, after))) {
            return plain;
        }
        // Step 2. Normalize the new state first: a collection changed in place has bypassed the constructor.
        JsonNode wanted = json.normalize(key, after);
        Written<R> corrected = tryWrite(key, corrected(edit, shape.differing(read, wanted), before), before, wanted);
        if (corrected != null && shape.isSame(toTree(corrected), wanted)) {
            return corrected;
        }
        // Step 3. Write "after", since its normalized form may not be storable (two ids may have become equal).
        Edit repair = corrected(edit, shape, before);
        repair.isRepair = true;
        Written<R> exact = writeDifference(key, repair, storedFields(repair), after);
        Shape.Fields wrong = shape.differing(toTree(exact), wanted);
        // Accept a mismatch if the constructor gives another record each time, for example by reading a clock.
        if (wrong.fields().isEmpty() || !shape.isSame(json.normalize(key, after), wanted)) {
            return exact;
        }
        throw new IllegalArgumentException("nothing is stored, because the field '"
                + wrong.fields().get(0).name() + "' of " + json.store() + "/" + DynamoException.escape(key)
                + " would be read with another value."
                + " If it is a map of sums, its constructor must treat a missing entry as 0");
    }

    /** Returns a new edit whose document already stores the given fields with their values in {@code seen}. */
    private Edit corrected(Edit edit, Shape.Fields fields, JsonNode seen) {
        Edit correction = edit.newCorrection();
        fields.write(correction, edit.root(), storedFields(edit), seen);
        return edit.restartOn(correction.changed);
    }

    JsonNode storedFields(Edit edit) {
        return StoredForm.parse(reader.render(edit.root()));
    }

    /** Returns null if a constructor rejects the result, which may be due to fields that need a correction. */
    private @Nullable Written<R> tryWrite(String key, Edit edit, JsonNode before, JsonNode after) {
        try {
            return writeDifference(key, edit, before, after);
        } catch (Refusals.Rejected e) {
            return null;
        }
    }

    private Written<R> writeDifference(String key, Edit edit, JsonNode before, JsonNode after) {
        boolean replacesAll =
                Members.isWhole(json.type()) && !Jackson.text(before).equals(Jackson.text(after));
        Document changed =
                edit.writeRecord(json.type(), shape, replacesAll ? MissingNode.getInstance() : before, after);
        return new Written<>(changed, json.construct(key, reader.render(StoredNode.of(changed, ""))));
    }

    private JsonNode toTree(@Nullable Written<R> written) {
        return written == null ? MissingNode.getInstance() : json.toTree(written.record());
    }
}
