package io.dynamo.json.internal.jackson;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription.Supplier;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.util.ClassUtil;

/** Reads a singleton, such as a Kotlin {@code object}, as its one instance. Stored fields never change that instance. */
@SuppressWarnings("serial") // never serialized
final class Singletons extends ValueDeserializerModifier {
    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, Supplier bean, ValueDeserializer<?> reader) {
        Class<?> type = bean.getBeanClass();
        // The instance of a companion object is in the outer class, under the companion's name.
        return Stream.concat(Stream.of(type), Stream.ofNullable(type.getDeclaringClass()))
                .flatMap(owner -> Stream.of(owner.getDeclaredFields()))
                .filter(field -> field.getType() == type && Modifier.isStatic(field.getModifiers()))
                .filter(field ->
                        List.of("INSTANCE", type.getSimpleName()).contains(field.getName()) && isSingleton(type))
                .<ValueDeserializer<?>>map(Reader::new)
                .findFirst()
                .orElse(reader);
    }

    /** Returns false if other instances may differ from the constant, which is then only a default. */
    private static boolean isSingleton(Class<?> type) {
        boolean isKotlin = Stream.of(type.getAnnotations())
                .anyMatch(each -> each.annotationType().getName().equals("kotlin.Metadata"));
        return ClassUtil.isConcrete(type)
                && Stream.of(type.getDeclaredConstructors())
                        .allMatch(each -> each.isSynthetic()
                                || (Modifier.isPrivate(each.getModifiers()) && each.getParameterCount() == 0))
                && Members.allFields(type)
                        .filter(Members::isState)
                        .allMatch(field -> field.getDeclaringClass() != type
                                && (isKotlin || Modifier.isFinal(field.getModifiers())));
    }

    private static final class Reader extends ValueDeserializer<Object> {
        private final Field instance;

        Reader(Field instance) {
            this.instance = instance;
        }

        @Override
        public @Nullable Object deserialize(JsonParser in, DeserializationContext context) {
            context.readTree(in);
            return Members.read(Members.opened(instance), /* owner= */ null);
        }
    }
}
