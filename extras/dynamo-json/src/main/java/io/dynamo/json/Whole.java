package io.dynamo.json;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a field of a record, or each use of a type, one value: of two concurrent changes, the later replaces all of it.
 * Use it for parts that belong together, such as an amount and its currency.
 *
 * <p>The value may have any type that Jackson can map. A sealed type needs no further annotation: the simple name of the
 * value's class is stored as {@code "@type"}. Jackson's annotations apply to classes and interfaces. A record with this
 * annotation obeys {@code JsonValue}, {@code JsonCreator}, {@code JsonSerialize} and {@code JsonDeserialize}.
 * The private and final fields of a class are stored too, unless they are {@code transient}.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD, ElementType.TYPE})
public @interface Whole {}
