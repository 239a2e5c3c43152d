/**
 * The API for operators, which covers health checks, cluster status, membership changes and store settings. Start at
 * {@link io.dynamo.api.Dynamo#admin()}.
 *
 * <p>Does not depend on {@code io.dynamo.api}. Thread-safe.
 */
@NullMarked
package io.dynamo.api.admin;

import org.jspecify.annotations.NullMarked;
