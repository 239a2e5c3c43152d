package io.dynamo.json;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a field of a record a counter: an update stores by how much it has changed the number, so concurrent changes add
 * up. The field is a {@code long} or an {@code int}, or a map with such values. An entry that is 0 is absent.
 *
 * <p>A sum cannot enforce a limit: two concurrent updates may both spend the last coin. Two concurrent updates that set
 * it to 0 both subtract what they have seen. Removing an entry of a map subtracts only once.
 *
 * <p>Limits: an update may set a {@code long} to at most 2<sup>53</sup> - 1 in magnitude, which leaves room for
 * concurrent ones. If concurrent updates take an {@code int} out of its range, it reads as the end of that range. The
 * stored total stays exact: declare the field {@code long} to read it.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD})
public @interface Sum {}
