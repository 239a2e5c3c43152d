package io.dynamo.json;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription.Supplier;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.jdk.JDKKeyDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalDoubleDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalIntDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalLongDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.NumericNode;
import tools.jackson.databind.type.ArrayType;
import tools.jackson.databind.util.ClassUtil;

/**
 * Reads a number, time, boolean or enum constant only if it would be written as it is stored. Otherwise, the field has
 * changed its type, and Jackson would guess: it reads 200 as the byte -56, "007" as 7, and milliseconds as seconds.
 *
 * <p>A codec checks only numbers and characters, because other languages write the remaining types in other forms.
 */
@SuppressWarnings("serial") // never serialized
final class StrictNumbers extends ValueDeserializerModifier {
    private static final String MISMATCH = "the stored value would be read as another value of this type";
    private static final Set<Class<?>> OTHERS =
            Set.of(boolean.class, Boolean.class, Date.class, Calendar.class, UUID.class);

    @SuppressWarnings({"unchecked", "rawtypes"}) // a reader returns what the one that it wraps returns
    static SimpleModule module() {
        SimpleModule module = new SimpleModule("strict numbers").setDeserializerModifier(new StrictNumbers());
        // Jackson applies no modifier to these.
        Stream.of(new OptionalIntDeserializer(), new OptionalLongDeserializer(), new OptionalDoubleDeserializer())
                .forEach(reader -> module.addDeserializer((Class) reader.handledType(), new Reader(reader)));
        return module;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, Supplier bean, ValueDeserializer<?> reader) {
        Class<?> type = bean.getBeanClass();
        boolean isChecked = (OTHERS.contains(type) || type.getPackageName().equals("java.time"))
                ? config.getAnnotationIntrospector() instanceof Annotations.OfRecords
                : type.isPrimitive()
                        || type == Character.class
                        || (Number.class.isAssignableFrom(type) && ClassUtil.isJDKClass(type));
        return isChecked ? new Reader(reader) : reader;
    }

    @Override
    public ValueDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config, ArrayType type, Supplier bean, ValueDeserializer<?> reader) {
        return type.getContentType().isPrimitive() ? new Reader(reader) : reader;
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type, KeyDeserializer reader) {
        if (!(reader instanceof JDKKeyDeserializer) || !type.isTypeOrSubTypeOf(Number.class)) {
            return reader;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String text, DeserializationContext context) {
                Object key = reader.deserializeKey(text, context);
                boolean hasFraction = key instanceof Double || key instanceof Float;
                return isSame(text, hasFraction, key) ? key : context.reportInputMismatch(type, MISMATCH);
            }
        };
    }

    @Override
    public ValueDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config, JavaType type, Supplier bean, ValueDeserializer<?> reader) {
        boolean isChecked = config.getAnnotationIntrospector() instanceof Annotations.OfRecords;
        return isChecked && !Shapes.isWhole(type.getRawClass()) ? new Reader(reader) : reader; // @Whole may convert
    }

    private static boolean isSame(String text, boolean isNumber, Object value) {
        // The offset of a ZonedDateTime changes with the rules of its zone.
        if (text.equals(value.toString()) || (value instanceof ZonedDateTime && text.contains("T"))) {
            return true;
        }
        JsonNode written = Jackson.MAPPER.valueToTree(value);
        if (!isNumber || !written.isNumber() || (written instanceof NumericNode number && number.isNaN())) {
            return !written.isNull() && written.asString().equals(text);
        }
        // Versions of Java print a double with different digits, so it must only agree as far as digits are stored.
        BigDecimal read = value instanceof Float number
                ? new BigDecimal(number)
                : value instanceof Double || value instanceof OptionalDouble
                        ? new BigDecimal(written.doubleValue())
                        : written.decimalValue();
        BigDecimal stored = new BigDecimal(text);
        return read.subtract(stored).abs().compareTo(stored.ulp()) < 0;
    }

    private static final class Reader extends DelegatingDeserializer {
        Reader(ValueDeserializer<?> reader) {
            super(reader);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new Reader(reader);
        }

        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty field) {
            ValueDeserializer<?> strict = super.createContextual(context, field);
            boolean isCustom = field != null
                    && field.getMember() != null
                    && ((Annotations) context.getAnnotationIntrospector()).hasCustomForm(field.getMember());
            return isCustom ? strict.getDelegatee() : strict;
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) {
            Class<?> element = handledType().getComponentType();
            if (element != null && in.isExpectedStartArrayToken()) {
                // Jackson's readers of primitive arrays would bypass the check of each element.
                Object[] all = (Object[])
                        context.readValue(in, ClassUtil.wrapperType(element).arrayType());
                Object array = Array.newInstance(element, all.length);
                IntStream.range(0, all.length).filter(i -> all[i] != null).forEach(i -> Array.set(array, i, all[i]));
                return array;
            }
            String text = in.getString();
            boolean isNumber = in.currentToken().isNumeric();
            Object value = super.deserialize(in, context);
            return value != null && (element != null || isSame(text, isNumber, value))
                    ? value
                    : context.reportInputMismatch(this, MISMATCH);
        }
    }
}
