/**
 * Versions of a key and their causality (Dynamo §4.4): dots, causal contexts, version sets, the hybrid clock, and their
 * binary formats.
 *
 * <p>The paper's vector clock is {@link io.dynamo.core.versioning.CausalContext}. The siblings of a key share one, and
 * each has its own {@link io.dynamo.core.versioning.Dot}, the paper's (node, counter) pair.
 *
 * <p>Start with {@link io.dynamo.core.versioning.VersionSet}. Immutable values and pure functions, without clock,
 * thread or network. May use the api only.
 */
@NullMarked
package io.dynamo.core.versioning;

import org.jspecify.annotations.NullMarked;
