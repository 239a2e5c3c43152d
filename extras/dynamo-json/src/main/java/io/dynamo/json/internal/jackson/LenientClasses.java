package io.dynamo.json.internal.jackson;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * Recognizes the classes that may drop a part of a stored value without Jackson's reporting it. An update searches
 * their values for such parts, which is slow, so a class that is mistaken for one only loses speed.
 */
final class LenientClasses {
    private LenientClasses() {}

    /** Returns whether a class has code or annotations that decide what it, or a part of it, gets of a value. */
    static boolean mayDiscard(Class<?> type) {
        return lineage(type).flatMap(LenientClasses::elements).anyMatch(LenientClasses::selects);
    }

    /** Returns whether a type, or an argument of it, has unknown subtypes read as null. */
    static boolean mayReadNull(JavaType type) {
        return classesIn(type).flatMap(LenientClasses::lineage).anyMatch(LenientClasses::hasNullDefault);
    }

    /** Returns whether a member of a class has its unknown subtypes read as null. */
    static boolean hasMemberWithNullDefault(Class<?> type) {
        return lineage(type)
                .flatMap(LenientClasses::elements)
                .anyMatch(element -> !(element instanceof Class) && hasNullDefault(element));
    }

    private static boolean hasNullDefault(AnnotatedElement element) {
        JsonTypeInfo typed = element.getAnnotation(JsonTypeInfo.class);
        return typed != null && typed.defaultImpl() == Void.class;
    }

    private static Stream<Class<?>> classesIn(JavaType type) {
        Stream<JavaType> parts = type.isArrayType()
                ? Stream.of(type.getContentType())
                : IntStream.range(0, type.containedTypeCount()).mapToObj(type::containedTypeOrUnknown);
        return Stream.concat(Stream.of(type.getRawClass()), parts.flatMap(LenientClasses::classesIn));
    }

    /** Returns a class with its superclasses and interfaces, except those of the JDK. */
    private static Stream<Class<?>> lineage(Class<?> type) {
        return Members.isPlatform(type)
                ? Stream.empty()
                : Stream.concat(
                        Stream.of(type),
                        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                                .flatMap(LenientClasses::lineage));
    }

    private static Stream<AnnotatedElement> elements(Class<?> type) {
        return Stream.<Stream<? extends AnnotatedElement>>of(
                        Stream.of(type),
                        Stream.of(type.getDeclaredFields()),
                        code(type),
                        code(type).flatMap(each -> Stream.of(each.getParameters())))
                .flatMap(each -> each);
    }

    private static Stream<Executable> code(Class<?> type) {
        return Stream.concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredConstructors()));
    }

    private static boolean selects(AnnotatedElement element) {
        JsonTypeInfo typed = element.getAnnotation(JsonTypeInfo.class);
        JsonFormat format = element.getAnnotation(JsonFormat.class);
        boolean takesAllFields = element instanceof Executable code
                && code.getParameterCount() == 1
                && code.isAnnotationPresent(JsonCreator.class)
                && !Layout.isScalar(code.getParameterTypes()[0]);
        return takesAllFields
                || (typed != null && typed.defaultImpl() != JsonTypeInfo.class)
                || (format != null && format.shape() == JsonFormat.Shape.ARRAY)
                || Stream.of(
                                JsonAnySetter.class,
                                JsonIncludeProperties.class,
                                JsonDeserialize.class,
                                JsonUnwrapped.class)
                        .anyMatch(element::isAnnotationPresent)
                || Stream.of(element.getAnnotations())
                        .anyMatch(each -> each.annotationType().isAnnotationPresent(JacksonAnnotationsInside.class));
    }
}
