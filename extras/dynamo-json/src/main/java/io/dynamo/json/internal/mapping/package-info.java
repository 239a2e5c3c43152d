/**
 * Maps records to documents, through the JSON of {@link io.dynamo.json.internal.jackson}.
 */
@NullMarked
package io.dynamo.json.internal.mapping;

import org.jspecify.annotations.NullMarked;
