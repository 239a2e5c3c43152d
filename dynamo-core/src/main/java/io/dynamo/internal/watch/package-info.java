/** Implements watches with long polls and quorum reads (ADRs 0059 and 0069). Depends on {@code operation}. */
@NullMarked
package io.dynamo.internal.watch;

import org.jspecify.annotations.NullMarked;
