package io.dynamo.json.internal.mapping;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.ValueException;
import io.dynamo.internal.Redacted;
import io.dynamo.json.internal.jackson.AddedFields;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.jackson.Reading;
import io.dynamo.json.internal.jackson.Rejections;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.node.MissingNode;

/** Reads the records of one class from documents: a {@link Renderer} makes JSON of them, and Jackson binds that. */
final class RecordReader<R extends Record> {
    private static final String MERGE_ADVICE = "; otherwise, concurrent changes may have merged into an invalid value:"
            + " to repair it, put a valid record; to prevent it, mark that type with @Whole, or remove the check";

    private final String store;
    private final Class<R> type;
    private final Shape.Fields shape;
    private final JsonNode initial;
    private final ObjectReader reader;

    /**
     * A record that is about to be changed, with its state at the read.
     *
     * @param isRegular whether the document has the form that this class would store; see {@link Renderer#isRegular}
     */
    record Observed<R>(R record, Reading.Result state, boolean isRegular, boolean hasUndeclared) {}

    RecordReader(String store, Class<R> type, Shape.Fields shape, JsonNode initial) {
        this.store = store;
        this.type = type;
        this.shape = shape;
        this.initial = initial;
        this.reader = Jackson.MAPPER.readerFor(type);
    }

    /** Returns a new record, which shares nothing with others. */
    R read(String key, StoredNode root) {
        return read(key, root, json -> type.cast(json.readWith(reader)));
    }

    Observed<R> observe(String key, StoredNode root) {
        return read(key, root, json -> {
            Reading reading = new Reading();
            R record = type.cast(json.readWith(reader.withAttribute(Reading.class, reading)));
            return new Observed<>(record, reading.finish(record), json.isRegular(), json.hasUndeclared());
        });
    }

    private <T> T read(String key, StoredNode root, Function<Renderer, T> bind) {
        // Records ignore unknown fields. For a counter, however, they mean that the wrong store was opened.
        if (CounterRecord.class.isAssignableFrom(type)) {
            for (StoredNode field : root.children()) {
                if (!field.name().equals("count")) {
                    throw new IllegalStateException(DynamoException.escape(store + "/" + key
                            + " is a record with the fields "
                            + root.children().stream().map(StoredNode::name).toList()
                            + ", not a counter: give the counters a store of their own"));
                }
            }
        }
        try {
            try {
                return bind.apply(new Renderer(root, shape, initial, Renderer.Mode.TRUSTING));
            } catch (JacksonException e) {
                // A document may hold any text. One that is not JSON is read as a string.
                return bind.apply(new Renderer(root, shape, initial, Renderer.Mode.VALIDATING));
            }
        } catch (AddedFields.Rejected e) {
            String problem = "the stored " + e.getType().getRawClass().getSimpleName() + " lacks " + e.missing
                    + ", and its constructor rejects it; if you have added a field, the data is intact:"
                    + " let the constructor accept null or 0 for it (in Kotlin, make it nullable)";
            // Only a null check points clearly to a missing field. Any other check may also fail after a merge.
            boolean isNullCheck = e.getCause() instanceof NullPointerException;
            throw unreadableException(key, root, isNullCheck ? problem : problem + MERGE_ADVICE, e);
        } catch (ValueInstantiationException e) {
            checkRepairable(key, root);
            String problem = "the constructor of " + e.getType().getRawClass().getSimpleName()
                    + " rejects it; if you have added a check, or made a field non-null, undo that";
            throw unreadableException(key, root, problem + MERGE_ADVICE, e);
        } catch (SumOverflow e) {
            throw unreadableException(key, root, Objects.requireNonNull(e.getMessage()), e);
        } catch (JacksonException | IllegalArgumentException e) {
            throw mismatchException(key, root, e);
        }
    }

    /** Returns the stored fields as JSON, before any constructor has seen them. */
    String render(StoredNode root) {
        return new Renderer(root, shape, initial, Renderer.Mode.VALIDATING).text();
    }

    /** Like {@link #render}, with the fields that the class does not declare. */
    byte[] renderAll(StoredNode root) {
        return new Renderer(root, shape, initial, Renderer.Mode.COMPLETE).text().getBytes(StandardCharsets.UTF_8);
    }

    /** Throws if the record is unreadable for any reason other than a rejection by a record's constructor. */
    void checkRepairable(String key, StoredNode root) {
        try {
            Rejections.SKIPPING.readValue(render(root), type);
        } catch (JacksonException | IllegalArgumentException e) {
            throw mismatchException(key, root, e);
        }
    }

    private ValueException mismatchException(String key, StoredNode root, RuntimeException cause) {
        String problem = cause instanceof JacksonException e
                ? "/" + (e.getPath().isEmpty() ? "" : e.getPath().get(0).getPropertyName()) + " does not match its type"
                : cause.getMessage();
        String advice = "; the data is intact. If you have changed the class, undo that;"
                + " otherwise, read the record with the release that has stored it";
        return unreadableException(key, root, problem + advice, cause);
    }

    /** Builds the exception without the cause's message, which may quote stored values that must not be logged. */
    private ValueException unreadableException(String key, StoredNode root, String problem, RuntimeException cause) {
        byte[] json = StoredForm.text(root, MissingNode.getInstance()).getBytes(StandardCharsets.UTF_8);
        String message = store + "/" + DynamoException.escape(key) + " cannot be read as " + type.getSimpleName() + ": "
                + problem;
        return new ValueException(message, Redacted.of(cause), Context.none(), List.of(json));
    }
}
