/**
 * The API for applications, which open a node and then read and write its stores.
 *
 * <ol>
 *   <li>Open a {@link io.dynamo.api.DynamoNode}, or a whole cluster with {@link io.dynamo.api.DynamoNode#local(int)}.
 *   <li>Open a {@link io.dynamo.api.Store} on it. A {@link io.dynamo.api.Codec} turns values into bytes, and a
 *       {@link io.dynamo.api.Reconciler} merges values that were written concurrently.
 *   <li>Call {@code get}, {@code put}, {@code update} and {@code delete}. An {@link io.dynamo.api.Option} changes a
 *       setting, such as R, W or the timeout, for one request.
 *   <li>If a write throws a {@link io.dynamo.api.DynamoException}, its {@link io.dynamo.api.Outcome} says whether it
 *       may have been applied.
 * </ol>
 *
 * <p>The documentation uses these terms. References such as "Dynamo §4.5" are to the Dynamo paper (SOSP 2007).
 *
 * <ul>
 *   <li><em>N</em> is the number of replicas of a key. A read waits for <em>R</em> of them, and a write for <em>W</em>.
 *   <li>A <em>partition</em> is a range of the hash ring. Its <em>preference list</em> orders the nodes that are
 *       responsible for its keys.
 *   <li>A <em>primary replica</em> is one of the first N nodes of that list.
 *   <li>A <em>fallback node</em> accepts a write for an unreachable primary replica, and keeps it as a <em>hint</em>
 *       until it can be delivered.
 *   <li>The <em>coordinator</em> is the node that sends a request to the replicas and collects their responses.
 *   <li><em>Siblings</em> are values of one key that were written concurrently.
 *   <li>A <em>tombstone</em> records a delete until it is <em>purged</em>.
 * </ul>
 *
 * <p>All types are thread-safe unless documented otherwise. Only methods marked {@code Nullable} return null.
 */
@NullMarked
package io.dynamo.api;

import org.jspecify.annotations.NullMarked;
