/**
 * Maps records to documents, through the JSON of {@link io.dynamo.json.internal.jackson}. Of the public package, it uses only
 * the annotations.
 */
@NullMarked
package io.dynamo.json.internal.mapping;

import org.jspecify.annotations.NullMarked;
