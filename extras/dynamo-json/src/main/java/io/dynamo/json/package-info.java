/**
 * Stores plain Java records and counters as CRDTs, so that concurrent updates merge automatically. Start with
 * {@link io.dynamo.json.Records} or {@link io.dynamo.json.Counters}. Both are stored as
 * {@link io.dynamo.api.document.Document}s (ADR 0050).
 *
 * <p>This package depends on the API and on Jackson 3. All public types are thread-safe.
 */
@NullMarked
package io.dynamo.json;

import org.jspecify.annotations.NullMarked;
