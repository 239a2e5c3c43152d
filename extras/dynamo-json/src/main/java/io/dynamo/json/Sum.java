package io.dynamo.json;

import io.dynamo.json.internal.jackson.Marker;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a record component as a CRDT counter. An update stores the difference between the old and the new number, so
 * concurrent changes add up. The component must be a {@code long}, an {@code int}, or a map with such values. A map
 * entry whose value is 0 is omitted. {@link Records#put} sets the number instead of adding to it.
 *
 * <p>A counter cannot enforce a limit: two concurrent updates may both spend the last coin. If two concurrent updates
 * set it to 0, each subtracts the value that it read. In contrast, concurrent removals of a map entry subtract its
 * value only once.
 *
 * <p>An update may set a {@code long} to at most 2<sup>53</sup> - 1 in magnitude, which leaves headroom for concurrent
 * updates. If concurrent updates overflow an {@code int}, reads and updates of the record throw
 * {@link io.dynamo.api.ValueException}. The stored total remains exact: declare the component as {@code long} to read
 * it. A put or a delete still works.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD})
@Marker.Means(Marker.SUM)
public @interface Sum {}
