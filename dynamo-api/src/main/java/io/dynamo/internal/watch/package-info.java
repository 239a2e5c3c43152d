/** Implements watches with long polls and quorum reads (ADR 0059). Depends on {@code operation}. */
@NullMarked
package io.dynamo.internal.watch;

import org.jspecify.annotations.NullMarked;
