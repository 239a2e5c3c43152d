/**
 * The basis of all work with other nodes: peers, preference lists, the primaries of a key (Dynamo §4.3), and the
 * requests that wait for responses.
 *
 * <p>{@code membership} implements the interfaces. May use {@code metrics}, {@code replica}, {@code wire}, and the
 * packages below them. Thread-safe unless a class says otherwise.
 */
@NullMarked
package io.dynamo.core.peer;

import org.jspecify.annotations.NullMarked;
