/** Provides time, threads and random numbers, which a simulation replaces. Depends on no other internal package. */
@NullMarked
package io.dynamo.internal.runtime;

import org.jspecify.annotations.NullMarked;
