package io.dynamo.json.internal.jackson;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import io.dynamo.api.document.Document;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IllformedLocaleException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.BeanDescription.Supplier;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AccessorNamingStrategy;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.POJONode;
import tools.jackson.databind.node.TreeBuildingGenerator;
import tools.jackson.databind.ser.SerializationContextExt;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.util.RawValue;

/** Configures Jackson so that values survive a round trip, and equal values have equal text. */
public final class Jackson {
    public static final JsonMapper MAPPER = builder()
            .annotationIntrospector(new Annotations.OfRecords())
            .addModule(new SimpleModule("added fields").setDeserializerModifier(new AddedFields()))
            .addModule(LenientReaders.module(/* isCodec= */ false))
            .addModule(StrictReaders.module(/* isCodec= */ false))
            // Sets are stored sorted. Reading them into a LinkedHashSet keeps that order, so the next sort is fast.
            .addModule(new SimpleModule("ordered sets").addAbstractTypeMapping(Set.class, LinkedHashSet.class))
            .build();

    public static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    // Well below Jackson's limits for reading a string, a name and a number.
    private static final int LOSSLESS_STRING_MAX = 1_000_000;
    private static final int LOSSLESS_NAME_MAX = 10_000;
    private static final int LOSSLESS_DIGITS_MAX = 100;
    private static final Instant YEAR_10000 = Instant.parse("+10000-01-01T00:00:00Z");

    static {
        // A value that refers back to itself overflows the stack. If Jackson then had to initialize the classes of its
        // exception, that would fail too, and they would be unusable in the whole JVM.
        var unused = DatabindException.from((JsonGenerator) null, "").getMessage();
    }

    private Jackson() {}

    static JsonMapper.Builder builder() {
        StreamReadConstraints limits = StreamReadConstraints.builder()
                .maxNestingDepth(Document.DEPTH_MAX)
                .build();
        return JsonMapper.builder(
                        JsonFactory.builder().streamReadConstraints(limits).build())
                .addModule(new SimpleModule()
                        .setSerializerModifier(new SetWriters())
                        .setDeserializerModifier(new Singletons())
                        .addKeySerializer(Locale.class, new LocaleKeyWriter())
                        .addKeyDeserializer(Locale.class, new LocaleKeyReader()))
                .addModule(new SimpleModule("omissions").setSerializerModifier(new Omissions()))
                .addHandler(UnknownFields.HANDLER)
                // By default, Jackson neither writes a field without a getter nor reads a final one.
                .changeDefaultVisibility(visible -> visible.withFieldVisibility(Visibility.ANY))
                .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
                .enable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED, JsonNodeFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .accessorNaming(new ComponentsOnly())
                .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING)
                .disable(
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES, DeserializationFeature.ACCEPT_FLOAT_AS_INT);
    }

    /** Serializes a value as a field of the given type would be: with its type name, and the fields of its subclass. */
    static JsonNode tree(JsonMapper mapper, JavaType type, @Nullable Object value) {
        // A root value gets only one of the two, so this one is wrapped in a list.
        SerializationContextExt context = mapper._serializationContext();
        TreeBuildingGenerator tree = TreeBuildingGenerator.forSerialization(context, NODES);
        JavaType list = mapper.getTypeFactory().constructCollectionType(List.class, type);
        context.serializeValue(tree, Collections.singletonList(value), list);
        return tree.treeBuilt().get(0);
    }

    /** Serializes a part of a record. */
    public static JsonNode tree(JavaType type, @Nullable Object value) {
        Class<?> declared = type.getRawClass();
        if (declared == String.class && value instanceof String text) {
            return NODES.stringNode(text);
        } else if ((declared == long.class || declared == Long.class) && value instanceof Long number) {
            return NODES.numberNode(number);
        } else if ((declared == int.class || declared == Integer.class) && value instanceof Integer number) {
            return NODES.numberNode(number);
        } else if (declared == boolean.class && value instanceof Boolean flag) {
            return NODES.booleanNode(flag);
        }
        boolean needsType =
                value == null || type.hasGenericTypes() || !(declared.isPrimitive() || declared == value.getClass());
        return needsType ? tree(MAPPER, type, value) : MAPPER.valueToTree(value);
    }

    /** Returns true only if a value of a declared class is certain to be read back as it is. Most scalars are. */
    public static boolean isLossless(Class<?> declared, Object value) {
        if (value instanceof Enum<?> constant) {
            return declared == constant.getDeclaringClass() && !Layout.of(constant).isWhole;
        } else if (declared != value.getClass() && !declared.isPrimitive()) {
            return false;
        } else if (value instanceof String text) {
            return text.length() <= LOSSLESS_STRING_MAX;
        } else if (value instanceof BigDecimal decimal) {
            return decimal.precision() <= LOSSLESS_DIGITS_MAX
                    && decimal.scale() >= 0
                    && decimal.scale() <= LOSSLESS_DIGITS_MAX;
        } else if (value instanceof Instant time) {
            return time.getEpochSecond() >= 0 && time.isBefore(YEAR_10000);
        }
        return value instanceof Integer
                || value instanceof Long
                || value instanceof Boolean
                || value instanceof UUID
                || (value instanceof Double number && Double.isFinite(number))
                || (value instanceof LocalDate date && date.getYear() > 0 && date.getYear() < 10_000);
    }

    /**
     * Returns the name under which a map key is written, if it is certain to be read back from that; otherwise null.
     */
    public static @Nullable String plainName(@Nullable Object key) {
        if (key instanceof String text) {
            return text.length() <= LOSSLESS_NAME_MAX ? text : null;
        } else if (key instanceof Enum<?> constant) {
            return isLossless(constant.getDeclaringClass(), key)
                    ? Layout.of(constant).constantName(constant)
                    : null;
        }
        boolean isPrinted =
                key instanceof Integer || key instanceof Long || key instanceof UUID || key instanceof LocalDate;
        return key != null && isPrinted && isLossless(key.getClass(), key) ? key.toString() : null;
    }

    /** Deserializes a JSON text as the given type, and serializes the result again. */
    public static JsonNode roundTrip(String text, JavaType type) {
        return tree(MAPPER, type, MAPPER.readValue(text, type));
    }

    public static String text(JsonNode node) {
        // Avoid a JSON generator for scalars: creating one per element would dominate the cost of a large set.
        if (node.isString()) {
            return quote(node.asString());
        }
        if (node instanceof POJONode pojo && pojo.getPojo() instanceof RawValue raw) {
            return (String) raw.rawValue();
        }
        return node.isIntegralNumber() || node.isBigDecimal() || node.isBoolean()
                ? node.asString()
                : MAPPER.writeValueAsString(node);
    }

    /** Compares two values without serializing their objects and arrays. */
    public static boolean hasSameText(JsonNode a, JsonNode b) {
        return a.equals((x, y) -> isSameScalar(x, y) ? 0 : 1, b);
    }

    private static boolean isSameScalar(JsonNode a, JsonNode b) {
        return ((a.isString() || a.isIntegralNumber()) && a.equals(b)) || text(a).equals(text(b));
    }

    public static String quote(String text) {
        return isPlain(text, 0, text.length()) ? '"' + text + '"' : MAPPER.writeValueAsString(text);
    }

    /** Returns whether a range of a text needs no escapes in a JSON string. */
    public static boolean isPlain(String text, int from, int to) {
        for (int i = from; i < to; i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '"' || c == '\\') {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether a collection type promises an order that is lost, because map keys and set elements are stored
     * sorted.
     */
    public static boolean losesOrder(JavaType type, boolean hasNaturalOrder) {
        return type.isTypeOrSubTypeOf(LinkedHashSet.class)
                || type.isTypeOrSubTypeOf(LinkedHashMap.class)
                || Set.of(SequencedCollection.class, SequencedSet.class, SequencedMap.class)
                        .contains(type.getRawClass())
                || type.isTypeOrSubTypeOf(PriorityQueue.class)
                || (!hasNaturalOrder
                        && (type.isTypeOrSubTypeOf(SortedSet.class) || type.isTypeOrSubTypeOf(SortedMap.class)));
    }

    /** Writes a map key as a language tag. Jackson's own format does not round-trip scripts, such as zh-Hant. */
    private static final class LocaleKeyWriter extends ValueSerializer<Locale> {
        @Override
        public void serialize(Locale key, JsonGenerator out, SerializationContext context) {
            out.writeName(key.toLanguageTag());
        }
    }

    private static final class LocaleKeyReader extends KeyDeserializer {
        @Override
        public Object deserializeKey(String key, DeserializationContext context) {
            try {
                // Unlike forLanguageTag, the builder does not drop what it cannot parse.
                return new Locale.Builder()
                        .setLanguageTag(key.replace('_', '-'))
                        .build();
            } catch (IllformedLocaleException e) {
                return context.reportInputMismatch(Locale.class, "a stored key is not a language tag");
            }
        }
    }

    /** Detaches a record's derived getters from its components, so that ignoring {@code isActive()} keeps active. */
    @SuppressWarnings("serial") // never serialized
    private static final class ComponentsOnly extends DefaultAccessorNamingStrategy.Provider {
        @Override
        public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
            return new DefaultAccessorNamingStrategy.RecordNaming(config, type) {
                @Override
                public @Nullable String findNameForRegularGetter(AnnotatedMethod method, String name) {
                    return isStored(method) ? super.findNameForRegularGetter(method, name) : null;
                }

                @Override
                public @Nullable String findNameForIsGetter(AnnotatedMethod method, String name) {
                    return isStored(method) ? super.findNameForIsGetter(method, name) : null;
                }

                private boolean isStored(AnnotatedMethod method) {
                    return _fieldNames.contains(method.getName())
                            || config.getAnnotationIntrospector().findNameForSerialization(config, method) != null;
                }
            };
        }
    }

    @SuppressWarnings("serial") // never serialized
    private static final class SetWriters extends ValueSerializerModifier {
        @Override
        public ValueSerializer<?> modifyCollectionSerializer(
                SerializationConfig config, CollectionType type, Supplier bean, ValueSerializer<?> writer) {
            return type.isTypeOrSubTypeOf(Set.class) ? new SetWriter(writer) : writer;
        }
    }

    /** Wraps Jackson's serializer of a set to sort the elements by their text. The other methods only delegate. */
    private static final class SetWriter extends ValueSerializer<Object> {
        private final ValueSerializer<Object> writer;

        @SuppressWarnings("unchecked") // it only gets the sets for which it was made
        SetWriter(ValueSerializer<?> writer) {
            this.writer = (ValueSerializer<Object>) writer;
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, BeanProperty property) {
            return new SetWriter(writer.createContextual(context, property));
        }

        @Override
        public boolean isEmpty(SerializationContext context, Object value) {
            return writer.isEmpty(context, value);
        }

        @Override
        public void serializeWithType(
                Object value, JsonGenerator out, SerializationContext context, TypeSerializer type) {
            writer.serializeWithType(value, out, context, type);
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializationContext context) {
            if (out.streamWriteOutputTarget() instanceof LengthCounter) {
                writer.serialize(value, out, context); // The order does not change the length.
                return;
            }
            TreeBuildingGenerator tree = TreeBuildingGenerator.forSerialization(context, NODES);
            writer.serialize(value, tree, context);
            JsonNode written = tree.treeBuilt();
            out.writeTree(written.isArray() ? sorted(written) : written);
        }

        /** Sorts elements by their text, and drops duplicates. */
        private static JsonNode sorted(JsonNode elements) {
            List<Map.Entry<String, JsonNode>> byText = new ArrayList<>(elements.size());
            elements.forEach(element -> byText.add(Map.entry(text(element), element)));
            byText.sort(Map.Entry.comparingByKey());
            ArrayNode sorted = NODES.arrayNode(byText.size());
            String last = null;
            for (Map.Entry<String, JsonNode> element : byText) {
                if (!element.getKey().equals(last)) {
                    sorted.add(element.getValue());
                }
                last = element.getKey();
            }
            return sorted;
        }
    }
}
