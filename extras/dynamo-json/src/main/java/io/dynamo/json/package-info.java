/**
 * Plain Java records and counters that merge by themselves: {@link io.dynamo.json.Records},
 * {@link io.dynamo.json.Counters}. Both are stored as {@link io.dynamo.api.document.Document}s (ADR 0050).
 *
 * <p>Depends on the api and on Jackson 3. Every public type may be used by many threads at once.
 */
@NullMarked
package io.dynamo.json;

import org.jspecify.annotations.NullMarked;
