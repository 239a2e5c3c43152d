/**
 * For applications: open a node, then read and write its stores. Start here.
 *
 * <ol>
 *   <li>Open a {@link io.dynamo.api.DynamoNode}, or a whole cluster with {@link io.dynamo.api.DynamoNode#local(int)}.
 *   <li>Open a {@link io.dynamo.api.Store} on it. A {@link io.dynamo.api.Codec} turns values into bytes, and a {@link
 *       io.dynamo.api.Reconciler} merges values that were written concurrently.
 *   <li>Call {@code get}, {@code put}, {@code update} and {@code delete}. An {@link io.dynamo.api.Option} changes a
 *       setting, such as R, W or the timeout, for one request.
 *   <li>If a write throws a {@link io.dynamo.api.DynamoException}, its {@link io.dynamo.api.Outcome} says whether it
 *       may have been applied.
 * </ol>
 *
 * <p>Every type is safe for use by many threads unless it says otherwise. Only methods marked {@code Nullable} return
 * null.
 */
@NullMarked
package io.dynamo.api;

import org.jspecify.annotations.NullMarked;
