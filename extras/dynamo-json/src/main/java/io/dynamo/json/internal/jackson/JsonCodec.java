package io.dynamo.json.internal.jackson;

import io.dynamo.internal.operation.MeasuringCodec;
import io.dynamo.internal.update.PreservingCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

/** Encodes the values of one class as JSON, and refuses a value that would be read back differently. */
public final class JsonCodec implements MeasuringCodec<Object>, PreservingCodec<Object> {
    static final JsonMapper MAPPER = Jackson.builder()
            .annotationIntrospector(new Annotations())
            .addModule(LenientReaders.module(/* isCodec= */ true))
            .addModule(StrictReaders.module(/* isCodec= */ true))
            .build();

    private static final ClassValue<JsonCodec> ALL = new ClassValue<>() {
        @Override
        protected JsonCodec computeValue(Class<?> type) {
            Declarations.check(MAPPER, type);
            return new JsonCodec(type);
        }
    };

    private final JavaType type;
    private final String name;
    private final ObjectReader reader;

    private JsonCodec(Class<?> type) {
        this.type = MAPPER.constructType(type);
        this.name = type.getSimpleName();
        this.reader = MAPPER.readerFor(type);
    }

    /** Returns the same object for the same class. */
    public static JsonCodec of(Class<?> type) {
        return ALL.get(type);
    }

    @Override
    public boolean exceeds(Object value, int bytes) {
        return LengthCounter.length(MAPPER, value, bytes) > bytes;
    }

    @Override
    public byte[] encode(Object value) {
        try {
            byte[] bytes = write(Objects.requireNonNull(value, "value"));
            Object copy = reader.readValue(bytes);
            if (!Comparison.check(MAPPER, type, value, copy, field -> false) && !Arrays.equals(bytes, write(copy))) {
                throw Refusals.changed(name);
            }
            return bytes;
        } catch (JacksonException e) {
            throw Refusals.unstorable(name, e);
        }
    }

    /** Siblings must agree on their unknown fields, because the reconciler has not seen those. */
    @Override
    public byte[] preserve(List<ByteBuffer> siblings, byte[] updated) {
        byte[] preserved = null;
        for (ByteBuffer sibling : siblings) {
            byte[] stored = new byte[sibling.remaining()];
            sibling.duplicate().get(stored);
            try {
                byte[] kept = UnknownFields.keepInValueOfKey(MAPPER, type, name, stored, updated);
                if (kept != null && preserved != null && !Arrays.equals(kept, preserved)) {
                    throw Refusals.erasesUnknown(name, "those in which its concurrent values differ");
                }
                preserved = kept == null ? preserved : kept;
            } catch (JacksonException e) {
                throw Refusals.unstorable(name, e);
            }
        }
        return preserved == null ? updated : preserved;
    }

    private byte[] write(@Nullable Object value) {
        return MAPPER.writeValueAsBytes(Jackson.tree(MAPPER, type, value));
    }

    @Override
    public Object decode(byte[] bytes) {
        try {
            return reader.readValue(Objects.requireNonNull(bytes, "bytes"));
        } catch (JacksonException e) {
            throw Refusals.unreadable(name, e);
        }
    }
}
