package io.dynamo.json.internal.mapping;

import io.dynamo.api.document.Document;
import io.dynamo.json.internal.jackson.Comparison;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.jackson.Layout;
import io.dynamo.json.internal.jackson.LengthCounter;
import io.dynamo.json.internal.jackson.Reading;
import io.dynamo.json.internal.jackson.Snapshot;
import io.dynamo.json.internal.jackson.Snapshotter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.util.RawValue;

/**
 * Converts the indivisible values that a {@link Differ} finds changed, and checks that a read would return them
 * exactly.
 */
final class WholeValues {
    private final Edit.Limit limit;
    private final Comparison comparison;
    private final Reading constructions;
    /** A lower bound of the length of the JSON so far. */
    private long chars;

    /** The JSON of a value, and what a read would make of it. */
    record Converted(JsonNode json, @Nullable Object copy) {}

    WholeValues(Edit.Limit limit, Comparison comparison, Reading constructions) {
        this.limit = limit;
        this.comparison = comparison;
        this.constructions = constructions;
    }

    /** Refuses a record whose new parts alone are too large, before they take much memory. */
    void count(long more) {
        chars += more;
        if (chars > limit.bytes()) {
            throw limit.exceeded();
        }
    }

    long chars() {
        return chars;
    }

    Converted convert(JavaType type, @Nullable Object state) {
        if (state == null) {
            NeedsFullCheck.unless(Jackson.MAPPER.readValue("null", type) == null);
            return new Converted(NullNode.getInstance(), /* copy= */ null);
        }
        Object value = Objects.requireNonNull(Snapshot.sourceOf(state));
        if (isLossless(type.getRawClass(), value)) {
            count(1);
            return new Converted(Jackson.tree(type, value), value);
        }
        count(LengthCounter.length(Jackson.MAPPER, value, limit.bytes() - chars));
        JsonNode tree = Jackson.tree(type, value);
        // The levels above the value count towards the limit too.
        NeedsFullCheck.unless(RecordJson.depth(tree) <= Document.DEPTH_MAX - Differ.LEVELS_MAX);
        String text = Jackson.text(tree);
        Object copy = Jackson.MAPPER.readValue(text, type);
        NeedsFullCheck.unless(comparison.isSame(type, state, new Snapshotter(() -> {}).take(copy)));
        return new Converted(Jackson.NODES.rawValueNode(new RawValue(text)), copy);
    }

    /** Recognizes the most common values, which need no trial through JSON. The constructor of a record still runs. */
    private boolean isLossless(Class<?> declared, @Nullable Object value) {
        if (value == null || !(value instanceof Record)) {
            boolean isLossless = value == null || Jackson.isLossless(declared, value);
            count(isLossless && value instanceof String text ? text.length() : 0);
            return isLossless;
        }
        Layout layout = Layout.of(value);
        if (declared != value.getClass() || layout.kind != Layout.Kind.FLAT || layout.isWhole) {
            return false;
        }
        long charsBefore = chars;
        @Nullable Object[] fields = layout.fields(value);
        for (int i = 0; i < fields.length; i++) {
            if (!isLossless(layout.fieldType(i), fields[i])) {
                chars = charsBefore;
                return false;
            }
        }
        return constructions.construct(layout, fields) != null;
    }
}
