/**
 * Implements {@link io.dynamo.api.Claims} as Paxos over the siblings of a key (ADR 0077). It uses only reads and writes
 * of a majority, through {@link io.dynamo.internal.operation}, and runs on the caller's thread or on callback threads.
 */
@NullMarked
package io.dynamo.internal.claim;

import org.jspecify.annotations.NullMarked;
