/** Runs one call of a store within its timeout and the limits of its node or client. Depends on {@code runtime}. */
@NullMarked
package io.dynamo.internal.operation;

import org.jspecify.annotations.NullMarked;
