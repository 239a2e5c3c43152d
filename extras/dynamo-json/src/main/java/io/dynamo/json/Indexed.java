package io.dynamo.json;

import io.dynamo.json.internal.jackson.Marker;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lets {@link Records#find} look up records by a component. Opening the store declares the index, and the cluster then
 * maintains it for every writer. It stays if the annotation is removed, until {@code dynamo drop-index} deletes it.
 *
 * <p>The component must belong to the stored record itself, not to a nested one. Its type is a {@code String}, a
 * {@code boolean}, a {@code char}, a whole number, a {@code BigDecimal}, a {@code UUID}, a {@code LocalDate} or an enum,
 * or an {@code Optional} or {@code Set} of one of these. A set matches by element.
 *
 * <p>The constructor may check the component, replace it by a constant, change its case, and strip white space.
 * {@link Records#open} refuses a constructor that computes it in any other way.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD})
@Marker.Means(Marker.INDEXED)
public @interface Indexed {}
