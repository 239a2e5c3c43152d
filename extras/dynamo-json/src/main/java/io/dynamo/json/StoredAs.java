package io.dynamo.json;

import io.dynamo.json.internal.jackson.Marker;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Sets the name under which a record component or an enum constant is stored. Use it when you rename one, so that the
 * old and the new class read and write the same data. It is refused on a field of an ordinary class, which can use
 * {@code JsonProperty} instead.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD})
@Marker.Means(Marker.STORED_AS)
public @interface StoredAs {
    /** {@return the name in the stored record} */
    String value();
}
