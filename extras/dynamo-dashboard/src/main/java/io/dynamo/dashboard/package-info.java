/**
 * The live dashboard: a page and an HTTP API that show what the nodes of a cluster do. An application needs only {@link
 * io.dynamo.dashboard.Dashboard}; the other classes here are its routes.
 *
 * <p>Each package may use the ones after it: {@code load}, {@code model}, {@code backend}, {@code http}. All of them see nodes
 * through the api only. Thread: a request blocks one thread of the HTTP server.
 */
@NullMarked
package io.dynamo.dashboard;

import org.jspecify.annotations.NullMarked;
