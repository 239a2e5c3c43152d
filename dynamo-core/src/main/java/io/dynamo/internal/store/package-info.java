/** Implements {@link io.dynamo.api.Store} on a {@link io.dynamo.spi.internal.ByteStore}. The only package that knows all the others. */
@NullMarked
package io.dynamo.internal.store;

import org.jspecify.annotations.NullMarked;
