package io.dynamo.json.internal.jackson;

import tools.jackson.core.TokenStreamContext;
import tools.jackson.databind.type.CollectionType;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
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
import tools.jackson.databind.json.JsonMapper;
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
    private static final Set<Class<?>> CHECKED_IN_RECORDS =
            Set.of(boolean.class, Boolean.class, Date.class, Calendar.class, UUID.class);
    private static final Set<Class<?>> WHOLE_NUMBERS = Set.of(int.class, Integer.class, long.class, Long.class);
    /** Arrays of the wider numbers, such as embeddings, are too large to check element by element. */
    private static final Set<Class<?>> CHECKED_ARRAYS =
            Set.of(boolean[].class, byte[].class, short[].class, char[].class);

    /** A number as Java prints it. Other spellings of a map key, such as 007 and 1.10, could collide with it. */
    private static final Pattern NUMBER_KEY =
            Pattern.compile("0|-?[1-9]\\d*|-?(0|[1-9]\\d*)\\.(0|\\d*[1-9])(E-?\\d+)?");

    /** The zeros after a fraction of a second, in which Date, Instant and OffsetDateTime differ. */
    private static final Pattern PADDING = Pattern.compile("(?<=:\\d\\d)(?:\\.0+|(\\.\\d*[1-9])0+)(?!\\d)");

    private final boolean isCodec;

    private StrictNumbers(boolean isCodec) {
        this.isCodec = isCodec;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // a reader returns what the one that it wraps returns
    static SimpleModule module(boolean isCodec) {
        SimpleModule module = new SimpleModule("strict numbers").setDeserializerModifier(new StrictNumbers(isCodec));
        // Jackson applies no modifier to these.
        Stream.of(new OptionalIntDeserializer(), new OptionalLongDeserializer(), new OptionalDoubleDeserializer())
                .forEach(reader -> module.addDeserializer((Class) reader.handledType(), new Reader(reader)));
        return module;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, Supplier bean, ValueDeserializer<?> reader) {
        Class<?> type = bean.getBeanClass();
        boolean isTimeOrFlag =
                CHECKED_IN_RECORDS.contains(type) || type.getPackageName().equals("java.time");
        boolean isNumber = Number.class.isAssignableFrom(type) && ClassUtil.isJDKClass(type);
        boolean isChecked = isTimeOrFlag ? !isCodec : (isNumber || ClassUtil.primitiveType(type) != null);
        return isChecked ? new Reader(reader) : reader;
    }

    @Override
    public ValueDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config, ArrayType type, Supplier bean, ValueDeserializer<?> reader) {
        return CHECKED_ARRAYS.contains(type.getRawClass()) ? new Reader(reader) : reader;
    }

    @Override
    public ValueDeserializer<?> modifyCollectionDeserializer(
            DeserializationConfig config, CollectionType type, Supplier bean, ValueDeserializer<?> reader) {
        return type.isTypeOrSubTypeOf(Set.class) ? new DistinctElements(reader) : reader;
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type, KeyDeserializer reader) {
        if (type.isTypeOrSuperTypeOf(String.class) || !(type.isEnumType() || ClassUtil.isJDKClass(type.getRawClass()))) {
            return reader;
        }
        boolean isNumber = reader instanceof JDKKeyDeserializer && type.isTypeOrSubTypeOf(Number.class);
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String text, DeserializationContext context) {
                Object key = reader.deserializeKey(text, context);
                if (text.equals(Jackson.plainName(key))) {
                    return key;
                }
                Reading.noteAltered(context);
                boolean isSame = !isNumber
                        || isPrintedAs(key, text)
                        || isWrittenAs(key, text, NUMBER_KEY.matcher(text).matches());
                return isSame ? key : context.reportInputMismatch(type, MISMATCH);
            }
        };
    }

    @Override
    public ValueDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config, JavaType type, Supplier bean, ValueDeserializer<?> reader) {
        return isCodec || Members.isWhole(type.getRawClass()) ? reader : new Reader(reader); // @Whole may convert
    }

    /** Accepts most values without the cost of writing them. */
    private static boolean isPrintedAs(Object value, String text) {
        if (value instanceof Instant) {
            return text.endsWith("Z"); // It can lose only an offset, and is slow to print.
        }
        String printed = value.toString();
        return text.equals(printed) || text.equals(printed + ":00"); // A time does not print zero seconds.
    }

    /** Returns whether a value would be written as the stored text or, if that is a number, as the same number. */
    private static boolean isWrittenAs(Object value, String text, boolean isNumber) {
        JsonNode written = Jackson.MAPPER.valueToTree(value);
        if (isNumber && written instanceof NumericNode number && !number.isNaN()) {
            // Versions of Java print a double with different digits, so it must only agree as far as digits are stored.
            BigDecimal read = number.isFloat() || number.isDouble()
                    ? new BigDecimal(number.doubleValue())
                    : number.decimalValue();
            BigDecimal stored = new BigDecimal(text);
            return read.subtract(stored).abs().compareTo(stored.ulp()) < 0;
        }
        // The offset of a ZonedDateTime changes with the rules of its zone.
        return value instanceof ZonedDateTime
                ? text.contains("T")
                : !written.isNull()
                        && (written.asString().equals(text)
                                || unpadded(written.asString()).equals(unpadded(text)));
    }

    private static String unpadded(String time) {
        return PADDING.matcher(time).replaceFirst("$1");
    }

    /** Notices two stored elements that are read as one. */
    private static final class DistinctElements extends DelegatingDeserializer {
        DistinctElements(ValueDeserializer<?> reader) {
            super(reader);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new DistinctElements(reader);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) {
            TokenStreamContext stored = in.hasToken(JsonToken.START_ARRAY) ? in.streamReadContext() : null;
            Object value = super.deserialize(in, context);
            if (stored != null && value instanceof Set<?> set && set.size() < stored.getEntryCount()) {
                Reading.noteAltered(context);
            }
            return value;
        }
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
            JsonToken token = in.currentToken();
            if (handledType().isArray()) {
                return token == JsonToken.START_ARRAY ? readArray(in, context) : super.deserialize(in, context);
            }
            // Jackson itself refuses a whole number that is too large for these types.
            if (token == JsonToken.VALUE_NUMBER_INT && WHOLE_NUMBERS.contains(handledType())) {
                return super.deserialize(in, context);
            }
            String text = in.getString();
            Object value = super.deserialize(in, context);
            boolean isSame = value != null && (isPrintedAs(value, text) || isWrittenAs(value, text, token.isNumeric()));
            return isSame ? value : context.reportInputMismatch(this, MISMATCH);
        }

        /** Reads boxed elements first, because Jackson's readers of primitive arrays bypass the check of each one. */
        private Object readArray(JsonParser in, DeserializationContext context) {
            Class<?> boxed = ClassUtil.wrapperType(handledType().getComponentType());
            return JsonMapper.shared().convertValue(context.readValue(in, boxed.arrayType()), handledType());
        }
    }
}
