package io.dynamo.json;

import io.dynamo.json.internal.jackson.Marker;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a record component, or every use of a type, as a single value that is not merged field by field. If two updates
 * change it concurrently, the later update replaces the whole value (a last-write-wins register). Use it for parts that
 * belong together, such as an amount and its currency, or a list of coordinates.
 *
 * <p>The value may have any type that Jackson can map. A sealed type needs no further annotation: the simple name of
 * the value's class is stored as {@code "@type"}. Jackson's annotations apply to classes and interfaces. A record with
 * this annotation honours {@code JsonValue}, {@code JsonCreator}, {@code JsonSerialize} and {@code JsonDeserialize}.
 * The fields of a class are stored, including private and final ones, unless they are {@code transient}. A getter or
 * setter is called only if a Jackson annotation asks for it.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD, ElementType.TYPE})
@Marker.Means(Marker.WHOLE)
public @interface Whole {}
