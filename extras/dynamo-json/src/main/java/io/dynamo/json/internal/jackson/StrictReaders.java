package io.dynamo.json.internal.jackson;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.io.NumberOutput;
import tools.jackson.databind.BeanDescription.Supplier;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.deser.jdk.JDKKeyDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalDoubleDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalIntDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalLongDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.NumericNode;
import tools.jackson.databind.type.ArrayType;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;
import tools.jackson.databind.util.ClassUtil;

/**
 * Reads a number, time, boolean, enum constant, primitive array or map key only if it would be written as it is stored.
 * Otherwise, the field has changed its type, and Jackson would guess: it reads 200 as the byte -56, "007" as 7, null as
 * 0, and milliseconds as seconds.
 *
 * <p>{@link ForeignTimes} are always read. A codec also accepts the other unambiguous forms in which Jackson 2 and other
 * languages write these types.
 */
@SuppressWarnings("serial") // never serialized
final class StrictReaders extends ValueDeserializerModifier {
    static final String MISMATCH = "the stored value would be read as another value of this type";
    private static final Set<Class<?>> CHECKED =
            Set.of(boolean.class, Boolean.class, Date.class, Calendar.class, TimeZone.class, UUID.class);
    private static final Set<Class<?>> WHOLE_NUMBERS = Set.of(int.class, Integer.class, long.class, Long.class);

    /** A number as Java prints it. Other spellings of a map key, such as 007 and 1.10, could collide with it. */
    private static final Pattern NUMBER_KEY =
            Pattern.compile("0|-?[1-9]\\d*|-?(0|[1-9]\\d*)\\.(0|\\d*[1-9])(E-?\\d+)?");

    /** The zeros after a fraction of a second, in which Date, Instant and OffsetDateTime differ. */
    private static final Pattern PADDING = Pattern.compile("(?<=:\\d\\d)(?:\\.0+|(\\.\\d*[1-9])0+)(?!\\d)");

    private static final Pattern ZERO_OFFSET = Pattern.compile("[+-]00:?00$");

    /** Seconds as Jackson 2 writes them. */
    private static final Pattern SECONDS = Pattern.compile("-?\\d+\\.\\d{9}|0\\.0");

    private final boolean isCodec;

    private StrictReaders(boolean isCodec) {
        this.isCodec = isCodec;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // a reader returns what the one that it wraps returns
    static SimpleModule module(boolean isCodec) {
        SimpleModule module = new SimpleModule("strict numbers").setDeserializerModifier(new StrictReaders(isCodec));
        // Jackson applies no modifier to these.
        Stream.of(new OptionalIntDeserializer(), new OptionalLongDeserializer(), new OptionalDoubleDeserializer())
                .forEach(reader -> module.addDeserializer((Class) reader.handledType(), new Reader(reader, isCodec)));
        return module;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, Supplier bean, ValueDeserializer<?> reader) {
        Class<?> type = bean.getBeanClass();
        boolean isNumber = Number.class.isAssignableFrom(type) && ClassUtil.isJDKClass(type);
        boolean isChecked = isNumber
                || CHECKED.contains(type)
                || type.getPackageName().equals("java.time")
                || ClassUtil.primitiveType(type) != null;
        return isChecked ? new Reader(reader, isCodec) : reader;
    }

    @Override
    public ValueDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config, ArrayType type, Supplier bean, ValueDeserializer<?> reader) {
        return type.getContentType().isPrimitive() ? new Reader(reader, isCodec) : reader;
    }

    @Override
    public ValueDeserializer<?> modifyCollectionDeserializer(
            DeserializationConfig config, CollectionType type, Supplier bean, ValueDeserializer<?> reader) {
        // Two classes may each have stored the same element of a record's set, in their own forms.
        return type.isTypeOrSubTypeOf(Set.class) ? new DistinctMembers(reader, /* refuses= */ isCodec) : reader;
    }

    @Override
    public ValueDeserializer<?> modifyMapDeserializer(
            DeserializationConfig config, MapType type, Supplier bean, ValueDeserializer<?> reader) {
        return type.getKeyType().isTypeOrSuperTypeOf(String.class)
                ? reader
                : new DistinctMembers(reader, /* refuses= */ true);
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type, KeyDeserializer reader) {
        if (type.isTypeOrSuperTypeOf(String.class)
                || !(type.isEnumType() || ClassUtil.isJDKClass(type.getRawClass()))) {
            return reader;
        }
        boolean isNumber = reader instanceof JDKKeyDeserializer && type.isTypeOrSubTypeOf(Number.class);
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String text, DeserializationContext context) {
                Object time = ForeignTimes.read(type.getRawClass(), text, context);
                Object key = time != null ? time : reader.deserializeKey(text, context);
                if (text.equals(Jackson.plainName(key))) {
                    return key;
                }
                Reading.noteAltered(context);
                boolean isSame = isNumber
                        ? isPrintedAs(key, text)
                                || isWrittenAs(
                                        Jackson.MAPPER,
                                        key,
                                        text,
                                        NUMBER_KEY.matcher(text).matches())
                        : !(key instanceof UUID) || key.toString().equalsIgnoreCase(text);
                return isSame ? key : context.reportInputMismatch(type, MISMATCH);
            }
        };
    }

    @Override
    public ValueDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config, JavaType type, Supplier bean, ValueDeserializer<?> reader) {
        boolean mayConvert = isCodec ? !(reader instanceof EnumDeserializer) : Members.isWhole(type.getRawClass());
        return mayConvert ? reader : new Reader(reader, isCodec);
    }

    /** Accepts most values without the cost of writing them. */
    private static boolean isPrintedAs(Object value, String text) {
        if (value instanceof Instant) {
            return text.endsWith("Z"); // It is slow to print.
        }
        // Jackson prints some of these with other digits than the JDK.
        String printed = value instanceof Double number
                ? NumberOutput.toString(number, /* useFastWriter= */ true)
                : value instanceof Float number
                        ? NumberOutput.toString(number, /* useFastWriter= */ true)
                        : value.toString();
        return text.equals(printed) || text.equals(printed + ":00"); // A time does not print zero seconds.
    }

    /** Returns whether a value would be written as the stored text or, if that is a number, as the same number. */
    private static boolean isWrittenAs(JsonMapper mapper, Object value, String text, boolean isNumber) {
        JsonNode written = mapper.valueToTree(value);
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
        return ZERO_OFFSET.matcher(PADDING.matcher(time).replaceFirst("$1")).replaceFirst("Z");
    }

    /** Returns whether another program may have written a value in this form, which has no other meaning. */
    private static boolean isForeignForm(Object value, JsonToken token, String text) {
        if (value instanceof Boolean) {
            return token != JsonToken.VALUE_NUMBER_INT || text.equals("0") || text.equals("1");
        } else if (value instanceof Enum) {
            return !text.isEmpty() && !Character.isDigit(text.charAt(0)); // an alias, but not an ordinal
        } else if (value instanceof Date || value instanceof Calendar) {
            return token == JsonToken.VALUE_NUMBER_INT; // These have always counted milliseconds.
        } else if (value instanceof TemporalAccessor || value instanceof TemporalAmount) {
            return token == JsonToken.START_ARRAY
                    || (token == JsonToken.VALUE_NUMBER_FLOAT
                            && SECONDS.matcher(text).matches())
                    || (value instanceof TemporalAmount && text.contains("P"));
        }
        return value instanceof UUID ? text.equalsIgnoreCase(value.toString()) : value instanceof ZoneId;
    }

    private static final class Reader extends DelegatingDeserializer {
        private final boolean isCodec;

        Reader(ValueDeserializer<?> reader, boolean isCodec) {
            super(reader);
            this.isCodec = isCodec;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new Reader(reader, isCodec);
        }

        @Override
        public @Nullable Object getNullValue(DeserializationContext context) {
            return handledType().isPrimitive()
                    ? context.reportInputMismatch(this, MISMATCH)
                    : super.getNullValue(context);
        }

        @Override
        public @Nullable Object getAbsentValue(DeserializationContext context) {
            return getDelegatee().getAbsentValue(context);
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
            Object time = token == JsonToken.VALUE_STRING ? ForeignTimes.read(handledType(), text, context) : null;
            if (time != null) {
                Reading.noteAltered(context);
                return time;
            }
            Object value = super.deserialize(in, context);
            boolean isSame = value != null
                    && (isPrintedAs(value, text)
                            || (isCodec && isForeignForm(value, token, text))
                            || isWrittenAs(
                                    isCodec ? JsonCodec.MAPPER : Jackson.MAPPER, value, text, token.isNumeric()));
            return isSame ? value : context.reportInputMismatch(this, MISMATCH);
        }

        /** Reads each element on its own, because Jackson's readers of primitive arrays bypass the check. */
        private Object readArray(JsonParser in, DeserializationContext context) {
            Class<?> component = handledType().getComponentType();
            ValueDeserializer<Object> element = context.findRootValueDeserializer(context.constructType(component));
            List<Object> elements = new ArrayList<>();
            while (in.nextToken() != JsonToken.END_ARRAY) {
                elements.add(
                        in.hasToken(JsonToken.VALUE_NULL)
                                ? element.getNullValue(context)
                                : element.deserialize(in, context));
            }
            Object array = Array.newInstance(component, elements.size());
            for (int i = 0; i < elements.size(); i++) {
                // Array.set is slow, and arrays of these types can be long.
                if (array instanceof float[] floats) {
                    floats[i] = (Float) elements.get(i);
                } else if (array instanceof double[] doubles) {
                    doubles[i] = (Double) elements.get(i);
                } else if (array instanceof long[] longs) {
                    longs[i] = (Long) elements.get(i);
                } else if (array instanceof int[] ints) {
                    ints[i] = (Integer) elements.get(i);
                } else {
                    Array.set(array, i, elements.get(i));
                }
            }
            return array;
        }
    }
}
