package io.dynamo.json.internal.jackson;

import java.lang.annotation.Annotation;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.AnnotatedElement;
import org.jspecify.annotations.Nullable;

/**
 * Lists the meanings of this library's annotations. Each annotation declares its meaning with {@link Means}, so that
 * the internal packages do not depend on the public one.
 */
public enum Marker {
    ID("Id"),
    INDEXED("Indexed"),
    STORED_AS("StoredAs"),
    SUM("Sum"),
    WHOLE("Whole");

    /** The simple name of the annotation, for messages. */
    final String label;

    Marker(String label) {
        this.label = label;
    }

    /** Gives an annotation its meaning. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.ANNOTATION_TYPE)
    public @interface Means {
        Marker value();
    }

    public boolean isOn(AnnotatedElement element) {
        return find(element) != null;
    }

    /** Returns the {@code value} of the annotation; null if the element lacks that annotation. */
    @Nullable
    String valueOn(AnnotatedElement element) {
        Annotation found = find(element);
        try {
            return found == null
                    ? null
                    : (String) found.annotationType().getMethod("value").invoke(found);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("@" + label + " has no value", e);
        }
    }

    boolean isMeantBy(Class<? extends Annotation> kind) {
        Means means = kind.getAnnotation(Means.class);
        return means != null && means.value() == this;
    }

    private @Nullable Annotation find(AnnotatedElement element) {
        for (Annotation each : element.getAnnotations()) {
            if (isMeantBy(each.annotationType())) {
                return each;
            }
        }
        return null;
    }
}
