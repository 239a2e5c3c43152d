package io.dynamo.json.internal.jackson;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanDescription.Supplier;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.module.SimpleModule;

/**
 * Reports to {@link UnknownFields} what a class has chosen not to read, and Jackson therefore passes over in silence:
 * a stored field that an annotation leaves out, and a constant that an enum reads as another one.
 */
@SuppressWarnings("serial") // never serialized
final class LenientReaders extends ValueDeserializerModifier {

    private final boolean isCodec;

    private LenientReaders(boolean isCodec) {
        this.isCodec = isCodec;
    }

    static SimpleModule module(boolean isCodec) {
        return new SimpleModule("lenient readers").setDeserializerModifier(new LenientReaders(isCodec));
    }

    /** Leaves ignored only the fields that the class lists as removed, and those that it derives. */
    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, Supplier supplier, ValueDeserializer<?> reader) {
        if (!(reader instanceof BeanDeserializerBase fields)) {
            return reader;
        }
        BeanDescription bean = supplier.get();
        Set<String> ignored = new HashSet<>(JsonIgnoreProperties.Value.merge(
                        JsonIgnoreProperties.Value.empty(),
                        config.getDefaultPropertyIgnorals(bean.getBeanClass(), bean.getClassInfo()))
                .findIgnoredForDeserialization());
        List<String> state = Members.allFields(bean.getBeanClass())
                .filter(Members::isState)
                .map(Field::getName)
                .toList();
        bean.findProperties().stream()
                .filter(field -> !field.couldDeserialize() && !state.contains(field.getInternalName()))
                .map(BeanPropertyDefinition::getName)
                .forEach(ignored::add);
        JsonIncludeProperties.Value inclusions =
                config.getDefaultPropertyInclusions(bean.getBeanClass(), bean.getClassInfo());
        Set<String> included = inclusions == null ? null : inclusions.getIncluded();
        boolean hasIgnoredType = bean.findProperties().stream()
                .anyMatch(field -> field.getRawPrimaryType().isAnnotationPresent(JsonIgnoreType.class));
        if (ignored.containsAll(bean.getIgnoredPropertyNames()) && included == null && !hasIgnoredType) {
            return reader;
        }
        // Otherwise, a constructor would get the fields that are no longer ignored by name.
        if (fields.getValueInstantiator().canCreateFromObjectWith()) {
            Stream.of(fields.getValueInstantiator().getFromObjectArguments(config))
                    .filter(argument -> bean.getIgnoredPropertyNames().contains(argument.getName())
                            || (included != null && !included.contains(argument.getName())))
                    .forEach(SettableBeanProperty::markAsIgnorable);
        }
        return fields.withByNameInclusion(ignored, null);
    }

    @Override
    public ValueDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config, JavaType type, Supplier bean, ValueDeserializer<?> reader) {
        return mayConvert(type) ? new EnumReader(reader) : reader;
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type, KeyDeserializer reader) {
        if (!type.isEnumType() || !mayConvert(type)) {
            return reader;
        }
        return new KeyDeserializer() {
            @Override
            public @Nullable Object deserializeKey(String text, DeserializationContext context) {
                return checked(reader.deserializeKey(text, context), text, context);
            }
        };
    }

    private boolean mayConvert(JavaType type) {
        return isCodec || Members.isWhole(type.getRawClass());
    }

    private @Nullable Object checked(@Nullable Object value, String text, DeserializationContext context) {
        if (UnknownFields.isObserved(context)) {
            boolean isKnown = value instanceof Enum<?> constant && isNameOf(constant, text);
            UnknownFields.noteConstant(context, value, isKnown ? null : text);
        }
        return value;
    }

    private boolean isNameOf(Enum<?> constant, String text) {
        if (text.equalsIgnoreCase(constant.name())) {
            return true;
        }
        JsonAlias aliases = Members.fieldOf(constant).getAnnotation(JsonAlias.class);
        return (aliases != null && List.of(aliases.value()).contains(text))
                || text.equalsIgnoreCase((isCodec ? JsonCodec.MAPPER : Jackson.MAPPER)
                        .valueToTree(constant)
                        .asString(""));
    }

    private final class EnumReader extends DelegatingDeserializer {

        EnumReader(ValueDeserializer<?> reader) {
            super(reader);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new EnumReader(reader);
        }

        @Override
        public @Nullable Object deserialize(JsonParser in, DeserializationContext context) {
            if (!in.currentToken().isScalarValue()) {
                return super.deserialize(in, context);
            }
            String text = in.getString();
            return checked(super.deserialize(in, context), text, context);
        }
    }
}
