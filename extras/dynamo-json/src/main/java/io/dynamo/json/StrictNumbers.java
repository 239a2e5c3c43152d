package io.dynamo.json;

import java.util.Calendar;
import java.util.Date;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription.Supplier;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/**
 * Reads a number as a time, a boolean or an enum constant only if that value is written as the same number. Otherwise,
 * the field has changed its type, and Jackson would guess the number's meaning, such as seconds for milliseconds.
 */
@SuppressWarnings("serial") // never serialized
final class StrictNumbers extends ValueDeserializerModifier {
    private static final Pattern NUMBER = Pattern.compile("-?[0-9][0-9.]*+");

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, Supplier bean, ValueDeserializer<?> reader) {
        Class<?> type = bean.getBeanClass();
        boolean isTime = type.getPackageName().equals("java.time") || type == Date.class || type == Calendar.class;
        return isTime || type == boolean.class || type == Boolean.class ? new Reader(reader) : reader;
    }

    @Override
    public ValueDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config, JavaType type, Supplier bean, ValueDeserializer<?> reader) {
        return Shapes.isWhole(type.getRawClass()) ? reader : new Reader(reader); // a @Whole enum may convert itself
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
            String text = in.getString();
            boolean isNumber =
                    in.currentToken().isNumeric() || NUMBER.matcher(text).matches();
            Object value = super.deserialize(in, context);
            return isNumber && !Jackson.MAPPER.valueToTree(value).asString().equals(text)
                    ? context.reportInputMismatch(this, "a number is stored, but the type has another form")
                    : value;
        }
    }
}
