package io.dynamo.json.internal.jackson;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription.Supplier;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Limits {@code JsonInclude} to leaving out a null field that is read back as null. Any other omission, such as that of
 * an empty text, would be read as another value.
 */
@SuppressWarnings("serial") // never serialized
final class Omissions extends ValueSerializerModifier {
    /** Returns a declared rule without its omissions of values, and of the entries of maps. */
    static JsonInclude.Value ofNullsOnly(JsonInclude.Value declared) {
        Include fields = switch (declared.getValueInclusion()) {
            case ALWAYS, USE_DEFAULTS -> declared.getValueInclusion();
            default -> Include.NON_NULL;
        };
        return JsonInclude.Value.construct(fields, Include.USE_DEFAULTS);
    }

    /** Writes the null of each field that a new object fills in. */
    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config, Supplier bean, List<BeanPropertyWriter> fields) {
        Object blank = fields.stream().anyMatch(Omissions::omitsNull) ? newObject(bean) : null;
        return blank == null
                ? fields
                : fields.stream()
                        .map(field -> omitsNull(field) && isFilled(field, blank) ? new NullWriter(field) : field)
                        .collect(Collectors.toCollection(ArrayList::new));
    }

    private static boolean omitsNull(BeanPropertyWriter field) {
        return field.getClass() == BeanPropertyWriter.class && field.willSuppressNulls();
    }

    /** Returns null if the class is read in another way, as a record is. */
    private static @Nullable Object newObject(Supplier bean) {
        try {
            return bean.isRecordType() ? null : bean.get().instantiateBean(/* fixAccess= */ true);
        } catch (IllegalArgumentException failed) {
            return null;
        }
    }

    private static boolean isFilled(BeanPropertyWriter field, Object blank) {
        try {
            field.getMember().fixAccess(/* force= */ true);
            return field.get(blank) != null;
        } catch (Exception failed) {
            return false; // A getter may need the other fields.
        }
    }

    private static final class NullWriter extends BeanPropertyWriter {
        NullWriter(BeanPropertyWriter field) {
            super(field);
        }

        private NullWriter(BeanPropertyWriter field, PropertyName name) {
            super(field, name);
        }

        @Override
        protected BeanPropertyWriter _new(PropertyName name) {
            return new NullWriter(this, name);
        }

        @Override
        public void serializeAsProperty(Object owner, JsonGenerator out, SerializationContext context)
                throws Exception {
            if (get(owner) == null) {
                out.writeName(getName()).writeNull();
            } else {
                super.serializeAsProperty(owner, out, context);
            }
        }
    }
}
