/**
 * The command {@code dynamo}: runs a node as a program, and shows and changes a cluster from outside.
 *
 * <p>It reaches a cluster through the public API and {@code DynamoClient} alone.
 */
@NullMarked
package io.dynamo.server;

import org.jspecify.annotations.NullMarked;
