/**
 * Implements watches with long polls and quorum reads (ADRs 0059 and 0069). A <em>long poll</em> is a request that a
 * node holds until something changes or a timeout passes. Depends on {@code operation}.
 */
@NullMarked
package io.dynamo.internal.watch;

import org.jspecify.annotations.NullMarked;
