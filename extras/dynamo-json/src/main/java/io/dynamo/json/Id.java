package io.dynamo.json;

import io.dynamo.json.internal.jackson.Marker;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the component that identifies a record within a list. Concurrent moves and edits of such an element merge field
 * by field, and its removal wins over both. Without an id, an element is identified by its whole value.
 *
 * <pre>{@code
 * record Task(@Id String id, String text, @Sum int votes) {}
 * record Board(List<Task> tasks) {}
 * }</pre>
 *
 * <p>The id is a plain value, such as a string, a number or a {@code UUID}, or a record. An update that writes a null
 * or repeated id throws {@link IllegalArgumentException}. Concurrent inserts of the same id yield one element.
 *
 * <p>The annotation works only on records that are the direct elements of a {@code List} outside any {@link Whole}.
 * {@link Records#open} refuses it on the elements of a set or an array, in a list within an element that has no id, and
 * on the records of a sealed element type. Wrap such elements in a record that holds the id.
 *
 * <p>The annotation determines how the list is stored, so it cannot be added, moved or removed while that list has
 * elements; see "Changing a class" in {@code docs/modelling.md}. Importing another package's {@code @Id} by mistake
 * would thus store the list without ids for good, so {@link Records#open} refuses elements that have only such an id.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD})
@Marker.Means(Marker.ID)
public @interface Id {}
