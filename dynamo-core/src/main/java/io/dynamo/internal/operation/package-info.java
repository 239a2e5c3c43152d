/**
 * Runs one call of a store within its timeout and the limits of its node or client. Start with
 * {@link io.dynamo.internal.operation.Operation}. Its requests pass a {@code RequestWindow}, and then
 * {@link io.dynamo.internal.operation.Batching}. Depends on {@code runtime}.
 */
@NullMarked
package io.dynamo.internal.operation;

import org.jspecify.annotations.NullMarked;
