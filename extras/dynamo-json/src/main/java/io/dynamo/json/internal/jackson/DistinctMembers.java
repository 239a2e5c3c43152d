package io.dynamo.json.internal.jackson;

import java.util.Map;
import java.util.Set;
import tools.jackson.core.JsonParser;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.std.ContainerDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/** Notices when two stored keys of a map, or two stored elements of a set, are read as one. */
final class DistinctMembers extends DelegatingDeserializer {
    private final boolean refuses;

    /** Unless it {@code refuses} such a collection, it only tells the {@link Reading}. */
    DistinctMembers(ValueDeserializer<?> reader, boolean refuses) {
        super(reader);
        this.refuses = refuses;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
        return new DistinctMembers(reader, refuses);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) {
        TokenStreamContext stored = in.currentToken().isStructStart() ? in.streamReadContext() : null;
        Object value = super.deserialize(in, context);
        int size = value instanceof Map<?, ?> map
                ? map.size()
                : value instanceof Set<?> set ? set.size() : Integer.MAX_VALUE;
        if (stored == null
                || size >= stored.getEntryCount()
                || context.getAttribute(Rejections.class) != null
                || hasObjectIds(context)) {
            return value;
        }
        Reading.noteAltered(context);
        return refuses ? context.reportInputMismatch(this, StrictReaders.MISMATCH) : value;
    }

    /** A member that refers to a later object is added only when that has been read. */
    private boolean hasObjectIds(DeserializationContext context) {
        return getDelegatee() instanceof ContainerDeserializerBase<?> container
                && container.getContentDeserializer() != null // as for strings
                && container.getContentDeserializer().getObjectIdReader(context) != null;
    }
}
